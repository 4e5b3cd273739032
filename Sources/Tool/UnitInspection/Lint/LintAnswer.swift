public import Diagnostics
public import Encodings
internal import SystemdUnits
internal import UnitGraphs
internal import UnitLint

/// What `imagegen lint` has to tell.
public struct LintAnswer {
  struct WrittenBaseline {
    let path: String
    let count: Int
  }

  /// What was linted, with its texts as they are now.
  var hosts: [HostUnits]
  var fixed: LintRepair.Outcome?
  var baseline: WrittenBaseline?
  var security: SecurityTable?
  let leftOut: [LeftOut]
  let judgedByLine: Set<SourceID>
  var coverage: LintCoverage
  /// Set where `--root` may have been meant for the files of a package.
  var rootWithoutShell: String?

  /// What fixes would change, as `patch -p1` and `git apply` take it.
  public internal(set) var difference: [UInt8] = []
  public internal(set) var report = Report()
  /// The names of the texts that findings point into.
  public let registry: SourceRegistry
  /// The findings that fail the run.
  public internal(set) var failOn: FailureLevel = .cycle
  /// Whether any finding fails the run.
  public var isFailed: Bool { report.diagnostics.contains(where: failOn.includes) }

  init(hosts: [HostUnits], leftOut: [LeftOut] = [], registry: SourceRegistry) {
    self.hosts = hosts
    self.registry = registry
    self.leftOut = leftOut
    judgedByLine = Set(hosts.flatMap { HostTemplates(of: $0).judgedByLine })
    coverage = LintCoverage(hosts, leftOut: leftOut, judgedByLine: judgedByLine, registry)
  }

  /// The texts that were linted, by source.
  public var texts: [SourceID: [UInt8]] {
    hosts.reduce(into: [:]) { texts, host in texts.merge(host.texts) { $1 } }
  }

  /// Counts for a program's summary.
  public var summary: [(String, Int)] {
    if baseline != nil { return [] }
    let others: [(String, Int)] = coverage.otherFiles > 0 ? [("otherFiles", coverage.otherFiles)] : []
    return [("units", coverage.units)] + others + (fixed.map { [("fixed", $0.count)] } ?? [])
  }

  /// What else programs are told.
  public var members: [JSONValue.Member] {
    (security.map { [.init("security", $0.json)] } ?? []) + coverage.members
  }

  /// What was read and what was left out, for people.
  public var lastLine: String {
    let hint: String? = rootWithoutShell.map {
      "; \($0) has no shell: if it is a package's staging directory, use --package instead of --root"
    }
    return coverage.text + (hint ?? "")
  }

  /// How exposed each service is, for people; empty where nobody asked.
  public var exposure: String { security?.text ?? "" }

  /// What was written, for people.
  public var deeds: String? {
    if let baseline {
      return "wrote \(counted(baseline.count, "known finding")) to \(baseline.path)"
    }
    guard let fixed, fixed.count > 0 else { return nil }
    return "fixed \(counted(fixed.count, "finding")) in \(counted(fixed.files, "file"))"
  }
}
