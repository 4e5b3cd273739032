internal import Diagnostics
public import Digests
internal import DiskGuard
public import FleetModel

/// What a machine does when it boots from the network. It follows from its disk's history and its order.
public enum BootState: String, Sendable {
  /// Boots the image and reports; nothing may be wiped.
  case discover
  /// Boots the image, and may be wiped once.
  case armed
  /// Boots from its disk.
  case installed
}

/// A node as the boot server knows it: what is published for it, what is on its disk, and what has been ordered.
public struct BootMachine: Hashable, Sendable {
  /// A card and what DHCP gives it.
  public struct Card: Hashable, Sendable {
    /// Its address.
    public var mac: MACAddress
    /// The address it gets; `nil` where the network has none for it.
    public var address: IPAddress?
  }

  /// Its fleet.
  public var fleet: Name
  /// Its name there.
  public var node: Name
  /// What DHCP calls it.
  public var host: String
  /// In order of address.
  public var cards: [Card]
  /// This is `nil` for a machine that a version before 0.6.0 has published.
  public var wiring: MachineWiring?
  /// The UUID that its firmware tells.
  public var uuid: SystemUUID?
  /// The serial number that its firmware tells.
  public var serial: String?
  /// The kernel's words without those of `initrd=` and the nonce.
  public var words: [String]
  /// The kernel.
  public var kernel: StoredFile
  /// With the names that the script calls them by, in the order loaded.
  public var initrds: [(name: String, file: StoredFile)]

  /// The archive with the node's facts and ssh keys, which an image of NixOS does not have.
  public var overlay: StoredFile? { initrds.first { $0.name == "node" }?.file }

  public internal(set) var history: DiskHistory = DiskHistory()
  public internal(set) var order: BootOrder?

  public var state: BootState {
    order != nil ? .armed : history.isInstalled && !history.bootsImage ? .installed : .discover
  }

  /// A disk that the machine's profile has.
  public struct Disk: Hashable, Sendable {
    public var device: String
    public var serial: String?
    public var bytes: Int
    public var isKept: Bool = false
  }

  /// The disks that an order to wipe is about, the first first; empty in roots of former versions.
  public var disks: [Disk] = []
  /// The groups in which it votes.
  public var groups: [Name] = []

  /// What the disk guard in an image can tell.
  public enum Guard: Sendable {
    /// That of 0.2.0 and earlier, or an image that Nix has built.
    case unknown
    /// It takes a disk without a signature for blank.
    case signatures
    /// It reads both ends of a disk, and knows its role.
    case contents
  }

  public var diskGuard: Guard = .unknown
  /// What `uname -r` says in the built-in image; `nil` for other images, and for those of former versions.
  public var kernelVersion: String?
  /// The drivers and firmware files that its profile asked for; `nil` in roots of former versions.
  public var drivers: String?

  /// `FLEET/NODE`.
  public var identity: String { "\(fleet)/\(node)" }

  /// A unified kernel image, for firmware that fetches by HTTP.
  public struct Unified: Hashable, Sendable {
    /// The nonce on its command line; `nil` for one that may wipe nothing.
    public var nonce: String?
    /// What it was made of: the same makes no other, although a signature holds a time.
    public var source: SHA256Digest
    /// The program.
    public var file: StoredFile

    /// Makes one.
    public init(nonce: String?, source: SHA256Digest, file: StoredFile) {
      self.nonce = nonce
      self.source = source
      self.file = file
    }
  }

  /// The boot server's address, where DHCP does not say it.
  public var reportsTo: String?

  /// Whether UEFI that boots by PXE starts it by the signed shim and GRUB, and not by iPXE.
  public var bootsByGRUB = false

  /// Its unified images: one without a nonce, and one for the nonce it is armed with. Empty where iPXE boots it.
  public var unified: [Unified] = []

  /// The one that it boots as it is; `nil` where it boots from its disk, or by iPXE.
  public var unifiedImage: StoredFile? {
    if case .installed = state { return nil }
    return unified.first { $0.nonce == order?.nonce }?.file
  }

  /// The whole command line of the kernel, as a machine with BIOS shows it in /proc/cmdline.
  public var commandLine: String {
    KernelCommandLine.text(of: wordsWithNonce, loading: initrds.map(\.name))
  }

  /// The kernel's words without those of `initrd=`.
  var wordsWithNonce: [String] { wordsWithoutOrder + (order?.words ?? []) }

  /// The kernel's words while the machine is not armed, without those of `initrd=`.
  public var wordsWithoutOrder: [String] { words + (reportsTo.map { ["imagegen.server=\($0)"] } ?? []) }

  /// The machine as if it had never been armed or installed.
  public var withoutHistory: BootMachine {
    var machine = self
    (machine.history, machine.order) = (DiskHistory(), nil)
    return machine
  }

  /// What its profile and image decide, without anything of the root.
  public var content: BootMachine {
    var machine: BootMachine = withoutHistory
    machine.reportsTo = nil
    return machine
  }

  /// The files of the store that it needs.
  var files: [StoredFile] { [kernel] + initrds.map(\.file) + unified.map(\.file) + (order?.system ?? []) }

  public static func == (left: BootMachine, right: BootMachine) -> Bool {
    left.fleet == right.fleet && left.node == right.node && left.host == right.host
      && left.cards == right.cards && left.uuid == right.uuid && left.serial == right.serial
      && left.words == right.words && left.kernel == right.kernel && left.history == right.history
      && left.unified == right.unified && left.bootsByGRUB == right.bootsByGRUB
      && left.reportsTo == right.reportsTo && left.disks == right.disks && left.order == right.order
      && left.kernelVersion == right.kernelVersion && left.drivers == right.drivers
      && left.diskGuard == right.diskGuard && left.groups == right.groups
      && left.wiring == right.wiring
      && left.initrds.elementsEqual(right.initrds) { $0 == $1 }
  }

  public func hash(into hasher: inout Hasher) {
    hasher.combine(fleet)
    hasher.combine(node)
  }
}

extension BootMachine {
  /// The machine of a node, not armed; `nil` when it has no card to boot from.
  public init?(
    _ node: Node, kernel: StoredFile, initrds: [(name: String, file: StoredFile)],
    commandLine: KernelCommandLine
  ) {
    let cards = node.cards.map { card in
      Card(
        mac: card.address.value,
        address: node.addresses.first {
          $0.network.name.value == card.network && $0.address.value.width == 32
        }?.address.value)
    }
    guard !cards.isEmpty else { return nil }
    self.init(
      fleet: node.fleet, node: node.name.value, host: node.hostName.value.description,
      cards: cards.sorted { $0.mac < $1.mac }, words: commandLine.words, kernel: kernel, initrds: initrds)
    wiring = MachineWiring(node)
    uuid = node.netboot.uuid?.value
    serial = node.netboot.serial?.value
    disks = Self.disks(of: node)
  }

  /// Whether a profile still describes these disks and network cards.
  public func hasHardware(of node: Node) -> Bool {
    disks == Self.disks(of: node) && cards.map(\.mac) == node.macAddresses.map(\.value).sorted()
  }

  public static func disks(of node: Node) -> [Disk] {
    node.machineDisks.map { disk in
      Disk(
        device: disk.device.value.description, serial: disk.expectedSerial,
        bytes: Int(clamping: disk.size.value.bytes), isKept: disk.keep != nil)
    }
  }
}
