internal import Diagnostics
internal import Hardening
internal import SystemdUnits

/// Exposure scores by what they depend on. Nodes of a fleet run the same services: what is said of their
/// units is worked out once, whichever node comes first.
final class ExposureMemo: Sendable {
  private let scores: Memo<ByteKey, Int> = .init()

  /// Returns ten times the score of `systemd-analyze security`, or `nil` if the unit is not a service.
  func score(of unit: UnitFile) -> Int? {
    guard unit.name.hasSuffix(".service") else { return nil }
    return scores.value(for: key(of: unit)) { Exposure.score(of: unit).tenths }
  }

  /// What differs from service to service and says nothing of the sandbox.
  private static let apart = [
    "Environment", "EnvironmentFile", "LoadCredential", "RemainAfterExit", "StateDirectory",
    "SuccessExitStatus",
    "Type", "WorkingDirectory",
  ]

  /// The rest of [Service]: services with one preset share it.
  private func key(of unit: UnitFile) -> ByteKey {
    var key: [UInt8] = []
    key.reserveCapacity(2048)
    for directive in unit.directives(in: "Service")
    where !Self.apart.contains(directive.key)
      && !directive.key.hasPrefix("Exec") && !directive.key.hasPrefix("Restart")
      && !directive.key.hasPrefix("Timeout")
    {
      key.append(text: directive.key)
      key.append(UInt8(ascii: "="))
      key.append(text: directive.value)
      key.append(UInt8(ascii: "\n"))
    }
    return ByteKey(key)
  }
}
