internal import Diagnostics
internal import FleetModel

/// `network.nix`: systemd-networkd's files, names, and the firewall.
struct NetworkModule {
  private let node: Node
  private let firewall: Firewall
  private let closedPorts: NixSet

  init(_ node: Node) {
    self.node = node
    firewall = Firewall(node)
    closedPorts = firewall.closedPorts
  }

  /// Whether the file sets the options of closed-ports.nix.
  var closesPorts: Bool { !closedPorts.isEmpty }

  var expression: NixExpression {
    let links = NetworkdFiles(node)
    var network = NixSet()
    network.add("netdevs", set: links.netdevs)
    network.add("networks", set: links.networks)
    if let link = node.links.first, case .wired = link.kind {
      // A card without a cable must not hold up the boot.
      network.add("wait-online", "anyInterface", flag: true, link.name.origin)
    }
    var module = NixSet()
    module.add("networking", set: networking)
    module.add("imagegen", "closedPorts", set: closedPorts, startsGroup: true)
    module.add(["systemd", "network"], to: .set(network), node.name.origin, startsGroup: true)
    return .function(.attributes(["lib"], isOpen: true), .set(module))
  }

  var findings: Report {
    var report = firewall.findings
    checkLinks(&report)
    return report
  }

  private var networking: NixSet {
    var set = NixSet()
    set.add("hostName", node.hostName.map(\.description))
    let label = node.hostName.value.description + "."
    if node.fullName.hasPrefix(label) {
      set.add("domain", to: .literal(String(node.fullName.dropFirst(label.utf8.count))), node.hostName.origin)
    }
    set.add("hostId", node.hostID)
    set.add("useNetworkd", to: .boolean(true), .standard("nixos.networkd"))
    set.add("useDHCP", strongDefault: .boolean(false), .standard("nixos.networkd"))
    if node.firewall?.value != .modules {
      set.add("nftables", "enable", flag: true, .standard("nixos.firewall"))
      set.add("nftables", "tables", "imagegen-unmanaged", set: firewall.unmanagedAddressTable)
      set.add("firewall", set: firewall.options, startsGroup: true)
    }
    set.add("hosts", set: hosts, startsGroup: true)
    return set
  }

  /// NixOS maps the node's own name to 127.0.0.2 and ::1, where its peers' connections would not arrive: the
  /// hosts file is to say the same on every node.
  private var hosts: NixSet {
    var set = NixSet()
    if isInHosts {
      let none = NixExpression.apply(.reference("lib", "mkForce"), [.list([])])
      set.add("127.0.0.2", to: none, .standard("nixos.hosts"))
      set.add("::1", to: none, .standard("nixos.hosts"))
    }
    var names: [String: [String]] = [:]
    for entry in node.hosts { names[entry.address.value.description, default: []] += entry.names }
    for entry in node.hosts {
      let address = entry.address.map(\.description)
      guard let all = names.removeValue(forKey: address.value) else { continue }
      set.add(address.value, to: .literals(all), address.origin)
    }
    return set
  }

  private var isInHosts: Bool { node.hosts.contains { $0.names.contains(node.fullName) } }

  private func checkLinks(_ report: inout Report) {
    for link in node.links {
      switch link.kind {
      case .ethernet, .named, .wired: break
      case .unmanaged:
        report.add(
          Diagnostic(
            .linkWithoutCard, "\(link.name.value) has a fixed address, and its interface is unknown",
            at: link.name.span,
            help: "add its `mac`, or its name as in `interface: enp1s0`", node: node.name.value.description))
      case .bond, .vlan, .bridge:
        guard link.name.value.description.utf8.count > 15 else { break }
        report.add(
          Diagnostic(
            .longInterfaceName, "\(link.name.value) is too long for an interface name", at: link.name.span,
            help: "use at most 15 characters", node: node.name.value.description))
      }
    }
  }
}
