internal import Diagnostics
public import FleetModel

extension DiskPlan {
  /// A block device that the plan has or makes.
  public struct Place {
    /// What a device is made from.
    enum Parent: Equatable {
      case disk(Name)
      case array(String)
      case group(String)
      case pool
      /// LUKS on the device with this path, formatted with these arguments of cryptsetup.
      case encrypted(source: String, arguments: [String])
    }

    /// The path by which the plan knows it.
    public let source: String
    /// Another path of the same device.
    var alias: String?
    /// `nil` for one that the plan leaves empty.
    public let content: Content?
    /// Its size on disks that are exactly as large as the profile says.
    public let bytes: UInt64
    /// Whether it is larger on larger disks.
    public let grows: Bool
    let parent: Parent
    let span: Span?
  }

  /// All devices that can hold something; a disk or an array with a partition table is not among them.
  public var places: [Place] {
    var found: [Place] = []
    func add(
      _ source: String, _ content: Content?, _ span: Span?, alias: String? = nil, bytes: UInt64,
      grows: Bool = true, on parent: Place.Parent
    ) {
      found.append(
        Place(
          source: source, alias: alias, content: content, bytes: bytes, grows: grows, parent: parent,
          span: span))
      if case .encrypted(let luks)? = content {
        add(
          "/dev/mapper/\(luks.name.value)", luks.content, luks.name.span,
          bytes: bytes - min(bytes, Overhead.luks), grows: grows,
          on: .encrypted(source: source, arguments: luks.arguments.map(\.value)))
      }
    }
    for disk in disks {
      for part in disk.partitions {
        let other: String = disk.keep == nil ? disk.path(ofPartition: part.number) : part.link
        add(
          disk.source(of: part), part.content, part.size.span, alias: other, bytes: part.bytes,
          grows: part.size.value == .rest, on: .disk(disk.name.value))
      }
    }
    for array in arrays {
      for part in array.partitions {
        add(
          part.link, part.content, part.size.span, bytes: part.bytes, grows: part.size.value == .rest,
          on: .array(array.name))
      }
    }
    for disk in disks where disk.partitions.isEmpty {
      add(
        disk.device.value.description, disk.content, disk.device.span, bytes: disk.size.value.bytes,
        on: .disk(disk.name.value))
    }
    for array in arrays where array.partitions.isEmpty {
      add(
        "/dev/md/\(array.name)", array.content, array.redundancy.span, bytes: array.bytes,
        on: .array(array.name))
    }
    for group in volumeGroups {
      for volume in group.volumes {
        let (group, name): (Name, Name) = (group.name.value, volume.name.value)
        add(
          "/dev/\(group)/\(name)", volume.content, volume.name.span, alias: "/dev/mapper/\(group)-\(name)",
          bytes: volume.bytes, grows: volume.size.value == .rest, on: .group(group.description))
      }
    }
    for pool in pools {
      for dataset in pool.datasets {
        guard let size = dataset.size else { continue }
        add(
          "/dev/zvol/\(pool.name.value)/\(dataset.name.value)", dataset.content, dataset.name.span,
          bytes: size.value.bytes, grows: false, on: .pool)
      }
    }
    return found
  }

  /// The plan of what is on one disk, without the containers that it may be a member of.
  public func only(_ disk: Disk) -> DiskPlan {
    DiskPlan(
      firmware: firmware, disks: [disk], arrays: [], volumeGroups: [], pools: [], generations: generations,
      inMemory: [])
  }

  /// The path by which the plan knows a device that a profile names.
  public func source(of path: String) -> String { places.first { $0.alias == path }?.source ?? path }
}

extension DiskContent {
  /// The array, volume group or pool that it is a member of, inside LUKS or not.
  var container: (kind: String, name: Sourced<String>)? {
    switch innermost {
    case .arrayMember(let name)?: ("array", name)
    case .physicalVolume(let name)?: ("group", name)
    case .poolMember(let name)?: ("pool", name)
    default: nil
    }
  }

  /// The further devices of a btrfs.
  var furtherDevices: [Sourced<String>] {
    if case .fileSystem(let system)? = innermost { system.btrfs?.devices ?? [] } else { [] }
  }
}
