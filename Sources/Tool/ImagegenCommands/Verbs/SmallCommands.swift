internal import AllRules
internal import CommandLineKit
internal import Diagnostics
internal import Encodings
internal import Profiles

/// `imagegen schema`.
enum SchemaCommand {
  static func run(_ session: Session) throws(CommandFailure) -> ExitStatus {
    try Console.print(JSONSchema.document.pretty)
    return .done
  }
}

/// `imagegen completions SHELL`.
enum CompletionsCommand {
  static func run(_ session: Session) throws(CommandFailure) -> ExitStatus {
    guard let shell = session.arguments.operands.first.flatMap(CompletionShell.init(rawValue:)) else {
      return .usage
    }
    try Console.print(ToolTable.tool.completions(for: shell, named: names))
    return .done
  }

  /// Names of rules, and of what is in profiles/.
  private static let names: [String: CompletionKind] = [
    "CODE": .words(RuleCatalogue.all.map(\.code.description)),
    "NODE": .script("ls profiles/nodes profiles/*/nodes 2>/dev/null | sed -n s/[.]yaml$//p"),
    "SERVICE": .script("ls profiles/services profiles/*/services 2>/dev/null | sed -n s/[.]yaml$//p"),
    "LOG": .files,
    "FLEET": .script("ls -d profiles/*/fleet.yaml 2>/dev/null | cut -d / -f 2"),
  ]
}

/// `imagegen man`.
enum ManCommand {
  static func run(_ session: Session) throws(CommandFailure) -> ExitStatus {
    try Console.print(ToolTable.tool.manualPage)
    return .done
  }
}
