/// Who gains and loses access to a node, and which of its services end, when one release replaces another.
public struct AccessChange: Sendable {
  public let ports: [PortChange]
  public let grantedLogins: [ReleaseDescription.Login]
  public let revokedLogins: [ReleaseDescription.Login]
  public let endedServices: [String]
  public let addedServices: [String]

  public init(from former: ReleaseDescription, to next: ReleaseDescription) {
    let services = Set(next.services)
    let (formerLogins, nextLogins) = (Set(former.logins.map(\.identity)), Set(next.logins.map(\.identity)))
    ports = PortChange.all(from: former.ports, to: next.ports, remainingServices: services)
    grantedLogins = next.logins.filter { !formerLogins.contains($0.identity) }
    revokedLogins = former.logins.filter { !nextLogins.contains($0.identity) }
    endedServices = former.services.filter { !services.contains($0) }
    addedServices = services.subtracting(former.services).sorted()
  }

  /// Returns a phrase for each login, such as `gains access as ada: SHA256:… ada@example`.
  public static func phrases(granted: [String], revoked: [String]) -> [String] {
    granted.map { "gains access as " + $0 } + revoked.map { "loses access as " + $0 }
  }
}
