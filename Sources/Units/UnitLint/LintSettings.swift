public import Diagnostics
public import UnitGraphs

/// What a user wants of the linter.
public struct LintSettings: Sendable {
  /// Codes or families (`GR`, `SY013`) to report; empty for all.
  public var selected: [String] = []
  /// Codes or families to leave out.
  public var ignored: [String] = []
  /// Codes to leave out for single units: the settings of a profile, where no comment can stand.
  public var ignoredByUnit: [String: Set<Code>] = [:]
  /// The systemd that the units are for.
  public var systemdVersion = 252
  /// Whether somebody said which systemd the units are for. Otherwise what is newer is worth a note only.
  public var isVersionGiven = false
  /// Whether the hosts have a package, or a service of an unknown one. Usual packages that are not named are assumed.
  public var hostPackages: [String: Bool] = [:]
  /// The severities that the project has chosen.
  public var severities: [Code: Severity] = [:]
  /// What the project's build replaces, besides the forms that every project may use.
  public var placeholders: [String] = []
  /// Templates whose build fills in tags, and so leaves `$NAME` and words in capitals as they are.
  public var tagged: Set<SourceID> = []
  /// Whether the files are as systemd will read them, so that nothing in them is a placeholder.
  public var isInstalled: Bool = false
  /// What the project's settings call a file; `nil` where there are no settings to point to.
  public var pathInProject: @Sendable (SourceID) -> String? = { _ in nil }
  /// Whether a file of the project that is not linted, such as a script, has these words, and so may create what they name.
  public var isInOtherText: @Sendable (String) -> Bool = { _ in false }
  /// The files of the host that are known, for rules that follow paths.
  public var files = KnownFiles()

  /// Whether the files' names are made up, so that only rules about single lines run.
  public var judgesOnlyLines: Bool = false
  /// Which lines of a NixOS system are the user's own, or `nil` if all files are.
  public var definitions: OwnDefinitions?

  /// Whether every setting of the sandbox that a service lacks is a note (SE013).
  public var reportsHardening = false

  /// Whether a word that systemd ignores without a message is an error, as it is in a sandbox that imagegen generates.
  public var refusesIgnoredLines = false

  /// Makes settings that report everything.
  public init() {}

  /// Whether a rule is switched on.
  public func isReported(_ code: Code) -> Bool {
    let isNamed: (String) -> Bool = code.isNamed(by:)
    return (selected.isEmpty || selected.contains(where: isNamed)) && !ignored.contains(where: isNamed)
  }

  /// Returns whether a finding is a cycle that needs a package which the hosts lack.
  public func assumesAbsentPackage(_ finding: Diagnostic) -> Bool {
    !finding.assumedPackages.isEmpty
      && finding.assumedPackages.allSatisfy { $0.contains { hostPackages[$0] == false } }
  }

  /// A finding with the severity that the project has chosen, or else with the setting that would choose one.
  public func weighed(_ finding: Diagnostic, of rule: Rule?) -> Diagnostic {
    weighed(finding, of: rule, hint: nil)
  }

  func weighed(_ finding: Diagnostic, of rule: Rule?, hint: SettingHint?) -> Diagnostic {
    var finding = finding
    if let chosen = severities[finding.code] {
      finding.severity = chosen
      return finding
    }
    guard finding.severity > .note || hint != nil,
      let path = finding.span.flatMap({ pathInProject($0.source) })
    else {
      return finding
    }
    // An error that has a fix is a slip, which nobody wants to allow.
    let allowed = finding.severity == .error && finding.fix != nil ? nil : rule
    let copy = finding.severity > .note ? SettingHint(ignoringCopyAround: path) : nil
    if let hint = copy ?? hint ?? allowed.flatMap(SettingHint.init(lowering:)) {
      finding.help = [finding.help, hint.text].compactMap(\.self).joined(separator: "; ")
    }
    return finding
  }
}

extension Code {
  /// Whether a code or a family in a setting means this rule.
  public func isNamed(by word: String) -> Bool { description.hasPrefix(word) }
}

/// What is linted: the units of one host, and which of their files findings are wanted for.
public struct LintTarget: Sendable {
  /// All there is.
  public var entries: [UnitFolderEntry]
  /// The files asked about; `nil` for all. The others are read because these depend on them.
  public var asked: Set<SourceID>?

  /// Makes a target.
  public init(_ entries: [UnitFolderEntry], asked: Set<SourceID>? = nil) {
    self.entries = entries
    self.asked = asked
  }
}
