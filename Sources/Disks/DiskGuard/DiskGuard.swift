internal import Diagnostics
public import DiskPlanning
public import FleetModel

/// The rule for wiping, as shell programs that run on any Linux. The boot image, an installation over ssh and the guard
/// of a NixOS flake all run these same texts.
public enum DiskGuard {
  /// By name.
  public static let programs: [(name: String, text: String)] = [
    ("imagegen-decide", Resource.imagegenDecide), ("imagegen-disks", Resource.imagegenDisks),
    ("imagegen-fact", Resource.imagegenFact), ("imagegen-fit", Resource.imagegenFit),
    ("imagegen-forget", Resource.imagegenForget), ("imagegen-id", Resource.imagegenId),
    ("imagegen-is", Resource.imagegenIs),
    ("imagegen-mark", Resource.imagegenMark), ("imagegen-names", Resource.imagegenNames),
    ("imagegen-sectors", sectorsProgram),
  ]

  /// The text of `imagegen-sectors`. Debian's installer brings its own copy, because the boot image may be older.
  public static var sectorsProgram: String { Resource.imagegenSectors }

  /// What the programs must know of a node's disks, as lines for `imagegen-fact`.
  public static func facts(of node: Node) -> [String] {
    var lines: [String] = node.machineDisks.map {
      "disk \($0.name.value) \($0.device.value) \($0.expectedSerial ?? "-") \($0.size.value.bytes)"
    }
    if let disk = node.systemDisk { lines.append("system \(disk.name.value)") }
    if refusesUnrecognisedDisks(of: node) { lines.append(refusalOfUnrecognisedDisks) }
    guard let request = node.disk, let plan = DiskPlanner.plan(request).value else { return lines }
    for disk in plan.disks {
      lines += disk.keptContents.map { "keep \(disk.name.value) \($0)" }
      if let label = disk.unusualLabel { lines.append("label \(disk.name.value) \(label)") }
    }
    for group in plan.volumeGroups.map(\.name.value.description) {
      lines.append("group \(group)")
      let volumes = plan.physicalVolumes(ofGroup: group)
      guard volumes.count > 1 else { continue }
      for volume in volumes {
        let sources = plan.sectorSources(of: volume).map(\.description)
        lines.append("physical-volume \(group) " + sources.joined(separator: " "))
      }
    }
    return lines + (node.target.isNixOS ? namesOfDevices(in: plan) : [])
  }

  /// Returns the facts about the names by which disko and NixOS find devices. Debian uses only UUIDs of its own.
  ///
  /// They let a machine refuse before it starts an installer. The flake's guard takes the names from disko itself.
  private static func namesOfDevices(in plan: DiskPlan) -> [String] {
    let partitions = plan.disks.filter { $0.keep == nil }.flatMap(\.partitions).filter { $0.content != nil }
    return partitions.map { "partition-label \($0.label)" } + plan.arrays.map { "array \($0.name)" }
      + plan.pools.map { "pool \($0.name.value)" }
  }

  /// The fact that makes a boot image refuse an additional disk with data that has no signature.
  public static let refusalOfUnrecognisedDisks: String = "unrecognised refuse"

  /// Whether data without any signature saves a further disk that has no `keep`.
  public static func refusesUnrecognisedDisks(of node: Node) -> Bool {
    node.ownDisks != nil || node.machineDisks.count > 1
  }
}

extension DiskRequest.Disk {
  /// The serial number that a machine must show: the profile's, or the one in the name of a virtio disk's link.
  /// Blanks are left out, as they are where it is read.
  public var expectedSerial: String? {
    let (path, links): (String, String) = (device.value.description, "/dev/disk/by-id/virtio-")
    let named: String? = path.hasPrefix(links) ? String(path.dropFirst(links.utf8.count)) : nil
    return (serial?.value ?? named).map { $0.filter { !$0.isWhitespace } }.flatMap { $0.isEmpty ? nil : $0 }
  }
}

extension DiskPlan.Disk {
  /// What a disk with `keep` must hold unless it is blank: the number of each partition, or 0, and the type that blkid(8)
  /// reports there, or `-` for anything.
  public var keptContents: [String] {
    guard keep != nil else { return [] }
    return parts.map { number, content in
      switch content {
      case .fileSystem(let system)?: "\(number) \(system.format.value)"
      case .encrypted?: "\(number) crypto_LUKS"
      default: "\(number) -"
      }
    }
  }
}
