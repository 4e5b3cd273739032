import FleetModel

/// The shell script that starts a node under QEMU.
///
/// Nodes meet on one multicast group of the host, a port for each network of the fleet, so that a
/// cluster needs neither bridge nor root.
struct LaunchScript {
  let node: Node
  /// The first is the one that is booted.
  let disks: [MachineDisk]
  /// All networks of the fleet, in order: the same port means the same network on every node.
  let networks: [Name]

  /// Port of the first network.
  static let firstPort = 1234

  var text: String {
    let cards = node.cards.map { card in
      "\(Self.firstPort + (card.network.flatMap(networks.firstIndex) ?? 0)):\(card.address.value)"
    }
    return MachineEmission.script(
      Resource.launch, title: "Starts \(node.name.value) of \(node.fleet) under QEMU",
      values: [
        "node": "\(node.name.value)",
        "memory": "\((node.machine.memory.value.bytes + 0xf_ffff) >> 20)M",
        "processors": "\(node.machine.processors.value)",
        "system": architecture == .x86_64 ? "qemu-system-x86_64" : "qemu-system-aarch64",
        "machine": machine,
        "firmwares": isUEFI ? Self.firmwareFiles(architecture).joined(separator: "\n  ") : "",
        "devices": "virtio-rng-pci" + (disks.contains { $0.model == .scsi } ? " virtio-scsi-pci" : ""),
        "disks": disks.map { "\($0.file(of: node)):\($0.device)" }.joined(separator: " "),
        "cards": cards.joined(separator: " "),
      ])
  }

  private var isUEFI: Bool { (node.firmware ?? .bios).hasUEFI || architecture != .x86_64 }
  private var architecture: Architecture { node.target.architecture.value }

  private var machine: String {
    switch (architecture, isUEFI) {
    case (.aarch64, _): "virt"
    case (.x86_64, true): "q35"
    // SeaBIOS and iPXE talk to the serial line only where there is no graphics card to talk to.
    case (.x86_64, false): "q35,graphics=off"
    }
  }

  /// Where distributions keep code and variables of the same size.
  private static func firmwareFiles(_ architecture: Architecture) -> [String] {
    switch architecture {
    case .x86_64:
      [
        "/usr/share/OVMF/OVMF_CODE_4M.fd:/usr/share/OVMF/OVMF_VARS_4M.fd",
        "/usr/share/edk2/ovmf/OVMF_CODE.fd:/usr/share/edk2/ovmf/OVMF_VARS.fd",
        "/usr/share/edk2/x64/OVMF_CODE.4m.fd:/usr/share/edk2/x64/OVMF_VARS.4m.fd",
      ]
    case .aarch64:
      [
        "/usr/share/AAVMF/AAVMF_CODE.fd:/usr/share/AAVMF/AAVMF_VARS.fd",
        "/usr/share/edk2/aarch64/QEMU_EFI-pflash.raw:/usr/share/edk2/aarch64/vars-template-pflash.raw",
      ]
    }
  }
}
