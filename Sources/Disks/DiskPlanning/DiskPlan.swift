public import Diagnostics
internal import Digests
public import FleetModel

/// What will be on a node's disks, to the sector and the extent.
///
/// The one truth that disko's file, the fstab that is expected on the node, the QEMU disks and the
/// picture in the report are views of. Contents nest: a partition may hold LUKS, which holds a physical
/// volume, and an array holds the same things as a partition.
public struct DiskPlan: Sendable {
  /// Type of a partition, by sgdisk's code.
  public typealias PartitionType = DiskComposition.PartitionType
  /// What a partition, an array or a volume holds.
  public typealias Content = DiskContent
  /// A file system and where it is mounted.
  public typealias FileSystem = DiskContent.FileSystem
  /// A dataset of ZFS.
  public typealias Dataset = DiskComposition.Dataset

  /// A partition of a GPT.
  public struct Partition: Sendable {
    /// What its label calls the disk or array that it is on.
    public var disk: String
    /// Whether it is on an mdraid array.
    public var isOnArray = false
    /// disko's name of it: `ESP`, `pv`, or the volume's.
    public var name: String
    /// Its number in the table, from 1.
    public var number: Int
    /// Its type.
    public var type: PartitionType
    /// What was asked for.
    public var size: Sourced<DiskRequest.Volume.Size>
    /// First and last sector of 512 bytes.
    public var sectors: ClosedRange<UInt64>
    /// What it holds; `nil` for a BIOS boot partition.
    public var content: Content?
    /// Attribute bits of its entry.
    public var attributes: [Sourced<Int>] = []
    /// Its type in a hybrid MBR; `nil` without one.
    public var hybridType: Sourced<String>?

    /// The label disko writes, and udev links in /dev/disk/by-partlabel. GPT has 36 characters for it: of a longer one
    /// disko takes the digest.
    public var label: String {
      let label = "\(isOnArray ? "mdadm" : "disk")-\(disk)-\(name)"
      guard label.utf8.count > Self.longestLabel else { return label }
      return String(SHA256.digest(of: Array(label.utf8)).description.prefix(Self.longestLabel))
    }
    /// UTF-16 units of a label (UEFI 2.10, 5.3.3).
    static let longestLabel = 36
    /// The link. udev makes no links by label for partitions of arrays.
    public var link: String {
      isOnArray
        ? "/dev/disk/by-id/md-name-any:\(disk)-part\(number)"
        : "/dev/disk/by-partlabel/\(Self.escaped(label))"
    }

    /// As udev writes what has no place in the name of a link.
    private static func escaped(_ label: String) -> String {
      let isPlain = { (byte: UInt8) in
        (48...57).contains(byte) || (65...90).contains(byte) || (97...122).contains(byte)
          || "#+,-.:=@_/".utf8.contains(byte)
      }
      if label.utf8.allSatisfy(isPlain) { return label }
      return label.utf8.map { byte in
        isPlain(byte) ? String(UnicodeScalar(byte)) : "\\x\(byte < 16 ? "0" : "")\(String(byte, radix: 16))"
      }.joined()
    }

    /// Its size in bytes.
    public var bytes: UInt64 { UInt64(sectors.count) * Geometry.sector }
  }

  /// A disk with its table.
  public struct Disk: Sendable {
    /// disko's name of it: part of its partitions' labels.
    public var name: Sourced<Name>
    /// The disk, by id.
    public var device: Sourced<TargetPath>
    /// The serial number it must have.
    public var serial: Sourced<String>?
    /// The capacity the plan was made for.
    public var size: Sourced<ByteCount>
    /// In order of number.
    public var partitions: [Partition]
    /// What the labels of its partitions call it, where that is not its name.
    public var label: Sourced<String>?
    /// What it holds without a partition table.
    public var content: Content?
    /// Set where an installation formats it only while it is blank.
    public var keep: Origin?
    /// Whether only the installer of Debian has its device.
    public var isNamedBySerial: Bool = false

    /// What it holds, with the number of each partition; 0 stands for the whole disk.
    public var parts: [(number: Int, content: Content?)] {
      partitions.isEmpty ? [(0, content)] : partitions.map { ($0.number, $0.content) }
    }

