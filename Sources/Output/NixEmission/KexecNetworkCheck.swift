internal import Diagnostics
internal import FleetModel
internal import NixOSAnywhere

/// Warns about a node that ssh would no longer reach once nixos-anywhere has started NixOS's installer with kexec.
enum KexecNetworkCheck {
  static func report(on node: Node) -> Report {
    guard let link = node.linkLostAfterKexec, let kind = link.virtualKind else { return Report() }
    let name = node.name.value.description
    return Report(
      Diagnostic(
        .networkLostAfterKexec,
        "\(name) is reached through the \(kind) \(link.name.value), which NixOS's installer does not restore after kexec",
        at: link.name.span ?? node.name.span,
        help: "install it through a single untagged card, and set `access.ssh` to that card's address; "
          + "or pass --kexec an installer that imports the flake's module \(name)-network",
        node: name))
  }
}

extension Rule {
  static let networkLostAfterKexec: Rule = .init(
    "NX053", "network-lost-after-kexec", .warning,
    finds: "A NixOS node with a disk layout that ssh reaches only through a VLAN, a bond or a bridge.",
    why: """
      nixos-anywhere starts NixOS's installer with kexec, and that restores only the addresses of single cards. The \
      installation then waits for a machine that it cannot reach.
      """,
    example: "links: {uplink: {mac: …}, inner: {vlan: 20, on: uplink, addresses: {lan: 10.20.0.11}}}",
    instead: "the same, with an address on `uplink` that `access.ssh` names",
    ignoreWhen: """
      The node is installed, your installer has its network, or DHCP gives a single untagged card the same address.
      """)
}
