/// The options of `health` without a step.
final class HealthOptions {
  /// The longest wait, in seconds (`--timeout`).
  var timeout: Int?
  /// The time for which services must stay ready without a break (`--steady`).
  var steadySeconds: Int?
  /// Whether services need only be live, and not ready (`--live`).
  var checksLivenessOnly: Bool = false
  /// Whether the release has just been installed, and is not the target of a rollback (`--new`).
  var isNewRelease: Bool = false
  /// Whether the units that a one-way task keeps stopped do not count (`--except-held`).
  var exceptsHeldUnits: Bool = false
}
