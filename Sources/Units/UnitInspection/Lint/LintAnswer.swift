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

  /// What fixes would change, as `patch -p1` and `git apply` take it.
  public internal(set) var difference: [UInt8] = []
  public internal(set) var report = Report()
  /// The names of the texts that findings point into.
  public let registry: SourceRegistry
  /// Whether a finding is as severe as those that fail the run.
  public internal(set) var isFailed = false

  init(hosts: [HostUnits], registry: SourceRegistry) {
    self.hosts = hosts
    self.registry = registry
  }

  /// The texts that were linted, by source.
  public var texts: [SourceID: [UInt8]] {
    hosts.reduce(into: [:]) { texts, host in texts.merge(host.texts) { $1 } }
  }

  /// Counts for a program's summary.
  public var summary: [(String, Int)] {
    if baseline != nil { return [] }
    // Other files of their directories are known too, and hosts may share some.
    let files = hosts.flatMap { host in
      host.files.entries.filter { UnitName($0.path) != nil && host.files.asked?.contains($0.source) ?? true }
    }
    let units = hosts.reduce(Set(files.map(\.source)).count) { $0 + $1.generated.count }
    return [("units", units)] + (fixed.map { [("fixed", $0.count)] } ?? [])
  }

  /// What else programs are told.
  public var members: [JSONValue.Member] { security.map { [.init("security", $0.json)] } ?? [] }

  /// How exposed each service is, for people; empty where nobody asked.
  public var exposure: String { security?.text ?? "" }

  /// What was written, for people.
  public var deeds: String? {
    if let baseline {
      return "wrote \(Self.counted(baseline.count, "known finding")) to \(baseline.path)"
    }
    guard let fixed, fixed.count > 0 else { return nil }
    return "fixed \(Self.counted(fixed.count, "finding")) in \(Self.counted(fixed.files, "file"))"
  }

  /// "1 file", "2 files".
  private static func counted(_ number: Int, _ word: String) -> String {
    "\(number) \(word)\(number == 1 ? "" : "s")"
  }
}
