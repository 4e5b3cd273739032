/// A command line that fits the table.
public struct ParsedArguments: Sendable {
  /// The command; a subcommand with its noun: `lab up`.
  public let verb: String
  /// The noun before the command, where that noun takes the program's commands: `lab` of `lab deploy`.
  public internal(set) var under: String?
  /// What it works on, as typed, in order.
  public let operands: [String]
  /// How many of them follow `--`; `nil` without that word.
  public internal(set) var operandsAfterDashes: Int?
  private let given: [String: [String]]
  private let defaults: [String: String]

  init(verb: String, operands: [String], given: [String: [String]], options: [OptionSpec]) {
    self.verb = verb
    self.operands = operands
    self.given = given
    defaults = options.reduce(into: [:]) { $0[$1.long] = $1.defaultValue }
  }

  /// Returns whether an option was given, with or without a value.
  public func contains(_ option: OptionSpec) -> Bool { given[option.long] != nil }

  /// Returns the last value that was given for an option, and never its default.
  public func givenValue(of option: OptionSpec) -> String? { given[option.long]?.last }

  /// Returns the last value that was given for an option, or else the default that the command declares for it.
  public func value(of option: OptionSpec) -> String? { givenValue(of: option) ?? defaults[option.long] }

  /// Returns all values that were given for an option in order, or else the default that the command declares for it.
  public func values(of option: OptionSpec) -> [String] {
    given[option.long] ?? defaults[option.long].map { [$0] } ?? []
  }
}

/// What is to be done about a command line.
public enum ParseOutcome: Sendable {
  /// Run a command.
  case run(ParsedArguments)
  /// Print this to stdout and exit with 0.
  case help(String)
  /// Print this to stdout and exit with 0.
  case version(String)
  /// Print this to stderr and exit with 2.
  case failure(String)
}
