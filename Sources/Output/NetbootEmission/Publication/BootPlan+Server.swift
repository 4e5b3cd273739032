public import FleetModel

/// The addresses and ports at which machines reach the boot server.
extension BootPlan {
  public static let defaultHTTPPort: Int = 80

  /// Whether machines reach the server over IPv6, which needs another DHCP server.
  public var isIPv6: Bool { server.flatMap(IPAddress.init)?.width == 128 }

  /// The value of `--server`, if it is an IPv4 address without a port.
  public var serverAddress: IPAddress? { isIPv6 ? nil : server.flatMap(IPAddress.init) }

  /// The port in `--server HOST:PORT`.
  var portOfServer: Int? {
    isIPv6 ? nil : server?.split(separator: ":").dropFirst().first.flatMap { Int($0) }
  }

  /// The value of `--server` without its port, as a URL has it.
  public var serverHost: String? { server.map { isIPv6 ? "[\($0)]" : String($0.prefix { $0 != ":" }) } }

  /// The addresses of the cards on which dnsmasq answers. If there are none, it answers on every card.
  public var listeningAddresses: [IPAddress] {
    serverAddress.map { [$0] + (dhcp.answersRequests ? interfaces : []) } ?? []
  }

  /// What follows the host in a URL.
  var portSuffix: String { httpPort == Self.defaultHTTPPort ? "" : ":\(httpPort)" }

  /// The host and port in the URLs of UEFI HTTP boot. A port in `--server` takes precedence.
  var httpBootServer: String? { server.map { portOfServer == nil ? $0 + portSuffix : $0 } }

  /// Returns the host and port that take a machine's reports, or `nil` if the answer of DHCP leads there.
  ///
  /// - Parameter wiring: This is `nil` for an unknown machine.
  public func reportAddress(for wiring: MachineWiring?) -> String? {
    guard dhcp != .own || httpPort != Self.defaultHTTPPort, let serverHost else { return nil }
    let neighbour = listeningAddresses.first { address in
      wiring?.networks.contains { $0.contains(address) } == true
    }
    if let neighbour { return "\(neighbour)" + portSuffix }
    return serverHost + (portSuffix.isEmpty ? portOfServer.map { ":\($0)" } ?? "" : portSuffix)
  }
}
