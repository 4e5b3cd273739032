internal import Diagnostics
internal import DiskGuard
internal import DiskPlanning
internal import Encodings
internal import FleetModel

/// A disk plan as calls of the functions in `Resources/disks.sh`, each after those that make its devices.
struct LayoutScript: Sendable {
  /// A command of the script.
  private struct Line {
    let words: [String]
    /// Further words, which the shell expands.
    var signature: [String] = []
    /// The disk with `keep` that must be blank for it.
    var blank: Name?

    var text: String {
      ((blank.map { ["if_blank", "\($0)"] } ?? []) + words.map(shellWord) + signature).joined(separator: " ")
        + "\n"
    }
  }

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

  private let plan: DiskPlan
  /// `FLEET/NODE`.
  private let owner: String
  private var lines: [Line] = []
  /// File systems come last: a btrfs needs all of its devices.
  private var formatting: [Line] = []
  private var members: [Container: [String]] = [:]
  /// The disk with `keep` whose lines are being written.
  private var keeping: Name?
  /// Tools that not every node has.
  private(set) var packages: [String] = []

  /// Arguments of mkfs.
  static let formats = [
    "ext2": ["-q", "-F"], "ext3": ["-q", "-F"], "ext4": ["-q", "-F"], "xfs": ["-q", "-f"],
    "btrfs": ["-q", "-f"],
    "f2fs": ["-q", "-f"], "vfat": [],
  ]

  /// With it, a later attempt of the same order knows what this one has written.
  private static let order: DiskSignature.Order = { "${nonce:0:\($0)}" }

  var groups: [String] { plan.volumeGroups.map(\.name.value.description) }

  var text: String { lines.map(\.text).joined() }

  init(_ plan: DiskPlan, of owner: String) {
    (self.plan, self.owner) = (plan, owner)
    lines = plan.disks.map { Line(words: ["erase", $0.device.value.description], blank: $0.keptName) }
    for (index, disk) in plan.disks.enumerated() {
      keeping = disk.keptName
      let device = disk.device.value.description
      if index > 0 {
        lines.append(line(disk.partitions.isEmpty ? ["unmark", device] : ["own", device, disk.role]))
      }
      if disk.partitions.contains(where: { $0.type == .biosBoot }) {
        formatting.append(line(["boots_bios", device]))
      }
      partition(device, disk.partitions, at: disk.source)
      let signature = DiskSignature(of: disk.name.value, on: owner, order: Self.order)
      fill(device, with: disk.content, signature: disk.content.map(signature.arguments) ?? [])
    }
    lines += formatting
    addMounts()
  }

  private func line(_ words: [String], signature: [String] = []) -> Line {
    Line(words: words, signature: signature, blank: keeping)
  }

  private mutating func partition(
    _ device: String, _ partitions: [DiskPlan.Partition], at source: (DiskPlan.Partition) -> String
  ) {
    guard !partitions.isEmpty else { return }
    lines.append(line(["table", device] + partitions.tableArguments))
    lines += partitions.map { line(["partition", device, "\($0.number)", source($0)]) }
    formatting += partitions.filter { $0.type == .efiSystem }.map {
      line(["boots_uefi", device, "\($0.number)"])
    }
    for part in partitions { fill(source(part), with: part.content) }
  }

  private mutating func fill(_ device: String, with content: DiskContent?, signature: [String] = []) {
    guard let content else { return }
    switch content {
    case .fileSystem(let system): format(device, system, signature: signature)
    case .swap(let swap):
      formatting.append(
        line(
          [swap.isEncrypted.value ? "random_swap" : "swap", device, swap.mountOptions], signature: signature))
      if swap.hibernates.value { formatting.append(line(["resumes", device])) }
    case .encrypted(let luks):
      lines.append(
        line(
          ["encrypt"] + luks.words(on: device, in: plan) + luks.arguments.map(\.value), signature: signature))
      lines += luks.additional.map {
        line(["add_key", device, luks.passphrasePath, DiskPlan.passphrasePath(of: $0.secret.value)])
      }
      fill("/dev/mapper/\(luks.name.value)", with: luks.content)
    case .arrayMember, .physicalVolume:
      guard let container = Container(content) else { return }
      if !signature.isEmpty { lines.append(line(["physical_volume", device], signature: signature)) }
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
    lines.append(
      line(
        ["array", device] + array.creationArguments(memberCount: devices.count) + devices,
        signature: DiskSignature.arguments(for: array, in: plan, on: owner, order: Self.order)))
    partition(device, array.partitions, at: \.link)
    fill(device, with: array.content)
  }

  private mutating func create(_ group: DiskPlan.VolumeGroup, on devices: [String]) {
    let name = group.name.value.description
    lines.append(line(["group", name] + devices))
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
      lines.append(line(words))
      fill("/dev/\(name)/\(volume.name.value)", with: volume.content)
    }
  }

