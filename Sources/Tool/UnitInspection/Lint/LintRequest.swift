public import Diagnostics
internal import Profiles

/// What `imagegen lint` is asked to do.
public struct LintRequest: Sendable {
  public enum Task: Sendable {
    /// Report findings.
    case report
    /// Write what safe fixes make of the files, then report what is left.
    case fix
    /// Show what fixing would write, then report everything.
    case showFixes
    /// Write all findings to the baseline.
    case writeBaseline
  }

  public var units: UnitPlaces
  public var task = Task.report
  /// Whether a reported fix is called safe only if fixing would write it.
  public var provesFixes: Bool = false
  /// Codes or families to report; all where there are none.
  public var selected: [String] = []
  public var ignored: [String] = []
  /// The findings that fail the run; what the settings say when `nil`.
  public var failOn: FailureLevel?
  public var baseline: String?
  public var systemdVersion: Int?
  /// Whether it is an error if no unit is read.
  public var requiresUnits: Bool = false
  /// Whether the exposure of services is computed.
  public var showsSecurity = false

  /// Versions of systemd that there is something to say about.
  public static let systemdVersions = LintConfiguration.versions

  public static func isInstalledName(_ name: String) -> Bool { LintConfiguration.isInstalledName(name) }

  public init(_ units: UnitPlaces) {
    self.units = units
  }

  /// Lints, and writes files where the task asks for it.
  public func answer() throws(CommandFailure) -> LintAnswer {
    var job = try LintJob(self, input: LintInput(self, reading: units, registry: SourceRegistry()))
    return try job.answer()
  }

  /// Lints what a commit changes, or returns `nil` if none of its files has to do with units.
  public func answerForCommit() throws(CommandFailure) -> LintAnswer? {
    guard let (request, input) = try narrowedToCommit() else { return nil }
    var job = try LintJob(request, input: input)
    return try job.answer()
  }

  /// Applies the settings to the findings of another check, such as that of a boot server's root. It reads no unit.
  public func answer(filtering findings: Report, registry: SourceRegistry) throws(CommandFailure)
    -> LintAnswer
  {
    let input = try LintInput(self, reading: UnitPlaces(profiles: units.profiles), registry: registry)
    var job = try LintJob(self, input: input, filtering: findings)
    return try job.answer()
  }
}
