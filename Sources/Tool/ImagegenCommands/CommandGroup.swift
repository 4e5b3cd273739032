internal import CommandLineKit
internal import Diagnostics

/// A command that only groups subcommands, such as `boot`. The parser demands one of them, so the group never runs.
protocol CommandGroup: Command {}

extension CommandGroup {
  init(_ arguments: ParsedArguments, in session: Session) throws {
    throw CommandFailure.usage("\(arguments.verb) needs a command")
  }

  func run(in session: Session) -> ExitStatus { .usage }
}
