internal import Diagnostics

/// NW: .network, .netdev and .link files.
enum NetworkRules {
  static let all: [Rule] = [
    unknownKey, unknownSection, invalidValue, ignoredFile, unreadableLine, versions.newer, versions.recent,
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
    instead: "# lan.network\n[Match]\nName=eth0\n[Network]\nIPForward=ipv4")
}
