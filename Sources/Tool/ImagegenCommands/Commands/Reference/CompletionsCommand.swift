internal import AllRules
internal import CommandLineKit
internal import Diagnostics

/// `imagegen completions` prints the completion script for a shell.
struct CompletionsCommand: Command {
  static let spec: CommandSpec = .init(
    "completions", summary: "print completions for a shell",
    operands: [
      OperandSpec("SHELL", .one, choices: CompletionShell.allCases.map(\.rawValue), help: "bash, zsh or fish")
    ],
    examples: [
      .init("imagegen completions bash > /etc/bash_completion.d/imagegen", "install completions for bash")
    ])

  static let scope: CommandScope = .profiles
  static let commonOptions: CommonOptions = []

  /// Names of rules, and of what is in profiles/.
  private static let names: [String: CompletionKind] = [
    "CODE": .words(RuleCatalogue.all.map(\.code.description)),
    "NODE": .script("ls profiles/nodes profiles/*/nodes 2>/dev/null | sed -n s/[.]yaml$//p"),
    "SERVICE": .script("ls profiles/services profiles/*/services 2>/dev/null | sed -n s/[.]yaml$//p"),
    "LOG": .files,
    "FLEET": .script("ls -d profiles/*/fleet.yaml 2>/dev/null | cut -d / -f 2"),
  ]

  private let shell: CompletionShell

  init(_ arguments: ParsedArguments, in session: Session) throws {
    guard let shell = CompletionShell(rawValue: arguments.operands[0]) else {
      throw CommandFailure.usage("no shell `\(arguments.operands[0])`")
    }
    self.shell = shell
  }

  func run(in session: Session) throws -> ExitStatus {
    try Console.print(Tool.spec.completions(for: shell, named: Self.names))
    return .done
  }
}
