public import Diagnostics
public import FleetModel
internal import SystemdUnits
internal import YAMLSources

/// What `.imagegen.yaml` says to the linter. Read as strictly as profiles are, and reported on alike.
public struct LintConfiguration: Sendable {
  /// What `severity` may make of a rule.
  public enum Weight: String, CaseIterable, Sendable {
    case off, note, warning, error
  }

  /// Rules that are left out of some files.
  public struct Exception: Sendable {
    /// Which files, relative to the folder of the settings.
    public let pattern: PathPattern
    /// Codes or families.
    public let rules: [Sourced<String>]
  }

  /// The file's name.
  public static let fileName = ".imagegen.yaml"
  /// Versions of systemd that there may be something to say about: the catalogue starts with the first.
  public static let versions = 247...999

  /// Codes or families to report; empty for all.
  public var selected: [Sourced<String>] = []
  /// Codes or families to leave out.
  public var ignored: [Sourced<String>] = []
  /// The same for some files.
  public var exceptions: [Exception] = []
  /// The findings that fail the run.
  public var failOn: FailureLevel?
  /// By code.
  public var weights: [(rule: Sourced<String>, weight: Weight)] = []
  public var placeholders: [String] = []
  /// Files, relative to the folder of the settings, and their names in a directory of units.
  public var installedAs: [(path: Sourced<String>, name: String)] = []
  /// The systemd that the units are for.
  public var systemdVersion: Int?
  /// Whether the hosts have a package or a service.
  public var hostPackages: [(name: Sourced<String>, isPresent: Bool)] = []
  /// The baseline, relative to the folder of the settings.
  public var baseline: String?

  /// The word of an exception for every rule.
  public static let everyRule: String = "all"

  /// Whether systemd reads a file of this name in a directory of units.
  public static func isInstalledName(_ name: String) -> Bool {
    let parts: [String] = name.split(separator: "/", omittingEmptySubsequences: false).map(String.init)
    guard parts.count == 2, parts[0].hasSuffix(".d"), parts[1].hasSuffix(".conf") else {
      return UnitName(name) != nil
    }
    let owner: String = String(parts[0].dropLast(2))
    return UnitName(owner) != nil || UnitType(rawValue: owner) != nil
  }

  /// Settings that change nothing.
  public init() {}

  /// Reads a file's bytes; no value when something in it is wrong, for half of the settings are other settings.
  public static func parse(_ bytes: [UInt8], source: SourceID) -> Checked<LintConfiguration> {
    let parsed = YAMLDocument.parse(bytes, source: source)
    var report = parsed.report
    guard let tree = parsed.value else { return Checked(nil, report) }
    var validation = SchemaValidation(isComposed: false, source: bytes)
    validation.validate(tree, as: SettingsKeys.schema, key: "settings")
    report.merge(validation.report)
    report.merge(Completeness.report(on: tree, as: SettingsKeys.schema))
    guard !report.hasErrors, let lint = validation.canonicalForms.applied(to: tree)[SettingsKeys.lint] else {
      return Checked(nil, report)
    }
    var configuration = LintConfiguration()
    configuration.selected = lint[LintKeys.select]
    configuration.ignored = lint[LintKeys.ignore]
    configuration.exceptions = lint.section(LintKeys.ignoreIn).entries.compactMap { entry in
      PathPattern(entry.key).map { pattern in
        Exception(pattern: pattern, rules: entry.value.elements.compactMap(\.sourcedText))
      }
    }
    configuration.failOn = lint[LintKeys.failOn]?.value
    configuration.weights = lint.section(LintKeys.severity).entries.compactMap { entry in
      entry.value.value(as: LintKeys.weight).map { (Sourced(entry.key, entry.origin), $0.value) }
    }
    configuration.placeholders = lint[LintKeys.placeholders].map(\.value)
    configuration.installedAs = lint.section(LintKeys.installedAs).entries.compactMap { entry in
      entry.value.sourcedText.map { (Sourced(entry.key, entry.origin), $0.value) }
    }
    configuration.systemdVersion = lint[LintKeys.systemdVersion]?.value
    configuration.hostPackages = lint.section(LintKeys.hostPackages).entries.compactMap { entry in
      entry.value.value(as: Grammar.boolean).map { (Sourced(entry.key, entry.origin), $0.value) }
    }
    configuration.baseline = lint[LintKeys.baseline]?.value
    return Checked(configuration, report)
  }
}
