/// Something a command works on, given without a dash.
public struct OperandSpec: Sendable {
  /// How often it may be given.
  public enum Arity: Sendable {
    /// Once or not.
    case optional
    /// Exactly once.
    case one
    /// At least once.
    case oneOrMore
    /// As often as one likes.
    case any
  }

  /// Which of its words go to another program, whose options have to follow `--`.
  public enum Passing: Sendable {
    /// All of them.
    case all
    /// Those after some of the command's own, whose number only `--` tells.
    case rest
  }

  /// Its name in help, in capitals.
  public var name: String
  /// How often it may be given. Only the last operand of a command may repeat.
  public var arity: Arity
  /// The words it may be, if they are known.
  public var choices: [String]
  /// One sentence: lower case, no full stop.
  public var help: String
  /// `nil` if all its words are the command's own.
  public var passesOn: Passing?

  /// Makes an operand.
  public init(_ name: String, _ arity: Arity, choices: [String] = [], passesOn: Passing? = nil, help: String)
  {
    self.passesOn = passesOn
    self.name = name
    self.arity = arity
    self.choices = choices
    self.help = help
  }

  /// As it stands in a usage line.
  var usage: String {
    switch arity {
    case .optional: "[\(name)]"
    case .one: name
    case .oneOrMore: "\(name)..."
    case .any: "[\(name)...]"
    }
  }

  var isRequired: Bool { arity == .one || arity == .oneOrMore }
  var mayRepeat: Bool { arity == .oneOrMore || arity == .any }
}

/// A command: the table that parsing, help, completions and the manual page are made from.
public struct CommandSpec: Sendable {
  /// A command line and what it is for.
  public struct Example: Sendable {
    /// What to type.
    public var command: String
    /// What it does: one sentence, lower case, no full stop.
    public var what: String

    /// Makes an example.
    public init(_ command: String, _ what: String) {
      self.command = command
      self.what = what
    }
  }

  /// The verb.
  public var name: String
  /// One line: lower case, no full stop.
  public var summary: String
  /// Paragraphs, separated by an empty line; lines that start with two spaces are kept as they are.
  public var discussion: String
  /// What stands behind the verb in the usage line instead of the operands, for example `NODE... | --all`.
  public var usage: String?
  /// What it works on, in order.
  public var operands: [OperandSpec]
  /// Its options beside the common ones.
  public var options: [OptionSpec]
  /// The verbs that may follow it, each with its own options and operands. They have no subcommands.
  public var subcommands: [CommandSpec]
  /// Whether the program's other commands may follow it, too.
  public var takesCommands: Bool
  /// It parses, but no help, completion, suggestion or manual page names it.
  public var isHidden: Bool
  /// At least one, unless it is hidden.
  public var examples: [Example]
  /// The heading under which the program's help lists it.
  public var heading: String = "Commands"
  /// The common options that it reads, as its help and completions offer them; `nil` for all. The others parse too.
  public var common: [OptionSpec]?

  /// Makes a command.
  public init(
    _ name: String, summary: String, discussion: String = "", usage: String? = nil,
    operands: [OperandSpec] = [],
    options: [OptionSpec] = [], subcommands: [CommandSpec] = [], takesCommands: Bool = false,
    isHidden: Bool = false, examples: [Example]
  ) {
    self.name = name
    self.summary = summary
    self.discussion = discussion
    self.usage = usage
    self.operands = operands
    self.options = options
    self.subcommands = subcommands
    self.takesCommands = takesCommands
    self.isHidden = isHidden
    self.examples = examples
  }
}

/// A program with its commands.
public struct ToolSpec: Sendable {
  /// What an exit status means.
  public struct ExitStatus: Sendable {
    /// The number.
    public var status: Int
    /// One line: lower case, no full stop.
    public var meaning: String

    /// Makes an entry.
    public init(_ status: Int, _ meaning: String) {
      self.status = status
      self.meaning = meaning
    }
  }

  /// The program's name.
  public var name: String
  /// Its version.
  public var version: String
  /// The commit it was built from, for `--version`.
  public var commit: String?
  /// A further line of `--version`.
  public var versionNote: String?
  /// Whether help and completions also list what is hidden, and every common option.
  public var showsEverything: Bool = false
  /// One line: lower case, no full stop.
  public var summary: String
  /// A paragraph that follows the summary in the program's help.
  public var introduction: String = ""
  /// The commands that the program's help describes; it only names the others. If empty, it describes all commands.
  public var mainCommands: [String] = []
  /// The arguments to suggest for a command name that users know from other tools.
  public var suggestedCommands: [String: String] = [:]
  /// In the order of help.
  public var commands: [CommandSpec]
  /// Options that every command has. `--help` and `--version` are always there and not listed.
  public var common: [OptionSpec]
  /// The same as the program's own help lists them, where `common` has values that only some commands take.
  public var summarisedCommon: [OptionSpec]?
  /// What the program's exit statuses mean.
  public var exitStatus: [ExitStatus]

  /// Makes a program.
  public init(
    name: String, version: String, summary: String, commands: [CommandSpec], common: [OptionSpec] = [],
    exitStatus: [ExitStatus] = []
  ) {
    self.name = name
    self.version = version
    self.summary = summary
    self.commands = commands
    self.common = common
    self.exitStatus = exitStatus
  }

  /// The options that every program has.
  static let standardOptions = [
    OptionSpec("help", short: "h", help: "show help and exit"),
    OptionSpec("version", help: "show the version and exit"),
  ]

  /// What `--version` prints. The commit stays out of the manual page: pages of one version are the same.
  var versionLine: String {
    "\(name) \(version)" + (commit.map { " (commit \($0))" } ?? "") + "\n"
      + (versionNote.map { $0 + "\n" } ?? "")
  }

  /// Everything that may stand with `command`, or before a command.
  func options(of command: CommandSpec?) -> [OptionSpec] {
    (command?.options ?? []) + common + Self.standardOptions
  }

  /// Those of them that a command reads.
  func offeredOptions(of command: CommandSpec) -> [OptionSpec] {
    command.options + commonOptions(of: command)
  }

  func commonOptions(of command: CommandSpec) -> [OptionSpec] {
    (showsEverything ? common : command.common ?? common) + Self.standardOptions
  }

  /// The command of that exact name.
  func command(named name: String) -> CommandSpec? { commands.first { $0.name == name } }
}
