public import Diagnostics

/// The disks a profile asks for. `DiskPlanning` turns them into partitions and volumes.
public struct DiskRequest: Sendable {
  /// Ready-made layouts.
  public enum Layout: String, CaseIterable, Sendable {
    /// A partition for each volume, ext4 unless another format is asked for.
    case singleExt4 = "single-ext4"
    /// An LVM volume group with volumes.
    case lvm
    /// One btrfs with a subvolume for each volume.
    case btrfs
    /// A ZFS pool with a dataset for each volume.
    case zfs
    /// Several disks that hold the same: an mdraid array with LVM on it, or a ZFS pool.
    case mirror
    /// LVM inside LUKS.
    case luksLVM = "luks-lvm"
    /// Partitions, arrays, volume groups and pools as the profile lists them.
    case custom
  }

  /// What the firmware boots from.
  public enum Firmware: String, CaseIterable, Sendable {
    /// An EFI system partition.
    case uefi
    /// A BIOS boot partition (EF02) for GRUB.
    case bios
    /// Both of them: the disk starts in either kind of machine.
    case both
    /// Nothing: kernel and initrd come from the network or from the hypervisor.
    case none

    /// Whether there is an EFI system partition.
    public var hasUEFI: Bool { self == .uefi || self == .both }
    /// Whether there is a BIOS boot partition.
    public var hasBIOS: Bool { self == .bios || self == .both }
  }

  /// How several disks keep their data when one of them fails: levels of md(4), and vdevs of
  /// zpoolconcepts(7).
  public enum Redundancy: String, CaseIterable, Sendable {
    case raid1, raid5, raid6, raid10
    case mirror, raidz1, raidz2, raidz3
    /// A pool over several disks that is lost with any of them.
    case stripe
    /// An array or btrfs that is lost with any of its disks.
    case raid0

    /// Whether ZFS does it.
    public var isZFS: Bool {
      switch self {
      case .raid0, .raid1, .raid5, .raid6, .raid10: false
      case .mirror, .raidz1, .raidz2, .raidz3, .stripe: true
      }
    }
  }

  /// A volume, subvolume, dataset or partition with a file system.
  public struct Volume: Sendable {
    /// How much it takes.
    public enum Size: Hashable, Sendable {
      /// So many bytes; of a dataset its quota.
      case bytes(ByteCount)
      /// What the others leave.
      case rest
      /// As much as it comes to: subvolumes and datasets share their pool's space.
      case shared
      /// All but so many bytes at the end of the disk.
      case allBut(ByteCount)
    }

    /// `root`, `data`.
    public var name: Sourced<Name>
    /// How much it takes.
    public var size: Sourced<Size>
    /// `ext4`, `xfs`, `btrfs`, `zfs`.
    public var format: Sourced<String>
    /// Where it is mounted.
    public var mountPoint: Sourced<String>
    /// Mount options instead of `defaults` (mount(8)).
    public var options: [Sourced<String>]

    /// Makes a volume.
    public init(
      name: Sourced<Name>, size: Sourced<Size>, format: Sourced<String>,
      mountPoint: Sourced<String>, options: [Sourced<String>] = []
    ) {
      self.name = name
      self.size = size
      self.format = format
      self.mountPoint = mountPoint
      self.options = options
    }
  }

  /// Swap space.
  public struct Swap: Sendable {
    /// How large.
    public var size: Sourced<ByteCount>
    /// Whether the machine hibernates to it.
    public var hibernates: Sourced<Bool>
    /// Whether it is encrypted with a key that nobody keeps.
    public var isEncrypted: Sourced<Bool>
    /// 0 to 32767, higher is used first (swapon(8)).
    public var priority: Sourced<Int>?
    /// When free pages are told to the disk: `once`, `pages` or `both` (swapon(8)); `nil` for never.
    public var discards: Sourced<String>?

    /// Makes swap space.
    public init(
      size: Sourced<ByteCount>, hibernates: Sourced<Bool>, isEncrypted: Sourced<Bool>,
      priority: Sourced<Int>? = nil
    ) {
      self.size = size
      self.hibernates = hibernates
      self.isEncrypted = isEncrypted
      self.priority = priority
    }
  }

