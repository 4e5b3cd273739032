internal import CommandLineKit
internal import Diagnostics

/// A command or subcommand of imagegen. Its stored properties are its options, which its initializer validates.
protocol Command: SendableMetatype {
  /// The name, operands, options and help text.
  static var spec: CommandSpec { get }
  /// What the command works on, which decides what it does in a lab.
  static var scope: CommandScope { get }
  /// The common options that the command reads, and that its help therefore lists.
  static var commonOptions: CommonOptions { get }
  /// The values of `--format` that the command accepts besides text and json.
  static var formats: [String] { get }
  /// The subcommands, in the order of the help.
  static var subcommands: [any Command.Type] { get }

  /// Reads the operands and options, and throws if they are invalid.
  init(_ arguments: ParsedArguments, in session: Session) throws

  /// Does the command's work, prints the result and returns the exit status.
  ///
  /// Do not give an implementation a typed error: Swift 6.3 can crash when it converts such an async function.
  nonisolated(nonsending) func run(in session: Session) async throws -> ExitStatus
}

extension Command {
  static var formats: [String] { [] }
  static var subcommands: [any Command.Type] { [] }

  /// Returns the specification for the parser, which includes the common options and the subcommands.
  static func makeCompleteSpec() -> CommandSpec {
    var complete = spec
    complete.common = commonOptions.makeSpecs(formats: formats)
    for subcommand in subcommands { complete.subcommands.append(subcommand.makeCompleteSpec()) }
    return complete
  }
}
