internal import Diagnostics
internal import FleetModel

/// Checks a node's links against each other.
enum LinkCheck {
  static func report(on node: Node) -> Report {
    var report = Report()
    let links = Dictionary(node.links.map { ($0.name.value, $0) }, uniquingKeysWith: { first, _ in first })
    var vlans: [String: Sourced<Int>] = [:]
    report.merge(address(of: node))
    report.merge(NamedInterfaceCheck(node: node).report)
    for link in node.links {
      report.merge(size(of: link, node))
      report.merge(members(of: link, links, node))
      if case .unmanaged = link.kind, node.hasNetworkFiles.value {
        report.add(
          Diagnostic(
            FleetRules.unmatchedLink, "\(link.name.value) has no MAC address, so its interface is unknown",
            at: link.name.span, related: label("networkd is set here", node.hasNetworkFiles.span),
            help: "add its `mac`, or its name as in `interface: enp1s0`", node: node.name.value.description))
      }
      if link.virtualKind != nil { report.merge(name(of: link, node)) }
      guard case .vlan(let id, let carrier) = link.kind else { continue }
      let key = "\(carrier.value) \(id.value)"
      if let first = vlans[key] {
        report.add(
          Diagnostic(
            FleetRules.vlanTwice, "VLAN \(id.value) already exists on \(carrier.value)", at: id.span,
            related: label("the first", first.span),
            help: "give one of them another VLAN ID", node: node.name.value.description))
      }
      vlans[key] = vlans[key] ?? id
      report.merge(check(link, on: carrier, links, node))
    }
    return report
  }

  /// A node whose network the profile configures is reached by the addresses that it gets there.
  private static func address(of node: Node) -> Report {
    guard node.target.isNixOS || node.hasNetworkFiles.value, node.links.allSatisfy(\.networks.isEmpty),
      // Without a card it cannot boot from the network either, which is said there.
      !node.links.isEmpty || !node.outputs.contains(.netboot)
    else { return Report() }
    let problem =
      node.unmanagedAddresses.isEmpty
      ? "has no address in any network" : "has addresses only in unmanaged networks, and so none for its card"
    return Report(
      Diagnostic(
        FleetRules.noAddress, "\(node.name.value) \(problem)",
        at: node.links.first?.name.span ?? node.name.span,
        help:
          "add `addresses`, for example `{lan: 192.168.100.11}`, or `{lan: dhcp}` if a DHCP server gives it",
        severity: node.ownModules.isEmpty ? .error : .warning, node: node.name.value.description))
  }

  /// The members of a bridge: links that exist, and that have nothing of their own.
  private static func members(of bridge: Link, _ links: [Name: Link], _ node: Node) -> Report {
    guard case .bridge(let members) = bridge.kind else { return Report() }
    var report = Report()
    let name = node.name.value.description
    for member in members {
      guard let link = links[member.value] else {
        report.merge(unknown(member, links, node))
        continue
      }
      let other = node.links.first { other in
        guard other.name.value < bridge.name.value, case .bridge(let all) = other.kind else { return false }
        return all.contains { $0.value == member.value }
      }
      let fault: (message: String, help: String)? =
        if let other {
          ("\(member.value) is already a member of \(other.name.value)", "remove it from one of the two")
        } else if case .bridge = link.kind {
          ("\(member.value) is a bridge itself", "use one bridge with the members of both")
        } else if !link.networks.isEmpty {
          (
            "\(member.value) has an address, but is a member of bridge \(bridge.name.value)",
            "move its addresses to \(bridge.name.value)"
          )
        } else if let own = link.mtu?.value, let needed = bridge.mtu?.value, own < needed {
          (
            "the MTU of \(member.value) is \(own), but its bridge \(bridge.name.value) has \(needed)",
            "set the MTU of \(member.value) to at least \(needed)"
          )
        } else {
          nil
        }
      guard let fault else { continue }
      report.add(
        Diagnostic(
          FleetRules.bridgeMember, fault.message, at: member.span,
          related: label("the member", link.name.span), help: fault.help, node: name))
    }
    return report
  }

  private static func unknown(_ link: Sourced<Name>, _ links: [Name: Link], _ node: Node) -> Report {
    let nearest = Suggestion.nearest(to: link.value.description, in: links.keys.map(\.description).sorted())
    return Report(
      Diagnostic(
        FleetRules.unknownLink, "\(node.name.value) has no link named \(link.value)", at: link.span,
        help: nearest.map { "did you mean \($0)?" } ?? "declare it under links",
        node: node.name.value.description))
  }

  private static func check(_ link: Link, on carrier: Sourced<Name>, _ links: [Name: Link], _ node: Node)
    -> Report
  {
    let name = node.name.value.description
    guard let lower = links[carrier.value] else {
      return unknown(carrier, links, node)
    }
    guard !isLoop(from: link, links) else {
      return Report(
        Diagnostic(
          FleetRules.unknownLink, "\(link.name.value) is its own parent link", at: carrier.span,
          help: "attach it to a physical interface or a bond", node: name))
    }
    // A link without an MTU of its own has that of Ethernet.
    guard let mtu = link.mtu, mtu.value > lower.mtu?.value ?? 1500 else { return Report() }
    return Report(
      Diagnostic(
        FleetRules.unusableMTU,
        """
        the MTU of \(link.name.value) is \(mtu.value), but its parent link \
        \(lower.name.value) has \(lower.mtu?.value ?? 1500)
        """,
        at: mtu.span ?? link.name.span,
        related: label("parent link", lower.mtu?.span ?? lower.name.span),
        help: "set the MTU of \(lower.name.value) to at least \(mtu.value)", node: name))
  }

  /// Bonds, VLANs and bridges are called as they are named here.
  private static func name(of link: Link, _ node: Node) -> Report {
    let name = link.name.value.description
    // The kernel calls cards so until udev renames them, if it does.
    let isOfCard = name.hasPrefix("eth") && Int(name.dropFirst(3)) != nil
    guard isOfCard || ["lo", "all", "default"].contains(name) else { return Report() }
    return Report(
      Diagnostic(
        FleetRules.reservedLinkName, "\(link.name.value) is reserved by the kernel", at: link.name.span,
        help: "name the interface after its purpose", severity: isOfCard ? .warning : nil,
        node: node.name.value.description))
  }

  /// Whether a link is below itself.
  private static func isLoop(from link: Link, _ links: [Name: Link]) -> Bool {
    var seen: Set<Name> = []
    var next = link.lowerLinks
    while let name = next.popLast() {
      if name == link.name.value { return true }
      if seen.insert(name).inserted, let lower = links[name] { next += lower.lowerLinks }
    }
    return false
  }

  private static func size(of link: Link, _ node: Node) -> Report {
    // A VLAN without an MTU has its parent's, and a bridge its smallest member's.
    let inherited = node.links.filter { link.lowerLinks.contains($0.name.value) }.compactMap(\.mtu)
    guard let mtu = link.mtu ?? inherited.min(by: { $0.value < $1.value }), mtu.value < 1280,
      let address = link.placeOfIPv6,
      !link.networks.contains(where: { $0.block?.value.base.width == 128 && $0.mtu?.span == mtu.span })
    else { return Report() }
    return Report(
      Diagnostic(
        FleetRules.unusableMTU, "IPv6 needs an MTU of at least 1280", at: mtu.span,
        related: label("the address", address),
        help: "set mtu to 1280 or more", node: node.name.value.description))
  }

  private static func label(_ message: String, _ span: Span?) -> [Label] {
    span.map { [Label(message, at: $0)] } ?? []
  }
}
