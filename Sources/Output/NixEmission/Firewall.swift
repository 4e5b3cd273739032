internal import Artifacts
internal import Diagnostics
internal import FleetModel
internal import NodeUnits

/// The attributes of `networking.firewall`. ssh opens its own ports, unless a service restricts one of them.
struct Firewall {
  /// The statement with which a rule of closed-ports.nix marks a packet for a closed port.
  private static let closingStatement: String = "meta priority set 1a6e:1"

  private let node: Node
  private let access: PortAccess

  init(_ node: Node) {
    self.node = node
    access = PortAccess(node)
  }

  var findings: Report { node.hasFirewall.value ? access.report : Report() }

  var options: NixSet {
    var set = NixSet()
    set.add("enable", to: .boolean(node.hasFirewall.value), node.hasFirewall.origin)
    guard node.hasFirewall.value else { return set }
    for transport in Port.TransportProtocol.allCases {
      let ports = openPorts(transport).sorted { $0.value.first < $1.value.first }
      guard let origin = ports.first?.origin else { continue }
      let members = PortSet(ports.map(\.value), transport: transport).members.map(\.numbers)
      let numbers = members.filter { $0.count == 1 }.map { NixExpression.integer($0.lowerBound) }
      let ranges = members.filter { $0.count > 1 }.map { Self.range($0, origin: origin) }
      let prefix = "allowed" + transport.rawValue.uppercased()
      if !numbers.isEmpty { set.add(prefix + "Ports", to: .list(numbers), origin) }
      if !ranges.isEmpty { set.add(prefix + "PortRanges", to: .list(ranges), origin) }
    }
    if let origin = access.origin {
      set.add("extraInputRules", to: Self.text(of: access.lines), origin)
    }
    return set
  }

  /// Returns the ports that are open to everyone, with those of sshd that NixOS no longer opens and no service restricts.
  private func openPorts(_ transport: Port.TransportProtocol) -> [Sourced<PortRange>] {
    let declared = access.open[transport] ?? []
    guard transport == .tcp, node.restrictsSSHOnNixOS else { return declared }
    let listening = node.access.listeningPorts ?? Sourced([22], .standard("nixos.ssh"))
    let restricted = node.restrictedSSHPorts.map(\.range)
    let ranges = listening.value.compactMap { PortNumber($0) }.map(PortRange.init(only:))
    return declared + ranges.filter { !restricted.contains($0) }.map { Sourced($0, listening.origin) }
  }

  /// For closed-ports.nix. Its lists take single numbers, so they get the first of a range, and a rule closes the rest.
  var closedPorts: NixSet {
    var set: NixSet = NixSet()
    guard node.hasFirewall.value else { return set }
    var rules = access.lines
    for transport in Port.TransportProtocol.allCases {
      let ports = access.closed(transport)
      guard !ports.isEmpty else { continue }
      set.add(
        transport.rawValue, to: .list(ports.map { .integer($0.numbers.lowerBound) }), node.hasFirewall.origin)
      let ranges = PortSet(ports.filter { $0.numbers.count > 1 })
      if !ranges.isEmpty {
        rules.append("\(transport.rawValue) dport \(ranges.nftablesSet) \(Self.closingStatement)")
      }
    }
    if !rules.isEmpty {
      set.add("exceptions", to: Self.text(of: rules), access.origin ?? node.hasFirewall.origin)
    }
    return set
  }

  /// The nftables table that guards the node's unmanaged addresses. What other modules open does not affect it.
  var unmanagedAddressTable: NixSet {
    var set = NixSet()
    guard node.hasFirewall.value, let origin = node.unmanagedAddresses.first?.address.origin else {
      return set
    }
    let guards = access.unmanagedAddressGuards
    guard !guards.isEmpty else { return set }
    let rules =
      ["type filter hook prerouting priority dstnat - 10; policy accept;", "iifname \"lo\" accept"] + guards
    set.add("family", to: .literal("inet"), origin)
    set.add("content", to: Self.text(of: ["chain prerouting {"] + rules.map { "  " + $0 } + ["}"]), origin)
    return set
  }

  private static func text(of lines: [String]) -> NixExpression {
    .literal(lines.map { $0 + "\n" }.joined())
  }

  private static func range(_ numbers: ClosedRange<Int>, origin: Origin) -> NixExpression {
    var set = NixSet()
    set.add("from", to: .integer(numbers.lowerBound), origin)
    set.add("to", to: .integer(numbers.upperBound), origin)
    return .set(set)
  }
}
