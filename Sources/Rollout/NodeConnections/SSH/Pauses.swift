/// How long to wait before each further attempt to connect.
struct Pauses {
  private var afterDrop: ArraySlice = [250, 500, 1000, 2000, 4000]
  private var afterPenalty: ArraySlice<Int>
  private var afterRefusal: ArraySlice<Int>
  private var afterJumpHost: ArraySlice<Int>

  /// - Parameter accepted: How many recent connections a firewall would count.
  init(accepted: Int, hasAnswered: Bool, hasPassedJumpHost: Bool) {
    // After a few refused logins, OpenSSH 9.8 and later drop an address for up to 20 s (PerSourcePenalties).
    afterPenalty = accepted > 0 && !hasAnswered ? [15] : []
    afterJumpHost = hasAnswered || hasPassedJumpHost ? [RecentConnections.period] : []
    afterRefusal =
      switch accepted {
      case 0 where !hasAnswered: []
      // sshd may be restarting, or other programs have used up the allowance.
      case ..<RecentConnections.allowance: [2, 5, RecentConnections.period]
      case RecentConnections.allowance: [RecentConnections.period]
      default: []
      }
  }

  /// `nil` if waiting does not help.
  mutating func next(after cause: ConnectionFailure.Silence) -> Duration? {
    switch cause {
    // At random, so that those that were dropped together do not return together.
    case .dropped where !afterDrop.isEmpty:
      afterDrop.popFirst().map { .milliseconds(Int.random(in: $0...(2 * $0))) }
    case .dropped: afterPenalty.popFirst().map { .seconds($0) }
    case .refused, .notForwarded: afterRefusal.popFirst().map { .seconds($0) }
    case .jumpHostRefused: afterJumpHost.popFirst().map { .seconds($0) }
    case .unknownName, .other: nil
    }
  }
}
