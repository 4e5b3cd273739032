internal import CommandLineKit
internal import Diagnostics

/// `imagegen man` prints the manual page.
struct ManCommand: Command {
  static let spec: CommandSpec = .init(
    "man", summary: "print the manual page",
    examples: [.init("imagegen man | man -l -", "read it")])

  static let scope: CommandScope = .profiles
  static let commonOptions: CommonOptions = []

  init(_ arguments: ParsedArguments, in session: Session) {}

  func run(in session: Session) throws -> ExitStatus {
    try Console.print(Tool.spec.manualPage)
    return .done
  }
}