  /// A disk beside the first one: part of the same pool or array, or with volumes of its own.
  public struct Disk: Sendable {
    /// disko's name of it; part of its partitions' labels.
    public var name: Sourced<Name>
    /// The device, by id.
    public var device: Sourced<TargetPath>
    /// The serial number it must have.
    public var serial: Sourced<String>?
    /// Its capacity.
    public var size: Sourced<ByteCount>
    /// Partitions of its own; none where it is part of the layout.
    public var volumes: [Volume]
    /// What its partitions' labels call it, where that is not its name.
    public var label: Sourced<String>?
    /// Its partitions in `layout: custom`.
    public var partitions: [DiskComposition.Partition] = []
    /// What it holds without a partition table.
    public var content: DiskContent?
    /// Whether its volumes are encrypted with the layout's passphrase; `nil` if the profile does not say.
    public var isEncrypted: Sourced<Bool>?
    /// Set where an installation formats it only while it is blank.
    public var keep: Origin?
    /// Whether the profile has no `device`. That is then a link which only the installer of Debian has.
    public var isNamedBySerial: Bool = false

    /// The device, if the profile has one.
    public var statedDevice: TargetPath? { isNamedBySerial ? nil : device.value }
    /// What the profile names it by, for people.
    public var designation: String { statedDevice?.description ?? "serial \(serial?.value ?? "")" }

    /// Makes a disk.
    public init(
      name: Sourced<Name>, device: Sourced<TargetPath>, serial: Sourced<String>?, size: Sourced<ByteCount>,
      volumes: [Volume]
    ) {
      self.name = name
      self.device = device
      self.serial = serial
      self.size = size
      self.volumes = volumes
    }
  }

  /// A file system in memory.
  public struct MemorySystem: Sendable {
    /// Where it is mounted.
    public var mountPoint: Sourced<String>
    /// What it may take; half of the memory where nothing says so.
    public var size: Sourced<ByteCount>?
    /// Further options (tmpfs(5)).
    public var options: [Sourced<String>]

    /// Makes a file system in memory.
    public init(
      mountPoint: Sourced<String>, size: Sourced<ByteCount>?, options: [Sourced<String>] = []
    ) {
      self.mountPoint = mountPoint
      self.size = size
      self.options = options
    }
  }

  /// How encrypted disks are opened when the machine starts, beside a passphrase at its console.
  public struct Unlocking: Sendable {
    /// Ways of it.
    public enum Way: String, CaseIterable, Sendable {
      /// The machine's own TPM, once a key is enrolled there.
      case tpm
      /// A passphrase typed over ssh, which the initrd answers.
      case ssh
    }

    /// The ways that the profile lists.
    public var ways: [Sourced<Way>]
    /// The port of the initrd's ssh server.
    public var port: Sourced<PortNumber>

    /// Makes ways to unlock.
    public init(ways: [Sourced<Way>], port: Sourced<PortNumber>) {
      self.ways = ways
      self.port = port
    }

    /// The way, where the profile lists it.
    public func way(_ way: Way) -> Sourced<Way>? { ways.first { $0.value == way } }
  }

  /// What encrypts.
  public enum Cipher: String, CaseIterable, Sendable {
    /// LUKS2, below whatever the layout puts there.
    case luks
    /// ZFS itself.
    case zfs
  }

  /// A passphrase of LUKS or ZFS.
  public struct Encryption: Sendable {
    /// The secret of fleet.yaml that it is.
    public var secret: Sourced<Name>
    /// Who shares the secret; `nil` when there is no such secret.
    public var scope: SecretDeclaration.Scope?
    /// What it is made of: raw bytes cannot be typed at a console.
    public var kind: SecretDeclaration.Kind?
    /// What encrypts with it.
    public var cipher: Sourced<Cipher>

    /// Makes an encryption.
    public init(
      secret: Sourced<Name>, scope: SecretDeclaration.Scope?, kind: SecretDeclaration.Kind?,
      cipher: Sourced<Cipher>
    ) {
      self.secret = secret
      self.scope = scope
      self.kind = kind
      self.cipher = cipher
    }
  }

