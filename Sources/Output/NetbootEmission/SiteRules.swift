public import Diagnostics

/// The warnings about published machines that a site's network would not boot.
public enum SiteRules {
  public static let unanswered: Rule = .init(
    "NB061", "no-dhcp-answer", .warning,
    finds: "A published machine, or a range of --discover, that the boot server's DHCP would not answer.",
    why: "The firmware gets no boot file, so the machine never starts the boot image.",
    example: "imagegen publish --all --to pxe --server 10.9.0.2  # with a node at the server's card eth1",
    instead: "imagegen publish --all --to pxe --server 10.9.0.2 --interface eth1",
    ignoreWhen: "A DHCP relay forwards the requests of that network to the address of --server.")

  public static let missingLoader: Rule = .init(
    "NB062", "no-loader-for-architecture", .warning,
    finds: "A published aarch64 node, while the PXE directory has no iPXE for aarch64.",
    why: "DHCP offers its firmware no boot file.",
    example: "imagegen publish arm1 --to pxe  # with Debian 12's ipxe",
    instead: "imagegen publish arm1 --to pxe --ipxe DIR  # with ipxe-arm64.efi of Debian 13")

  public static let loaderWithoutVLANs: Rule = .init(
    "NB063", "ipxe-without-vlans", .warning,
    finds: "A UEFI node with `netboot: {tagged: true}` that is published with an iPXE from before 2023.",
    why: "That iPXE does not take the VLAN over from the firmware. It sends untagged requests, and gives up.",
    example: "imagegen publish node01 --to pxe  # with Debian 12's ipxe",
    instead: "imagegen publish node01 --to pxe --ipxe DIR  # with the files of Debian 13's ipxe")

  public static let foreignAddress: Rule = .init(
    "NB064", "address-of-another-host", .warning,
    finds: "An address in --server or --interface that the host of the PXE directory does not have.",
    why: "dnsmasq waits for that address without an error, and no machine gets its boot file.",
    example: "imagegen publish --all --to pxe --server 10.9.0.3  # on the host 10.9.0.2",
    instead: "imagegen publish --all --to pxe --server 10.9.0.2",
    ignoreWhen: "You copy the PXE directory to its server, or the host gets the address later.")

  public static let secondDHCPServer: Rule = .init(
    "NB065", "second-dhcp-server", .warning,
    finds:
      "A node with a service on UDP port 67 that is the boot server, or in whose network the boot server hands out addresses.",
    why:
      "Two programs cannot listen on one port of a host, and two servers in one network refuse each other's leases.",
    example: "imagegen publish --all --to pxe  # in a fleet whose router runs dnsmasq or Kea",
    instead: "imagegen publish --all --to pxe --server 10.9.0.2 --dhcp external",
    ignoreWhen:
      "That service is a relay, serves only other networks, or is the dnsmasq that reads the PXE directory.")

  public static let closedServerPorts: Rule = .init(
    "NB066", "boot-server-behind-firewall", .warning,
    finds:
      "A boot server that is a NixOS node, none of whose services declares a port that booting machines need.",
    why: "NixOS's firewall closes all other ports, so the machines' requests time out.",
    example: "imagegen publish --all --to pxe --server 10.9.0.1  # the address of a NixOS node",
    instead:
      "ports: {tftp: {udp: 69, from: [peers]}, http: {tcp: 80, from: [peers]}}  # in a service of that node",
    ignoreWhen: "A module of yours opens the ports. On a node with such modules, this is a note.")

  static let all: [Rule] = [
    unanswered, missingLoader, loaderWithoutVLANs, foreignAddress, secondDHCPServer, closedServerPorts,
  ]

  /// Returns the nodes that have one of these warnings.
  public static func affectedNodes(in report: Report) -> [String] {
    let codes = all.map(\.code)
    return Set(report.diagnostics.filter { codes.contains($0.code) }.compactMap(\.node)).sorted()
  }
}
