import SystemdUnits
import UnitGraphs

/// Services of other packages that start before a passive target to say that what it stands for is there
/// (systemd.special(7), "Special Passive System Units"), and their sockets. Whoever starts after the target starts after
/// them.
enum TargetProviders {
  private static let services = [
    "network-pre.target": ["firewalld", "nftables", "iptables", "ip6tables", "ufw", "shorewall", "ferm"],
    "network.target": ["NetworkManager", "networking", "connman", "dhcpcd", "wicked", "wickedd", "netplan"],
    "network-online.target": ["NetworkManager-wait-online", "connman-wait-online"],
    "nss-lookup.target": ["named", "bind9", "unbound", "dnsmasq", "nscd", "pdns-recursor", "knot-resolver"],
    "nss-user-lookup.target": ["sssd", "nslcd", "nscd", "winbind", "ypbind"],
    "rpcbind.target": ["rpcbind"],
    "time-sync.target": ["chrony-wait", "ntp-wait", "chronyd", "chrony", "ntpd", "ntp", "ntpsec"],
  ]

  /// Whether a unit starts after another one because it starts after the target that the other provides.
  static func order(_ provider: Int, before unit: Int, in graph: UnitGraph, _ index: GraphIndex) -> Bool {
    let node = graph.nodes[provider]
    // The socket holds requests until its service runs.
    if node.name.type == .service, let socket = graph.node(named: node.name.withoutType + ".socket"),
      index.outgoing[unit].contains(where: { $0.kind == .after && Int($0.to) == socket })
    {
      return true
    }
    guard node.state == .assumed else { return false }
    // systemd.socket(5), "Default Dependencies".
    if node.name.type == .socket {
      return graph.node(named: "sockets.target").map { index.isOrdered($0, before: unit) } ?? false
    }
    return services.contains { target, providers in
      providers.contains(node.name.withoutType)
        && graph.node(named: target).map { index.isOrdered($0, before: unit) } ?? false
    }
  }
}
