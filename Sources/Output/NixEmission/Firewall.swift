internal import Diagnostics
internal import FleetModel
internal import NodeUnits

/// The attributes of `networking.firewall`. ssh opens its own port.
struct Firewall {
  private let node: Node

  init(_ node: Node) { self.node = node }

  func options(_ report: inout Report) -> NixSet {
    var set = NixSet()
    set.add("enable", to: .boolean(node.hasFirewall.value), node.hasFirewall.origin)
    guard node.hasFirewall.value else { return set }
    let access = PortAccess(node)
    report.merge(access.report)
    for (kind, key) in [(Port.TransportProtocol.tcp, "allowedTCPPorts"), (.udp, "allowedUDPPorts")] {
      let numbers = (access.open[kind] ?? []).sorted { $0.value < $1.value }
      guard let first = numbers.first else { continue }
      set.add(key, to: .list(Self.unique(numbers.map(\.value)).map { .integer(Int($0.value)) }), first.origin)
    }
    if let origin = access.origin {
      set.add("extraInputRules", to: Self.rules(access), origin)
    }
    return set
  }

  /// For closed-ports.nix.
  var closedPorts: NixSet {
    var set: NixSet = NixSet()
    guard node.hasFirewall.value else { return set }
    let access: PortAccess = PortAccess(node)
    for transport in Port.TransportProtocol.allCases {
      let numbers: [NixExpression] = access.closed(transport).map { .integer(Int($0.value)) }
      if !numbers.isEmpty { set.add(transport.rawValue, to: .list(numbers), node.hasFirewall.origin) }
    }
    if let origin = access.origin { set.add("exceptions", to: Self.rules(access), origin) }
    return set
  }

  private static func rules(_ access: PortAccess) -> NixExpression {
    .literal(access.lines.map { $0 + "\n" }.joined())
  }

  private static func unique(_ ports: [PortNumber]) -> [PortNumber] {
    var last: PortNumber?
    return ports.filter { port in
      defer { last = port }
      return port != last
    }
  }
}
