public import Diagnostics
internal import FleetModel
public import Pipeline
internal import Profiles

/// Describes everything that the `imagegen` key of a fleet changes.
public enum CompatibilityManual {
  /// The path of the key, as `explain` takes it.
  public static let key: String = "fleet.imagegen"

  static let rules: [Rule] = [missingVersion]

  private static let missingVersion: Rule = .init(
    "PR148", "fleet-without-version", .note,
    finds: "A fleet without `fleet.imagegen`. Only `check` and `lint` report it.",
    why: """
      The fleet keeps the behaviour of the first version, without later safety checks and defaults. \
      `imagegen explain fleet.imagegen` lists them.
      """,
    example: "fleet: {schema: 1, name: mycloud}",
    instead: "fleet: {schema: 1, name: mycloud, imagegen: \(ToolVersion.number)}",
    ignoreWhen: "You need the behaviour of an earlier version. Name that version to say so.")

  /// All changes of behaviour and all rules that become errors, in order of version.
  public static var entries: [Compatibility.Entry] {
    let ruleEntries = RuleCatalogue.all.compactMap { rule -> Compatibility.Entry? in
      guard let since = rule.since else { return nil }
      return Compatibility.Entry(
        since: since.description, situation: "Rule \(rule.code), \(rule.name)",
        before: Compatibility.unversioned.severity(of: rule).rawValue, after: rule.severity.rawValue)
    }
    return (Compatibility.Change.allCases.map(\.entry) + ruleEntries).sorted { $0.version < $1.version }
  }

  /// The versions that changed anything, oldest first.
  static var versions: [DottedVersion] { Set(entries.map(\.version)).sorted() }

  /// Returns the changes of one version as plain text.
  static func text(for version: DottedVersion) -> String {
    entries.filter { $0.version == version }
      .map { "\($0.situation)\n  before: \($0.before)\n  now:    \($0.after)" }
      .joined(separator: "\n")
  }

  /// Returns a note for each fleet without the key. They wait until errors are fixed, as one may be in the key itself.
  public static func missingVersionNotes(for parts: [FleetSelection.Part], beside findings: Report) -> Report
  {
    var notes = Report()
    guard !findings.hasErrors else { return notes }
    for fleet in parts.map(\.context.fleet) where fleet.compatibility == .unversioned {
      notes.add(missingVersionNote(at: fleet.name.span))
    }
    return notes
  }

  private static func missingVersionNote(at span: Span?) -> Diagnostic {
    Diagnostic(
      missingVersion,
      """
      the fleet names no version of imagegen, so later safety checks are off: for example, a script can order a \
      wipe without --yes, and a rollout may leave data behind
      """,
      at: span,
      help: """
        add `imagegen: \(ToolVersion.number)` to `fleet`; `imagegen explain \(key)` lists all \(entries.count) changes
        """)
  }
}
