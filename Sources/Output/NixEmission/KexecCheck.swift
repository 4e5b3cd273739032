internal import Diagnostics
internal import FleetModel
internal import NixOSAnywhere

/// Warns about a node that ssh would no longer reach once nixos-anywhere has started NixOS's installer with kexec.
enum KexecCheck {
  static func report(on node: Node) -> Report {
    var report = Report()
    guard node.isInstalledWithKexec else { return report }
    let name = node.name.value.description
    let help = """
      boot its own installer, which needs no kexec: add `image: {nixos: netboot-\(name)}` to its `netboot`, and \
      `imagegen publish` says how to build that directory
      """
    if let link = node.linkLostAfterKexec, let kind = link.virtualKind {
      report.add(
        Diagnostic(
          .networkLostAfterKexec,
          "\(name) is reached through the \(kind) \(link.name.value), which NixOS's installer does not restore after kexec",
          at: link.name.span ?? node.name.span, help: help, node: name))
    }
    if let firmware = node.netboot.firmwareFiles.first {
      report.add(
        Diagnostic(
          .firmwareLostAfterKexec,
          "\(name) needs \(firmware.value), which NixOS's installer lacks after kexec",
          at: firmware.span ?? node.name.span, help: help, node: name))
    }
    return report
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
    instead: "netboot: {image: {nixos: netboot-NODE}}  # built from the flake's NODE-installer",
    ignoreWhen: """
      The node is installed, your installer has its network, or DHCP gives a single untagged card the same address.
      """)

  static let firmwareLostAfterKexec: Rule = .init(
    "NX054", "firmware-lost-after-kexec", .warning,
    finds: "A NixOS node with `firmware-files` that is installed through NixOS's kexec installer.",
    why:
      "That installer has no firmware, so the machine loses the card or the disk controller that needs it.",
    example: "netboot: {firmware-files: [firmware-bnx2x]}",
    instead: "netboot: {firmware-files: [firmware-bnx2x], image: {nixos: netboot-NODE}}",
    ignoreWhen: "The node is installed, or the installation needs no device with that firmware.")
}
