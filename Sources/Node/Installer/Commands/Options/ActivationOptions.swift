/// The options that control how a release's units are started and watched.
final class ActivationOptions {
  /// The longest wait for services, in seconds, in place of their own limits (`--timeout`).
  var timeout: Int?
  /// The time for which services must stay ready without a break (`--steady`).
  var steadySeconds: Int?
  /// The time after which the node rolls back unless the release is confirmed (`--confirm-within`).
  var confirmationSeconds: Int?
  /// The units that fail early if they keep answering 500 (`--fail-fast`).
  var failFastUnits: [String] = []
  /// The units to start now, or none for all. The others stay unsettled, for `recover` (`--only`).
  var onlyUnits: [String] = []
  /// The units that move to this node, and must be ready before their local callers turn to them (`--start-first`).
  var unitsToStartFirst: [String] = []
  /// The callers of a unit that leaves this node, which must turn away before it stops (`--reload-first`).
  var unitsToReloadFirst: [String] = []
}
