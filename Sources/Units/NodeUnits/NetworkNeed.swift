import Diagnostics
import FleetModel

/// Which services wait for network-online.target.
enum NetworkNeed {
  /// Units that must not wait: ssh is the way to repair a network, and the others start before it or bring it up.
  private static let earlyUnits: Set<Substring> = [
    "NetworkManager", "apparmor", "auditd", "cloud-init", "connman", "dbus", "dhcpcd", "dropbear", "ferm",
    "firehol", "firewalld", "frr", "ifup", "ip6tables", "ipset", "iptables", "iwd", "netfilter-persistent",
    "networking", "nftables", "openvswitch-switch", "ovs-vswitchd", "ovsdb-server", "ppp", "resolvconf",
    "rpcbind", "shorewall-init", "ssh", "sshd", "systemd-journald", "systemd-networkd", "systemd-resolved",
    "systemd-sysctl", "systemd-timesyncd", "systemd-udevd", "tuned", "ufw", "wpa_supplicant",
  ]
  private static let networkTargets: Set<Substring> = [
    "network-pre.target", "network.target", "network-online.target",
  ]

  /// A program without a port is taken for a client. A package says itself what its daemon needs, but cannot know that the
  /// profile gives it one of the node's addresses.
  static func waits(_ service: Service, on node: Node) -> Bool {
    guard let unit = service.existingUnit else {
      return service.join != nil || service.ports.isEmpty
        || service.ports.contains { !$0.admitsOnlyOwnNode }
        || hasOwnAddress(service, on: node)
    }
    let isEarly: Bool =
      earlyUnits.contains(unit.value.prefix { $0 != "@" && $0 != "." })
      || service.rawDirectives.contains {
        $0.key == "Before" && !networkTargets.isDisjoint(with: $0.value.value.split(separator: " "))
      }
    return !isEarly && hasOwnAddress(service, on: node)
  }

  /// The daemon reads the same, whether a reference has put the address there or the operator has typed it.
  private static func hasOwnAddress(_ service: Service, on node: Node) -> Bool {
    if service.ports.contains(where: { $0.network != nil }) { return true }
    var texts: [String] = ServiceInputs.commandsAndVariables(of: service)
    for file in service.files {
      switch file.content {
      case .text(let text): texts.append(text.value)
      case .toml(let value), .json(let value), .yaml(let value): texts += strings(in: value)
      case .environment: break
      }
    }
    // A name without a domain is mostly a label.
    let own: [String] =
      node.addresses.map(\.address.value.description) + [node.fullName].filter { $0.contains(".") }
    return own.contains { address in
      let isPart = { (byte: UInt8) -> Bool in
        (48...57).contains(byte) || (97...122).contains(byte) || address.utf8.contains(byte)
      }
      let count = { (text: String) -> Int in
        text.utf8.split { !isPart($0) }.count { $0.elementsEqual(address.utf8) }
      }
      // It does not bind to another service's address, and must not restart because that service comes or goes.
      return texts.map(count).reduce(0, +) > service.localPeers.map(count).reduce(0, +)
    }
  }

  private static func strings(in value: ConfigurationValue) -> [String] {
    switch value {
    case .text(let text): [text.value]
    case .list(let items, _): items.flatMap(strings)
    case .table(let entries, _): entries.flatMap { [$0.key.value] + strings(in: $0.value) }
    case .integer, .fraction, .boolean: []
    }
  }
}
