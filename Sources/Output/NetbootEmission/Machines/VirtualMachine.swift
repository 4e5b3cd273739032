import Diagnostics
import FleetModel

/// A node under QEMU: all of QEMU's arguments, for `vm/launch` and for `prove`, which runs that script.
///
/// Nodes meet on one multicast group of the host, a port for each network of the fleet, so that a
/// cluster needs neither bridge nor root.
public struct VirtualMachine: Sendable {
  /// How UEFI fetches its first program.
  public enum BootProtocol: Sendable { case pxe, http }

  /// A file of `vm/`.
  public struct Script: Sendable {
    public let name: String
    public let text: String
  }

  @Indirect private(set) var node: Node
  /// All networks of the fleet, in order: the same port means the same network on every node.
  private let networks: [Name]

  /// Port of the first network.
  private static let firstPort = 1234

  init(_ node: Node, of fleet: Fleet) {
    self.node = node
    networks = fleet.networks.filter(\.value.isManaged).keys.sorted()
  }

  public var emulator: Emulator { Emulator(architecture) }

  /// The firmware that it looks for, in order; none for BIOS, which is part of QEMU.
  public var firmwares: [Emulator.FirmwareFiles] { isUEFI ? emulator.firmwares : [] }

  /// The port of the multicast group that its first card is plugged into.
  public var port: Int { port(of: node.cards.first?.network) }

  /// Starts it.
  public var launch: Script {
    let disks = MachineDisk.all(node)
    let text = MachineEmission.script(
      Resource.launch, title: "Starts \(node.name.value) of \(node.fleet) under QEMU",
      values: [
        "node": "\(node.name.value)",
        "memory": "\(node.machine.mebibytes)M",
        "processors": "\(node.machine.processors.value)",
        "system": emulator.program,
        "machine": machine,
        "firmwares": firmwares.map { "\($0.code):\($0.variables)" }.joined(separator: "\n  "),
        "devices": "virtio-rng-pci" + (disks.contains { $0.model == .scsi } ? " virtio-scsi-pci" : ""),
        "disks": disks.map { "\($0.file(of: node)):\($0.device)" }.joined(separator: " "),
        "cards": node.cards.map { "\(port(of: $0.network)):\($0.address.value)" }.joined(separator: " "),
      ])
    return Script(name: "launch", text: text)
  }

  /// Makes its disks; `nil` where no profile names one.
  public var createDisk: Script? {
    guard !node.machineDisks.isEmpty else { return nil }
    let disks = zip(MachineDisk.all(node), node.machineDisks).map { disk, request in
      // Of a disk in a disko file alone no size is known.
      (disk.file(of: node), request.size.value.bytes == 0 ? ByteCount(bytes: 40 << 30) : request.size.value)
    }
    return Script(name: "create-disk", text: DiskScript(node: node, disks: disks).text)
  }

  /// The arguments of `launch` for a boot from the network, with the console on standard output.
  ///
  /// - Parameters:
  ///   - state: The directory with its disks.
  ///   - local: The host's address on which it joins the multicast group.
  public func networkBoot(
    by bootProtocol: BootProtocol, state: String, accelerator: String, group: String, local: String
  ) -> [String] {
    // One processor: an emulated machine with several is slower, and a boot does not depend on it.
    let words = [
      "--state", state, "--boot", "network", "--accel", accelerator, "--serial", "stdio",
      "--group", group, "--localaddr", local, "--", "-smp", "1",
    ]
    guard isUEFI else { return words }
    let unused: [String] = bootProtocol == .http ? ["IPv6", "IPv4"] : ["IPv6"]
    // The firmware's own drivers, not those of QEMU's card, which is iPXE by itself.
    return words + ["-global", "virtio-net-pci.romfile="]
      + unused.flatMap { ["-fw_cfg", "name=opt/org.tianocore/\($0)PXESupport,string=no"] }
  }

  private func port(of network: Name?) -> Int { Self.firstPort + (network.flatMap(networks.firstIndex) ?? 0) }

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
}