  /// What services keep below /var/lib.
  public struct State: Sendable {
    /// The state directory, absolute.
    public var path: TargetPath
    /// The room that the service is promised.
    public var size: Sourced<ByteCount>

    /// Makes a promise.
    public init(path: TargetPath, size: Sourced<ByteCount>) {
      self.path = path
      self.size = size
    }
  }

  /// The layout.
  public var layout: Sourced<Layout>
  /// The device, by id: `/dev/disk/by-id/virtio-node01`.
  public var device: Sourced<TargetPath>
  /// The serial number the disk must have; the launch script gives it to QEMU's disk.
  public var serial: Sourced<String>?
  /// See `Disk.isNamedBySerial`.
  public var isNamedBySerial: Bool = false
  /// Whether the node runs NixOS. It only decides the advice of the disk rules, since Debian supports fewer layouts.
  public var isForNixOS: Bool = true
  /// The disk's capacity: the plan must fit, the node's must be at least this.
  public var size: Sourced<ByteCount>
  /// What the firmware boots from.
  public var firmware: Sourced<Firmware>
  /// Size of the boot partition.
  public var boot: Sourced<ByteCount>
  /// Generations of the system that can be booted, and so have kernel and initrd on the boot partition.
  public var generations: Sourced<Int>
  /// What a generation's kernel and initrd take there.
  public var generationSize: Sourced<ByteCount>
  /// Name of the LVM volume group or ZFS pool.
  public var volumeGroup: Sourced<Name>
  /// How several disks keep the same data; `nil` where nothing was said.
  public var redundancy: Sourced<Redundancy>?
  /// The passphrase of LUKS; `nil` where nothing is encrypted.
  public var encryption: Encryption?
  /// Swap space; `nil` without.
  @Indirect public var swap: Swap?
  /// In the order written.
  public var volumes: [Volume]
  /// Disks beside the first, in order of name.
  public var others: [Disk]
  /// What services were promised, in order of path.
  public var state: [State]
  /// Memory of the machine where its profile says it: hibernation writes all of it.
  public var memory: Sourced<ByteCount>?
  /// What the labels of the first disk's partitions call it, where that is not `main`.
  public var label: Sourced<String>?
  /// File systems in memory, in order of mount point.
  public var inMemory: [MemorySystem] = []
  /// The directories in memory whose loss the profile accepts.
  public var disposablePaths: [Sourced<TargetPath>] = []
  /// How encrypted disks are opened when the machine starts; `nil` for the console alone.
  public var unlocking: Unlocking?
  /// The first disk's partitions in `layout: custom`.
  public var partitions: [DiskComposition.Partition] = []
  /// What the first disk holds in `layout: custom` without a partition table.
  public var content: DiskContent?
  /// Arrays, volume groups and pools of `layout: custom`.
  public var composition = DiskComposition()

  /// Makes a request of one disk without swap.
  public init(
    layout: Sourced<Layout>, device: Sourced<TargetPath>, serial: Sourced<String>?,
    size: Sourced<ByteCount>, firmware: Sourced<Firmware>, boot: Sourced<ByteCount>,
    generations: Sourced<Int>, generationSize: Sourced<ByteCount>, volumeGroup: Sourced<Name>,
    volumes: [Volume]
  ) {
    self.layout = layout
    self.device = device
    self.serial = serial
    self.size = size
    self.firmware = firmware
    self.boot = boot
    self.generations = generations
    self.generationSize = generationSize
    self.volumeGroup = volumeGroup
    self.volumes = volumes
    others = []
    state = []
  }

  /// The first disk in the form of the others.
  public var first: Disk {
    var disk = Disk(
      name: Sourced(.main, .standard("disk.name")), device: device, serial: serial, size: size,
      volumes: [])
    disk.label = label
    disk.isNamedBySerial = isNamedBySerial
    disk.partitions = partitions
    disk.content = content
    return disk
  }

