/// The options of `rollback`.
final class RollbackOptions {
  /// The version of the release to return to, or the beginning of its digest (`--to`).
  var target: String?
  /// Whether to ignore health checks and delete the abandoned release (`--for-good`).
  var isPermanent: Bool = false
  /// Whether to wait until the time to confirm is up, and stay if the release is confirmed (`--unless-confirmed`).
  var waitsForConfirmation: Bool = false
  /// Whether to leave only an unconfirmed release, which makes the command repeatable (`--if-unconfirmed`).
  var requiresUnconfirmedRelease: Bool = false
}
