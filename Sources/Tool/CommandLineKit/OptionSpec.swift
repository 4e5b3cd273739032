/// An option of a command. The same value declares it in a `CommandSpec` and reads it from `ParsedArguments`.
public struct OptionSpec: Sendable {
  /// What an option takes. The word that stands for a value in help also says how a shell completes
  /// it: `DIR` by folders, `FILE` and `PATH` by files.
  public enum Value: Sendable {
    /// Nothing: it is there or not.
    case flag
    /// One value, named so in help; the last one given counts.
    case one(String)
    /// A value each time it is given, named so in help.
    case many(String)
    /// One of these words.
    case choice([String])
  }

  /// The name without dashes.
  public var long: String
  /// The letter, for the very common.
  public var short: Character?
  /// What it takes.
  public var value: Value
  /// One sentence: lower case, no full stop.
  public var help: String
  /// The value when it is not given, shown in help.
  public var defaultValue: String?
  /// It parses, but no help, completion, suggestion or manual page names it.
  public var isHidden: Bool

  /// Makes an option.
  public init(
    _ long: String, short: Character? = nil, _ value: Value = .flag, defaultValue: String? = nil,
    help: String, isHidden: Bool = false
  ) {
    self.long = long
    self.short = short
    self.value = value
    self.help = help
    self.defaultValue = defaultValue
    self.isHidden = isHidden
  }

  /// The option as it is typed, such as `--all`.
  public var spelling: String { "--" + long }

  /// A copy of this option that the help does not list.
  public var hidden: OptionSpec {
    var option = self
    option.isHidden = true
    return option
  }

  /// Returns a copy of this option with a command's own help text.
  public func withHelp(_ help: String) -> OptionSpec {
    var option = self
    option.help = help
    return option
  }

  /// The word for its value in help; `nil` for a flag.
  var placeholder: String? {
    switch value {
    case .flag: nil
    case .one(let name), .many(let name): name
    case .choice(let words): words.joined(separator: "|")
    }
  }

  /// The words it may take, if it is a choice.
  var choices: [String] {
    if case .choice(let words) = value { words } else { [] }
  }
}

extension [OptionSpec] {
  /// Returns whether one of these options has the name of `option`.
  public func includes(_ option: OptionSpec) -> Bool { contains { $0.long == option.long } }

  /// Returns these options without those that have the name of one of `others`.
  public func excluding(_ others: [OptionSpec]) -> [OptionSpec] { filter { !others.includes($0) } }
}
