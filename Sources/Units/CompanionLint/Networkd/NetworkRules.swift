internal import Diagnostics
internal import UnitLint

/// NW: .network, .netdev and .link files.
enum NetworkRules {
  static let all: [Rule] = [
    unknownKey, unknownSection, invalidValue, ignoredFile, unreadableLine, versions.newer, versions.recent,
    ignoredKey, outdatedKey, incompleteSection, contradiction, repeatedKey, hiddenFile, hostRoute,
    sharedSubnet,
    missingDevice,
  ]

  static let unknownKey: Rule = Rule(
    "NW001", "unknown-network-key", .error,
    finds: "A key that its section of a .network, .netdev or .link file does not have.",
    why: "systemd-networkd or udev logs a warning and configures the interface without it.",
    example: "# lan.network\n[Match]\nName=eth0\n[Network]\nAdress=192.0.2.1/24",
    instead: "# lan.network\n[Match]\nName=eth0\n[Network]\nAddress=192.0.2.1/24")

  static let unknownSection: Rule = Rule(
    "NW002", "unknown-network-section", .error,
    finds: "A section that such a file does not have, or that is for another Kind= of netdev.",
    why: "systemd-networkd or udev ignores all of its settings.",
    example: "# tap0.netdev\n[NetDev]\nName=tap0\nKind=tap\n[TAP]\nMultiQueue=yes",
    instead: "# tap0.netdev\n[NetDev]\nName=tap0\nKind=tap\n[Tap]\nMultiQueue=yes")

  static let invalidValue: Rule = Rule(
    "NW003", "invalid-network-value", .error,
    finds: "An address, number, boolean or word that the key does not take.",
    why:
      "systemd-networkd or udev ignores the setting. Without its address or gateway, a host cannot be reached.",
    example: "# lan.network\n[Match]\nName=eth0\n[Network]\nGateway=192.0.2.1/24",
    instead: "# lan.network\n[Match]\nName=eth0\n[Network]\nGateway=192.0.2.1")

  static let ignoredFile: Rule = Rule(
    "NW004", "network-file-for-nothing", .error,
    finds: "A .network or .link file without a setting in [Match], or a .netdev file without Name= or Kind=.",
    why: "systemd-networkd or udev ignores the whole file.",
    example: "# lan.network\n[Match]\n[Network]\nDHCP=yes",
    instead: "# lan.network\n[Match]\nName=en*\n[Network]\nDHCP=yes",
    ignoreWhen: "A drop-in in another directory has the setting.")

  static let unreadableLine: Rule = Rule(
    "NW005", "unreadable-network-line", .error,
    finds: "A line that is not a section header, a comment or a setting in a section.",
    why: "systemd-networkd or udev ignores the line, or after a malformed header the whole file.",
    example: "# lan.network\n[Match]\nName=eth0\n[Network]\nDHCP yes",
    instead: "# lan.network\n[Match]\nName=eth0\n[Network]\nDHCP=yes")

  static let versions: VersionRules = VersionRules(
    ("NW006", "NW007"), "network-setting", thing: "A key or value", why: "Older versions ignore the setting.",
    example: "# lan.network\n[Match]\nName=eth0\n[Network]\nIPv4Forwarding=yes",
    instead: "# lan.network\n[Match]\nName=eth0\n[Network]\nIPMasquerade=ipv4")

  private static let lan: String = "# lan.network\n[Match]\nName=eth0\n"

  static let ignoredKey: Rule = Rule(
    "NW008", "ignored-network-key", .error,
    finds: "A key that the targeted systemd still knows, and no longer reads.",
    why: "The setting has no effect. Without IPForward=, a router stops routing when it gets systemd 257.",
    example: lan + "[Network]\nIPForward=yes",
    instead: lan + "[Network]\nIPv4Forwarding=yes\nIPv6Forwarding=yes",
    ignoreWhen: "The file is also for hosts with an older systemd, and has the replacement too.")

  static let outdatedKey: Rule = Rule(
    "NW009", "outdated-network-key", .note,
    finds:
      "A key that a later systemd no longer reads, in a project that does not say which version it targets.",
    why: "The setting stops working when the host is upgraded.",
    example: lan + "[Network]\nIPForward=yes", instead: lan + "[Network]\nIPMasquerade=both",
    ignoreWhen: "All hosts stay with their systemd. Say so with `systemd-version`.")

