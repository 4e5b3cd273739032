public import FleetModel
public import NodeDescriptions

extension Node {
  /// Returns who can connect to a port of one of the node's services, judging by what imagegen generates.
  public func callers(of port: Port) -> Callers {
    switch enforcement(of: port) {
    case .loopback: return .nobody
    case .modules: return .chosenByModules
    case .firewall: return PortAccess.callers(of: port, on: self)
    case .unenforced:
      // Without a firewall, only the address that the program binds can keep anyone out.
      let bound = allAddresses.filter {
        port.isBoundByProfile && $0.network.name.value == port.network?.value
      }
      return bound.isEmpty
        ? .everyone : Callers(bound.map { Callers.Admission(everyoneAt: $0.address.value) })
    }
  }
}

extension Port {
  /// Whether the program gets its socket or its listening address from the profile.
  var isBoundByProfile: Bool { socket != nil || hasListenReference }
}
