/// A second copy of a service, which tries a new release while the first one still serves.
public final class Twin: Sendable {
  /// The same profile with another unit and other ports, in every reference to them.
  public let service: Service

  public init(_ service: Service) { self.service = service }

  /// The unit's name without `.service`.
  public static func unitName(of service: Name) -> String { "imagegen-twin-\(service)" }

  /// A port for each of these, in order. They lie above those that Linux gives to outgoing connections.
  public static func ports(for own: [PortNumber]) -> [PortNumber] {
    let range: Range<Int> = 61_000..<65_000
    var taken: Set<PortNumber> = Set(own)
    return own.map { port in
      for step in 0..<range.count {
        let other: PortNumber? = PortNumber(range.lowerBound + (Int(port.value) + step) % range.count)
        if let other, taken.insert(other).inserted { return other }
      }
      return port
    }
  }
}