  static let incompleteSection: Rule = Rule(
    "NW010", "network-key-missing", .error,
    finds: "A netdev, an address, a route or another section without a key that it needs.",
    why: "systemd-networkd does not create the interface, or ignores the section.",
    example: "# vlan10.netdev\n[NetDev]\nName=vlan10\nKind=vlan",
    instead: "# vlan10.netdev\n[NetDev]\nName=vlan10\nKind=vlan\n[VLAN]\nId=10",
    ignoreWhen: "A drop-in in another directory has the key, or a credential has the private key.")

  static let contradiction: Rule = Rule(
    "NW011", "contradictory-network-settings", .error,
    finds:
      "IPv4 and IPv6 in one route, address, rule or tunnel; an address twice, or on a member of a bond; a veth with one name.",
    why: "systemd-networkd ignores one of the settings, or the whole section.",
    example: lan + "[Route]\nDestination=2001:db8::/64\nGateway=192.0.2.1",
    instead: lan + "[Route]\nDestination=2001:db8::/64\nGateway=fe80::1")

  static let repeatedKey: Rule = Rule(
    "NW012", "repeated-network-key", .warning,
    finds: "Two values for a key in a section that describes one address, route, rule or peer.",
    why: "systemd-networkd uses only the last value.",
    example: lan + "[Address]\nAddress=192.0.2.1/24\nAddress=192.0.2.2/24",
    instead: lan + "[Address]\nAddress=192.0.2.1/24\n[Address]\nAddress=192.0.2.2/24")

  static let hiddenFile: Rule = Rule(
    "NW013", "network-file-never-matches", .warning,
    finds:
      "A .network or .link file whose interfaces all match a file before it, a second .netdev of one name, or a VLAN that nothing attaches.",
    why:
      "Only the first file that matches applies, in the order of their names. Digits come before letters. A VLAN is only created on an interface whose file names it.",
    example: "# 99-dhcp.network\n[Match]\nName=e*\n[Network]\nDHCP=yes\n" + lan
      + "[Network]\nAddress=192.0.2.1/24",
    instead: "# 99-dhcp.network\n[Match]\nName=e*\n[Network]\nDHCP=yes\n"
      + "# 10-lan.network\n[Match]\nName=eth0\n[Network]\nAddress=192.0.2.1/24",
    ignoreWhen: "The files are for different machines, or get other names when they are installed.")

  static let hostRoute: Rule = Rule(
    "NW014", "route-without-prefix", .warning,
    finds: "The address of a network in Destination=, without the length of its prefix.",
    why: "systemd-networkd makes a route to this one address, and none to the network.",
    example: lan + "[Route]\nDestination=198.51.100.0\nGateway=192.0.2.1",
    instead: lan + "[Route]\nDestination=198.51.100.0/24\nGateway=192.0.2.1",
    ignoreWhen: "You mean the one address. Write /32 or /128.")

  static let sharedSubnet: Rule = Rule(
    "NW015", "subnet-on-several-links", .warning,
    finds: "Addresses of one IPv4 subnet on several interfaces, without a metric, a rule or a VRF.",
    why: "The kernel sends all traffic for the subnet through one of them, whichever came up first.",
    example: lan
      + "[Network]\nAddress=192.0.2.1/24\n# wan.network\n[Match]\nName=eth1\n[Network]\nAddress=192.0.2.2/24",
    instead: lan
      + "[Network]\nAddress=192.0.2.1/24\n# wan.network\n[Match]\nName=eth1\n[Network]\nAddress=198.51.100.1/24",
    ignoreWhen: "The files are for different machines, or only one of the interfaces is ever up.")

  static let missingDevice: Rule = Rule(
    "NW016", "netdev-missing", .error,
    finds: "A name in Bridge=, Bond=, VLAN= or a similar key that no .netdev file of that kind creates.",
    why: "systemd-networkd ignores the setting, so the interface does not join the bridge or get its VLAN.",
    example: lan + "[Network]\nBridge=br1\n# br0.netdev\n[NetDev]\nName=br0\nKind=bridge",
    instead: lan + "[Network]\nBridge=br0\n# br0.netdev\n[NetDev]\nName=br0\nKind=bridge",
    ignoreWhen: "Another project installs the .netdev file.")
}
