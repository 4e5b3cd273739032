internal import Diagnostics

extension Report {
  /// Whether an error leaves a profile unclear, so that later checks would only add noise.
  ///
  /// After an error that merely stops releases, the checks go on, and the operator sees the other findings in the same run.
  var hasFaults: Bool { diagnostics.contains { $0.severity == .error && !$0.stopsOnlyReleases } }
}
