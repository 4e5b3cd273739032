/// The mechanism that restricts a port to the callers in its `from`.
public enum PortEnforcement: Sendable {
  /// The port is bound to the loopback interface, through a socket or `{listen: …}`.
  case loopback
  /// The node's firewall filters the port.
  case firewall
  /// The node's own NixOS modules decide who reaches the port.
  case modules
  /// Nothing that imagegen generates restricts the port.
  case unenforced
}

extension Node {
  /// Returns what restricts a port of one of the node's services. Both `check` and the report rely on this.
  public func enforcement(of port: Port) -> PortEnforcement {
    if port.isLoopback, port.socket != nil || port.hasListenReference { return .loopback }
    if firewall?.value == .modules { return .modules }
    let writesFirewallRules = outputs.contains(target.isNixOS ? .nixos : .files)
    return hasFirewall.value && writesFirewallRules ? .firewall : .unenforced
  }

  /// Returns whether a port is bound to a network with `managed: false`.
  public func isInUnmanagedNetwork(_ port: Port) -> Bool {
    unmanagedAddresses.contains { $0.network.name.value == port.network?.value }
  }
}

extension Port {
  /// Whether `from` admits everyone.
  public var isForClients: Bool { scopes.contains { $0.value == .clients } }

  /// Whether `from` admits only the node itself, which is also the default.
  public var admitsOnlyOwnNode: Bool { scopes.allSatisfy { $0.value == .local } }

  /// The addresses and prefixes in `from`.
  public var sources: [Sourced<AddressBlock>] {
    scopes.compactMap { scope in
      guard case .source(let block) = scope.value else { return nil }
      return Sourced(block, scope.origin)
    }
  }

  /// The services whose nodes `from` admits.
  public var admittedServices: [Sourced<Name>] {
    scopes.compactMap { scope in
      guard case .nodes(let service) = scope.value else { return nil }
      return Sourced(service, scope.origin)
    }
  }

  /// Returns whether an address or a prefix in `from` covers an address.
  public func hasSource(containing address: IPAddress) -> Bool {
    sources.contains { $0.value.contains(address) }
  }

  /// Returns whether `from` admits a node as a peer, either with that word or by one of the node's addresses.
  public func isForPeers(like node: Node) -> Bool {
    scopes.contains { $0.value == .peers }
      || node.allAddresses.contains { hasSource(containing: $0.address.value) }
  }
}