    /// The path by which a partition is mounted. A disk that is kept may have been partitioned with other labels.
    public func source(of partition: Partition) -> String {
      keep == nil ? partition.link : path(ofPartition: partition.number)
    }

    func path(ofPartition number: Int) -> String {
      let path: String = device.value.description
      let joint: String = path.hasPrefix("/dev/disk/") ? "-part" : path.last?.isNumber == true ? "p" : ""
      return "\(path)\(joint)\(number)"
    }
  }

  /// An mdraid array, /dev/md/NAME.
  public struct RAIDArray: Sendable {
    /// Its name.
    public var name: String
    /// mdadm's level.
    public var level: Int
    /// The format of its superblocks (md(4)): 1.2 before the data, 1.0 behind it; `nil` where mdadm may choose.
    public var metadata: String?
    /// Its members: the partition of that name on each of these disks.
    public var members: [String]
    /// What it offers.
    public var bytes: UInt64
    /// Why there is one.
    public var redundancy: Sourced<DiskRequest.Redundancy>
    /// What it holds; `nil` where it has partitions.
    public var content: Content?
    /// Partitions on it.
    public var partitions: [Partition] = []
    /// Arguments of mdadm.
    public var arguments: [Sourced<String>] = []
  }

  /// An LVM volume group.
  public struct VolumeGroup: Sendable {
    /// Its name.
    public var name: Sourced<Name>
    /// Physical extents of 4 MiB that it has.
    public var extents: UInt64
    /// In the order they are made: those of fixed size first.
    public var volumes: [Volume]
  }

  /// A logical volume.
  public struct Volume: Sendable {
    /// Its name.
    public var name: Sourced<Name>
    /// What was asked for.
    public var size: Sourced<DiskRequest.Volume.Size>
    /// Extents of 4 MiB that it takes.
    public var extents: UInt64
    /// What it holds; `nil` for one that stays empty.
    public var content: Content?
    /// Its type; `nil` for a linear one.
    public var kind: Sourced<DiskComposition.LogicalVolume.Kind>?
    /// The thin pool that it is in; its extents are then those that it shows.
    public var thinPool: Sourced<Name>?

    /// Its size in bytes.
    public var bytes: UInt64 { extents * Geometry.extent }
  }

  /// A ZFS pool.
  public struct Pool: Sendable {
    /// Its name.
    public var name: Sourced<Name>
    /// What its disks form; `nil` for one disk.
    public var redundancy: Sourced<DiskRequest.Redundancy>?
    /// Bytes that datasets can have, ZFS' own reserve taken off.
    public var bytes: UInt64
    /// Its disks by what they are for; empty where all are for data.
    public var devices: [DiskComposition.Device]
    /// Properties of the pool.
    public var options: [DiskComposition.Property]
    /// The dataset of its own name.
    public var root: Dataset
    /// In the order written.
    public var datasets: [Dataset]
  }

  /// What the firmware boots from.
  public var firmware: Sourced<DiskRequest.Firmware>
  /// The first disk first, then in order of name.
  public var disks: [Disk]
  /// In order of name.
  public var arrays: [RAIDArray]
  /// In order of name.
  public var volumeGroups: [VolumeGroup]
  /// In order of name.
  public var pools: [Pool]
  /// Generations of the system that fit the boot partition.
  public var generations: Sourced<Int>
  /// In order of mount point.
  public var inMemory: [DiskRequest.MemorySystem]

  /// Those of all disks.
  public var partitions: [Partition] { disks.flatMap(\.partitions) }

  /// Everything that holds something, but for what is in LUKS.
  public var contents: [Content] {
    var found: [Content?] = partitions.map(\.content) + disks.map(\.content)
    for array in arrays { found += array.partitions.map(\.content) + [array.content] }
    for group in volumeGroups { found += group.volumes.map(\.content) }
    for pool in pools { found += pool.datasets.map(\.content) }
    return found.compactMap { $0 }
  }

  /// Where the boot loader is written; several where the machine may lose a disk.
  public var bootMounts: [String] {
    mounts.map(\.mountPoint).filter { $0 == "/boot" || $0.hasPrefix("/boot-") }
  }
}
