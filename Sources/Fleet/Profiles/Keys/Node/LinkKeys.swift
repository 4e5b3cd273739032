internal import Diagnostics
internal import FleetModel

/// The keys of a link in a node's `links`.
enum LinkKeys {
  static let variants: [ObjectSchema] = [
    ObjectSchema("a network interface", keys: [mac, addresses, mtu]),
    ObjectSchema("a named interface", keys: [interface, addresses, mtu]),
    ObjectSchema("a bond", keys: [bond, mode, addresses, mtu]),
    ObjectSchema("a VLAN", keys: [vlan, on, addresses, mtu]),
    ObjectSchema("a bridge", keys: [bridge, addresses, mtu]),
  ]

  static let mac: Key<MACAddress> = .init(
    "mac", type: Grammar.mac, isRequired: true, summary: "MAC address.", effect: .interfaces(isFact: true),
    example: "\"52:54:00:00:01:01\"")

  static let interface: Key<String> = .init(
    "interface", type: interfaceName, isRequired: true,
    summary: "Name that the system gives the card, in place of `mac`. Not with the output `netboot`.",
    effect: .interfaces(isFact: false), example: "enp1s0")

  static let bond: ListKey<MACAddress> = .init(
    "bond", of: Grammar.mac, minimum: 1, isRequired: true, summary: "MAC addresses of the bonded interfaces.",
    effect: .interfaces(isFact: false), example: "[\"52:54:00:00:01:01\", \"52:54:00:00:01:02\"]")

  static let mode: Key<String> = .init(
    "mode",
    type: Grammar.choice([
      "balance-rr", "active-backup", "balance-xor", "broadcast", "802.3ad", "balance-tlb",
      "balance-alb",
    ]),
    summary: "Bonding mode, Mode= in systemd.netdev(5).", defaultDescription: "`\(defaultMode.value)`",
    effect: .interfaces(isFact: false), example: "802.3ad")

  static let vlan: Key<Int> = .init(
    "vlan", type: Grammar.integer(1...4094, "a VLAN ID from 1 to 4094"), isRequired: true,
    summary: "VLAN ID.", effect: .interfaces(isFact: false), example: "20")

  static let on: Key<Name> = .init(
    "on", type: Grammar.name, isRequired: true, summary: "Parent link.", example: "lan")

  static let bridge: ListKey<Name> = .init(
    "bridge", of: Grammar.name, isRequired: true,
    summary: "Links that the bridge connects. They have no addresses of their own.",
    effect: .interfaces(isFact: false), example: "[lan]")

  /// The first address in a network is the one by which peers know the node.
  static let addresses: Field = .init(
    "addresses",
    type: .map(
      key: Grammar.name,
      value: .either(.scalar(Grammar.nodeAddress), .list(.scalar(Grammar.nodeAddress), minimum: 1))),
    summary: """
      Addresses, by network: an address, `dhcp` or `slaac`, or a list of them. Peers use the first address \
      of the list.
      """,
    example: "{lan: [192.168.100.11, 192.168.100.12], six: slaac}")

  static let mtu: Key<Int> = .init(
    "mtu", type: Grammar.integer(576...9216, "an MTU from 576 to 9216"), summary: "MTU in bytes.",
    defaultDescription: "the MTU of its network", effect: .interfaces(isFact: false), example: "9000")

  /// The default of `mode`.
  static let defaultMode: Sourced<String> = .init("active-backup", .standard("bond.mode"))

  /// The kernel allows 15 bytes. networkd would read other characters as a pattern for several cards.
  static let interfaceName: ScalarType = .init(
    "an interface name such as enp1s0", pattern: "^[A-Za-z][A-Za-z0-9_.-]{0,14}$"
  ) { text in
    text.utf8.count <= 15 && text != "lo" && text.first?.isLetter == true
      && text.allSatisfy { $0.isASCII && ($0.isLetter || $0.isNumber || "_.-".contains($0)) }
  }
}
