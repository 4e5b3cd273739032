/// A listening socket that systemd holds, so that connections wait while its service restarts.
public struct PortSocket: Sendable {
  /// The name of its unit.
  public let unit: String
  /// As `ListenStream=` takes it: `0.0.0.0:8000`.
  public let address: Sourced<String>

  public init(unit: String, address: Sourced<String>) { (self.unit, self.address) = (unit, address) }
}

extension Service {
  /// The units of its sockets.
  public var socketUnits: [String] { ports.compactMap(\.socket?.unit) }
}
