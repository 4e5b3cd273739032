internal import Archives
internal import FleetModel
internal import NetbootEmission

/// What is loaded behind the boot image, so that it does without a boot server. Nothing of it is secret.
enum InstallerOverlay {
  /// What a medium needs beyond the drivers of disks and network cards: its own drive, and the ports of a keyboard.
  static let mediumModules: [String] = [
    "isofs", "sr_mod", "usb-storage", "uas", "xhci_pci", "ehci_pci", "ohci_pci", "uhci_hcd",
  ]

  static func members(for node: Node, _ order: InstallOrder) -> [ArchiveMember] {
    var programs: [(name: String, text: String)] = [
      ("follow", Resource.follow), ("watch", Resource.watch), ("fetch", Resource.fetch),
      ("stage", Resource.stage),
      // Nobody revokes this order, and nobody takes reports.
      ("order", "#!/bin/sh\necho same\n"), ("tell", "#!/bin/sh\n"),
    ]
    var members: [ArchiveMember] = BuiltInImage.overlay(for: node)
    members += [
      BuiltInImage.facts(of: node, adding: order.facts),
      // A firewall in front of the machine may open only the profile's port.
      BuiltInImage.initTable(listeningOn: node.access.listeningPorts?.value ?? [22]),
      // For the host key, which the machine adds itself.
      .directory("etc/ssh"),
    ]
    if order.source == .medium {
      programs.append(("medium", Resource.medium))
      let late: [UInt8] = Array("blacklist usb_storage\nblacklist uas\n".utf8)
      members.append(ArchiveMember("etc/modprobe.d/medium.conf", mode: 0o644, .file(late)))
    }
    return members
      + programs.map { ArchiveMember("sbin/imagegen-\($0.name)", mode: 0o755, .file(Array($0.text.utf8))) }
  }
}
