/// The mechanism that restricts a port to the callers in its `from`.
public enum PortEnforcement: Sendable {
  /// The port is bound to the loopback interface, through a socket or `{listen: …}`.
  case loopback
  /// The node's firewall filters the port.
  case firewall
  /// Nothing that imagegen generates restricts the port.
  case unenforced
}

extension Node {
  /// Returns what restricts a port of one of the node's services. Both `check` and the report rely on this.
  public func enforcement(of port: Port) -> PortEnforcement {
    if port.isLoopback, port.socket != nil || port.hasListenReference { return .loopback }
    let writesFirewallRules = outputs.contains(target.isNixOS ? .nixos : .files)
    return hasFirewall.value && writesFirewallRules ? .firewall : .unenforced
  }
}

extension Port {
  /// Whether `from` admits everyone.
  public var isForClients: Bool { scopes.contains { $0.value == .clients } }
}
