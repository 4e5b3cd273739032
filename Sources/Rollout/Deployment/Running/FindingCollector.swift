internal import Diagnostics
internal import Synchronization

/// The error with which a phase stops its run. The reasons are in the `FindingCollector`.
struct PhaseFailure: Error {
  fileprivate init() {}
}

/// Collects the warnings and errors of a sequence of phases.
final class FindingCollector: Sendable {
  private let findings: Mutex<Report> = .init(Report())

  var report: Report { findings.withLock { $0 } }

  /// Runs `phases` until they end or fail, and returns all findings that they have collected.
  static func collect(_ phases: (FindingCollector) async throws(PhaseFailure) -> Void) async -> Report {
    let collector = FindingCollector()
    try? await phases(collector)
    return collector.report
  }

  /// Collects the findings, and throws if any of them is an error.
  func require(_ report: Report) throws(PhaseFailure) {
    findings.withLock { $0.merge(report) }
    if report.hasErrors { throw PhaseFailure() }
  }
}