  private mutating func format(_ device: String, _ system: DiskPlan.FileSystem, signature: [String]) {
    let format = system.format.value
    if format == "f2fs" { packages.append("f2fs-tools") }
    let devices = (system.btrfs?.devices ?? []).map { plan.source(of: $0.value) } + [device]
    formatting.append(line(system.creationCommand + devices, signature: signature))
    formatting += (system.btrfs?.subvolumes ?? []).map(\.name.value).sorted().map {
      line(["subvolume", device, $0])
    }
    for file in system.swapFiles {
      formatting += [
        line(["swap_file", device, file.path, "\(file.bytes)"]), Line(words: ["swaps_to", file.place]),
      ]
    }
  }

  private mutating func addMounts() {
    var kept: [String: Name] = [:]
    for disk in plan.disks where disk.keep != nil {
      for mount in plan.only(disk).mounts { kept[mount.mountPoint] = disk.name.value }
    }
    for mount in plan.debianMounts {
      let planned: DiskPlan.Mount = mount.planned
      let words: [String] = [
        planned.source, mount.place, planned.format, planned.options.joined(separator: ","),
        "\(planned.pass)",
      ]
      let disk: Name? = kept[planned.mountPoint]
      lines.append(Line(words: ["attach"] + words, blank: disk))
      // Even a mount writes to a file system.
      if let disk { lines.append(Line(words: ["if_kept", "\(disk)", "enter"] + words)) }
      if mount.isESP { lines.append(Line(words: ["esp", mount.place])) }
    }
  }
}

extension DiskPlan.Disk {
  /// Its name, if it has `keep`.
  var keptName: Name? { keep == nil ? nil : name.value }
}

extension DiskContent.LUKS {
  var passphrasePath: String { passphrase.map { DiskPlan.passphrasePath(of: $0.secret.value) } ?? "" }

  /// The first arguments of `encrypt` and `unlock`.
  func words(on device: String, in plan: DiskPlan) -> [String] {
    var options: [String] = ["luks", "initramfs"] + (discards.value ? ["discard"] : [])
    // The initrd skips a device that it does not find, and leaves it to systemd.
    if DataDisks(plan).encrypted.contains(name.value) { options += DataDisks.unlockOptions }
    return [device, name.value, passphrasePath, options.joined(separator: ",")]
  }
}

extension DiskPlan.RAIDArray {
  /// Returns the arguments of `mdadm --create`, without the devices.
  func creationArguments(memberCount: Int) -> [String] {
    ["--level=\(level)", "--raid-devices=\(memberCount)", "--metadata=\(metadata ?? "default")"]
      + arguments.map(\.value)
  }
}

extension DiskPlan.FileSystem {
  /// The mkfs command, without the devices.
  var creationCommand: [String] {
    let redundancy = (btrfs?.redundancy?.value).map { ["-d", $0.rawValue] } ?? []
    return ["mkfs.\(format.value)"] + (LayoutScript.formats[format.value] ?? []) + arguments.map(\.value)
      + redundancy
  }

  /// Each with its path in the file system, and in the running system.
  var swapFiles: [(path: String, place: String, bytes: UInt64)] {
    guard let btrfs else { return [] }
    let places =
      [("", mountPoint, btrfs.swapFiles)]
      + btrfs.subvolumes.map { ($0.name.value, $0.mountPoint, $0.swapFiles) }
    return places.flatMap { subvolume, place, files in
      files.map {
        ("\(subvolume)/\($0.path.value)", "\(place?.value ?? "")/\($0.path.value)", $0.size.value.bytes)
      }
    }
  }
}
