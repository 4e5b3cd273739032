internal import FleetModel
internal import YAMLSources

extension ServiceDecoder {
  /// Returns how the service starts, stops and restarts, with the defaults for what `start` leaves out.
  func decodeStartPolicy() -> StartPolicy {
    let start = tree.section(ServiceKeys.start)
    var policy = StartPolicy(
      kind: start[StartKeys.type], estimate: start[StartKeys.estimate], timeout: start[StartKeys.timeout],
      stopTimeout: start[StartKeys.stopTimeout], restart: start[StartKeys.restart],
      restartDelay: start[StartKeys.restartDelay], pidFile: start[StartKeys.pidFile])
    policy.notifies = start[StartKeys.notifies]
    return policy
  }
}
