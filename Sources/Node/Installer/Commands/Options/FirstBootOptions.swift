/// The options of the first-boot commands.
final class FirstBootOptions {
  /// The service whose step is run.
  var step: String?
  /// The longest wait for health, in seconds, in place of the configured one (`--timeout`).
  var timeout: Int?
  /// Whether the service need only be live, and not ready (`--live`).
  var checksLivenessOnly: Bool = false
  /// The name of the SRV records that list the leaders (`--leader-srv`).
  var leaderRecords: String?
  /// The directory with the unit's credentials (systemd.exec(5)), if it has any.
  var credentialsDirectory: String?
}