  /// Everything that holds something, in the order written.
  public var contents: [DiskContent] {
    var found: [DiskContent?] = []
    for disk in [first] + others { found += disk.partitions.map(\.content) + [disk.content] }
    for array in composition.arrays { found += array.partitions.map(\.content) + [array.content] }
    for group in composition.groups { found += group.volumes.map(\.content) }
    for pool in composition.pools { found += pool.datasets.map(\.content) }
    return found.compactMap { $0 }
  }

  /// The secrets that open its disks, each once, in the order written.
  public var passphrases: [Encryption] {
    var found: [Encryption] = encryption.map { [$0] } ?? []
    for content in contents { found += content.passphrases }
    for pool in composition.pools { found += ([pool.root] + pool.datasets).compactMap(\.passphrase) }
    var seen = Set<Name>()
    return found.filter { seen.insert($0.secret.value).inserted }
  }

  /// Whether what is written there is gone after the next start.
  public func isInMemory(_ path: TargetPath) -> Bool {
    let text = path.description
    let covers = { (place: String) in place == "/" || text == place || text.hasPrefix(place + "/") }
    let kept = mountedVolumes.map(\.mountPoint.value).filter(covers).map(\.utf8.count).max() ?? 0
    let lost = inMemory.map(\.mountPoint.value).filter(covers).map(\.utf8.count).max() ?? 0
    return lost > kept
  }

  /// What a node's file systems are, whatever the layout: name, size, format and mount point.
  public var mountedVolumes: [Volume] {
    (layout.value == .custom ? [] : volumes + others.flatMap(\.volumes)) + composedVolumes
  }
}

extension Name {
  /// disko's name of a node's first disk.
  public static let main = Name(unchecked: "main")
}

extension DiskRequest {
  /// The mount points of the file systems on disks with `keep`.
  public var keptMountPoints: [String] {
    var wiped = self
    wiped.others.removeAll { $0.keep != nil }
    return Set(mountedVolumes.map(\.mountPoint.value)).subtracting(
      wiped.mountedVolumes.map(\.mountPoint.value)
    ).sorted()
  }

  /// The file systems that are not in a list of `volumes`.
  public var composedVolumes: [Volume] {
    var found: [Volume] = []
    func add(
      _ name: Sourced<String>, _ size: Sourced<Volume.Size>, _ format: Sourced<String>,
      _ mountPoint: Sourced<String>?, _ options: [Sourced<String>]
    ) {
      guard let mountPoint else { return }
      let known = Name(name.value) ?? .main
      found.append(
        Volume(
          name: name.map { _ in known }, size: size, format: format, mountPoint: mountPoint, options: options)
      )
    }
    func add(_ name: Sourced<String>, _ size: Sourced<Volume.Size>, _ content: DiskContent?) {
      guard case .fileSystem(let system)? = content?.innermost else { return }
      add(name, size, system.format, system.mountPoint, system.options)
      for subvolume in system.btrfs?.subvolumes ?? [] {
        add(subvolume.name, size.map { _ in .shared }, system.format, subvolume.mountPoint, subvolume.options)
      }
    }
    for disk in [first] + others {
      for partition in disk.partitions { add(partition.name, partition.size, partition.content) }
      add(disk.name.map(\.description), disk.size.map(Volume.Size.bytes), disk.content)
    }
    for array in composition.arrays {
      for partition in array.partitions { add(partition.name, partition.size, partition.content) }
      add(array.name.map(\.description), array.name.map { _ in .rest }, array.content)
    }
    for volume in composition.groups.flatMap(\.volumes) {
      add(volume.name.map(\.description), volume.size, volume.content)
    }
    for dataset in composition.pools.flatMap({ [$0.root] + $0.datasets }) {
      let format = Sourced("zfs", dataset.name.origin)
      add(
        dataset.name, dataset.quota?.map(Volume.Size.bytes) ?? dataset.name.map { _ in .shared }, format,
        dataset.mountPoint, dataset.options)
      if let size = dataset.size { add(dataset.name, size.map(Volume.Size.bytes), dataset.content) }
    }
    return found
  }
}
