internal import DiskPlanning
internal import Encodings
internal import FleetModel

/// A disk plan as calls of the functions in `Resources/disks.sh`, each after those that make its devices.
struct LayoutScript: Sendable {
  private let plan: DiskPlan
  private var lines: [[String]] = []
  /// File systems come last: a btrfs needs all of its devices.
  private var formatting: [[String]] = []
  private var members: [Container: [String]] = [:]
  /// Tools that not every node has.
  private(set) var packages: [String] = []

  /// Arguments of mkfs.
  static let formats = [
    "ext2": ["-q", "-F"], "ext3": ["-q", "-F"], "ext4": ["-q", "-F"], "xfs": ["-q", "-f"],
    "btrfs": ["-q", "-f"],
    "f2fs": ["-q", "-f"], "vfat": [],
  ]

  private enum Container: Hashable {
    case array(String)
    case group(String)

    init?(_ content: DiskContent) {
      switch content.innermost {
      case .arrayMember(let name): self = .array(name.value)
      case .physicalVolume(let name): self = .group(name.value)
      default: return nil
      }
    }
  }

  var groups: [String] { plan.volumeGroups.map(\.name.value.description) }

  var text: String { lines.map { $0.map(shellWord).joined(separator: " ") + "\n" }.joined() }

  init(_ plan: DiskPlan) {
    self.plan = plan
    lines = plan.disks.map { ["erase", $0.device.value.description] }
    for (index, disk) in plan.disks.enumerated() {
      let device = disk.device.value.description
      if index > 0, !disk.partitions.isEmpty { lines.append(["own", device]) }
      if disk.partitions.contains(where: { $0.type == .biosBoot }) {
        formatting.append(["boots_bios", device])
      }
      partition(device, disk.partitions)
      fill(device, with: disk.content)
    }
    lines += formatting
    addMounts()
  }

  private mutating func partition(_ device: String, _ partitions: [DiskPlan.Partition]) {
    guard !partitions.isEmpty else { return }
    let words = ["table", device] + partitions.tableArguments
    lines += [words] + partitions.map { ["partition", device, "\($0.number)", $0.link] }
    formatting += partitions.filter { $0.type == .efiSystem }.map { ["boots_uefi", device, "\($0.number)"] }
    for part in partitions { fill(part.link, with: part.content) }
  }

  private mutating func fill(_ device: String, with content: DiskContent?) {
    guard let content else { return }
    switch content {
    case .fileSystem(let system): format(device, system)
    case .swap(let swap):
      formatting.append([swap.isEncrypted.value ? "random_swap" : "swap", device, swap.mountOptions])
      if swap.hibernates.value { formatting.append(["resumes", device]) }
    case .encrypted(let luks):
      let key = luks.passphrase.map { DiskPlan.passphrasePath(of: $0.secret.value) } ?? ""
      let options = luks.discards.value ? "luks,initramfs,discard" : "luks,initramfs"
      lines.append(["encrypt", device, luks.name.value, key, options] + luks.arguments.map(\.value))
      lines += luks.additional.map { ["add_key", device, key, DiskPlan.passphrasePath(of: $0.secret.value)] }
      fill("/dev/mapper/\(luks.name.value)", with: luks.content)
    case .arrayMember, .physicalVolume:
      guard let container = Container(content) else { return }
      let devices = members[container, default: []] + [device]
      members[container] = devices
      guard devices.count == plan.contents.count(where: { Container($0) == container }) else { return }
      for array in plan.arrays where container == .array(array.name) { create(array, on: devices) }
      for group in plan.volumeGroups where container == .group("\(group.name.value)") {
        create(group, on: devices)
      }
    case .poolMember, .several: break
    }
  }

  private mutating func create(_ array: DiskPlan.RAIDArray, on devices: [String]) {
    let device = "/dev/md/\(array.name)"
    let shape = [
      "--level=\(array.level)", "--raid-devices=\(devices.count)",
      "--metadata=\(array.metadata ?? "default")",
    ]
    lines.append(["array", device] + shape + array.arguments.map(\.value) + devices)
    partition(device, array.partitions)
    fill(device, with: array.content)
  }

  private mutating func create(_ group: DiskPlan.VolumeGroup, on devices: [String]) {
    let name = group.name.value.description
    lines.append(["group", name] + devices)
    for volume in group.volumes.filter({ $0.thinPool == nil }) + group.volumes.filter({ $0.thinPool != nil })
    {
      var words = ["volume", name, "\(volume.name.value)"]
      if let pool = volume.thinPool {
        words += ["--thinpool=\(pool.value)", "--virtualsize=\(volume.bytes)b"]
      } else if case .bytes(let count) = volume.size.value {
        words.append("--size=\(count.bytes >> 10)k")
      } else {
        words.append("--extents=" + (volume.size.value == .rest ? "100%FREE" : "\(volume.extents)"))
      }
      if let kind = volume.kind?.value { words.append("--type=\(kind.rawValue)") }
      if volume.kind?.value == .thinPool { packages.append("thin-provisioning-tools") }
      lines.append(words)
      fill("/dev/\(name)/\(volume.name.value)", with: volume.content)
    }
  }

  private mutating func format(_ device: String, _ system: DiskPlan.FileSystem) {
    let format = system.format.value
    if format == "f2fs" { packages.append("f2fs-tools") }
    var words = ["mkfs.\(format)"] + (Self.formats[format] ?? []) + system.arguments.map(\.value)
    if let level = system.btrfs?.redundancy?.value { words += ["-d", level.rawValue] }
    formatting.append(words + (system.btrfs?.devices.map(\.value) ?? []) + [device])
    guard let btrfs = system.btrfs else { return }
    formatting += btrfs.subvolumes.map(\.name.value).sorted().map { ["subvolume", device, $0] }
    let places =
      [("", system.mountPoint, btrfs.swapFiles)]
      + btrfs.subvolumes.map { ($0.name.value, $0.mountPoint, $0.swapFiles) }
    for (subvolume, place, files) in places {
      formatting += files.map { file in
        [
          "swap_file", device, "\(subvolume)/\(file.path.value)", "\(file.size.value.bytes)",
          "\(place?.value ?? "")/\(file.path.value)",
        ]
      }
    }
  }

  private mutating func addMounts() {
    for mount in plan.debianMounts {
      let planned: DiskPlan.Mount = mount.planned
      lines.append([
        "attach", planned.source, mount.place, planned.format, planned.options.joined(separator: ","),
        "\(planned.pass)",
      ])
      if mount.isESP { lines.append(["esp", mount.place]) }
    }
  }
}
