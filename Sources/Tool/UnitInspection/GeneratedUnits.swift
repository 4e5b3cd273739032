internal import Diagnostics
internal import SystemdUnits

/// The services that systemd makes of init scripts at boot (systemd-sysv-generator(8)), and that units may name.
enum GeneratedUnits {
  /// Below a root.
  static let scriptDirectory = "/etc/init.d"

  static func service(ofScript file: String) -> (name: UnitName, text: [UInt8])? {
    UnitName(file.replacing(".sh", with: "") + ".service").map {
      ($0, Array("[Service]\nType=forking\nExecStart=\(scriptDirectory)/\(file) start\n".utf8))
    }
  }

  /// A report without findings in such services, which are not the scripts' own text. An ordering cycle still counts.
  static func judged(_ report: Report, in scripts: Set<SourceID>) -> Report {
    guard !scripts.isEmpty else { return report }
    var kept = Report()
    for var finding in report.diagnostics {
      if let span = finding.span, scripts.contains(span.source) {
        guard finding.isPath else { continue }
        finding.fix = nil
      }
      kept.add(finding)
    }
    return kept
  }
}
