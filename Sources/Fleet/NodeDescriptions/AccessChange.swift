internal import Bundles

/// Who gains and loses access to a node, and which of its services end, when one release replaces another.
public struct AccessChange: Sendable {
  public let ports: [PortChange]
  /// What happens to the ports of a host without NixOS that no service declares, if they open or close.
  public let otherPorts: String?
  /// The keys, sudo rights and groups that accounts gain and lose, each in the form `USER: WHAT`.
  public let grantedLogins: [String]
  public let revokedLogins: [String]
  public let endedServices: [String]
  public let addedServices: [String]

  public init(from former: ReleaseDescription, to next: ReleaseDescription) {
    let services = Set(next.services)
    ports = PortChange.all(from: former.ports, to: next.ports, remainingServices: services)
    let closes = next.ports.closesOtherPorts
    let isHostsOwn = !next.ports.hostPorts.isEmpty
    otherPorts =
      isHostsOwn && closes != former.ports.closesOtherPorts
      ? "\(closes ? "closes" : "opens") every port that no service declares" : nil
    grantedLogins = next.grants.gains(over: former.grants)
    revokedLogins = former.grants.gains(over: next.grants)
    endedServices = former.services.filter { !services.contains($0) }
    addedServices = services.subtracting(former.services).sorted()
  }

  /// Returns a phrase for each login, such as `gains access as ada: SHA256:… ada@example`.
  public static func phrases(granted: [String], revoked: [String]) -> [String] {
    granted.map { "gains access as " + $0 } + revoked.map { "loses access as " + $0 }
  }
}
