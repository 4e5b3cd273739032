internal import Diagnostics
internal import FleetModel

extension DiskPlanner {
  /// Formats the planner knows: mkfs and a kernel module are in every installer.
  static let formats = ["btrfs", "ext4", "f2fs", "xfs"]
  private static let reserved = ["/boot", "/dev", "/proc", "/run", "/sys"]

  /// Names, sizes, formats and mount points of what the profile lists.
  static func checkVolumes(_ request: DiskRequest, _ report: inout Report) {
    let all = request.mountedVolumes
    if !request.hasRoot {
      report.add(
        Diagnostic(
          .noRootVolume, "no volume is mounted at /", at: request.layout.span,
          help: "add a volume with `mount: /`"))
    }
    checkRests(request, &report)
    for volumes in [request.volumes] + request.others.map(\.volumes) { checkUnique(volumes, &report) }
    checkMountPoints(all, of: request, &report)
    let isGroup = request.hasVolumeGroup
    for volume in request.volumes {
      checkKind(of: volume, in: request, &report)
      checkSize(
        volume.size, of: volume.name.value.description,
        unit: isGroup ? Geometry.extent : Geometry.alignment * Geometry.sector, &report)
    }
    for volume in request.others.flatMap(\.volumes) {
      checkSizeWord(volume, isShared: false, layout: request.layout, takesBytes: true, &report)
      checkSize(
        volume.size, of: volume.name.value.description, unit: Geometry.alignment * Geometry.sector, &report)
      checkFormat(volume, of: formats, in: request, &report)
    }
    for volume in all { checkContents(of: volume, &report) }
    if isGroup { checkVolumeNames(request, &report) }
    checkPartitionNames(request, &report)
  }

  /// The boot partition: kernel and initrd of a new generation are written before the oldest are deleted.
  static func checkBoot(_ request: DiskRequest, _ report: inout Report) {
    guard request.layout.value != .custom, request.firmware.value != .none else { return }
    checkSize(
      request.boot.map(DiskRequest.Volume.Size.bytes), of: "the boot partition",
      unit: Geometry.alignment * Geometry.sector, &report)
    checkBootSize(request.boot, of: request, &report)
  }

  /// What the boot loader writes beside the kernels that it keeps.
  static func checkBootSize(_ size: Sourced<ByteCount>, of request: DiskRequest, _ report: inout Report) {
    let peak = (UInt64(request.generations.value) + 1) * request.generationSize.value.bytes
    // Two tables of four bytes for each cluster of 4 KiB, and the loader itself.
    let least = peak + peak / 256 + 4 << 20
    guard size.value.bytes < least else { return }
    let rounded = ByteCount(bytes: (least + 0xF_FFFF) & ~0xF_FFFF)
    report.add(
      Diagnostic(
        .bootTooSmall,
        """
        a boot partition of \(size.value) is too small for \
        \(request.generations.value) generations plus an update
        """,
        at: size.span ?? request.generations.span ?? request.generationSize.span
          ?? request.layout.span,
        related: related("generations", request.generations.span)
          + related("size of each kernel and initrd", request.generationSize.span),
        help: "make it at least \(rounded), for \(request.generationSize.value) per generation"))
  }

  /// One volume of a table or group can take the rest.
  private static func checkRests(_ request: DiskRequest, _ report: inout Report) {
    for volumes in (request.isShared ? [] : [request.volumes]) + request.others.map(\.volumes) {
      var rest: Sourced<DiskRequest.Volume.Size>?
      for volume in volumes where volume.size.value == .rest {
        if let first = rest {
          report.add(
            Diagnostic(
              .twoRests, "only one volume can take the rest of the disk", at: volume.size.span,
              related: related("the other one is here", first.span), help: "give one of them a fixed size"))
        }
        rest = volume.size
      }
    }
  }

  private static func checkUnique(_ volumes: [DiskRequest.Volume], _ report: inout Report) {
    var names: [String: Sourced<Name>] = [:]
    for volume in volumes {
      if let first = names.updateValue(volume.name, forKey: volume.name.value.description) {
        report.add(
          Diagnostic(
            .duplicateVolume, "the name \(volume.name.value) is already used by another volume",
            at: volume.name.span,
            related: related("first used here", first.span)))
      }
    }
  }

  static func checkMountPoints(
    _ volumes: [DiskRequest.Volume], of request: DiskRequest, _ report: inout Report
  ) {
    var mounts: [String: Sourced<String>] = [:]
    let all = volumes.map { ($0.mountPoint, $0.name) } + request.inMemory.map { ($0.mountPoint, nil) }
    for (mountPoint, name) in all {
      if let first = mounts.updateValue(mountPoint, forKey: mountPoint.value) {
        report.add(
          Diagnostic(
            .duplicateMountPoint, "\(mountPoint.value) is already the mount point of another volume",
            at: mountPoint.span ?? name?.span, related: related("first used here", first.span)))
      }
      checkMountPoint(mountPoint, isCustom: request.layout.value == .custom, &report)
    }
  }

  /// Whether a volume is written as the layout's volumes are.
  private static func checkKind(
    of volume: DiskRequest.Volume, in request: DiskRequest, _ report: inout Report
  ) {
    checkSizeWord(
      volume, isShared: request.isShared, layout: request.layout, takesBytes: request.layout.value != .btrfs,
      &report)
    if request.isShared {
      checkFormat(volume, of: [request.hasPool ? "zfs" : "btrfs"], in: request, &report)
    } else {
      checkFormat(volume, of: formats, in: request, &report)
    }
  }

  private static func checkSizeWord(
    _ volume: DiskRequest.Volume, isShared: Bool, layout: Sourced<DiskRequest.Layout>, takesBytes: Bool,
    _ report: inout Report
  ) {
    let message: String
    let help: String
    switch volume.size.value {
    case .shared where !isShared:
      message = "\(volume.name.value) is not in a shared pool"
      help = "set a fixed size, or use rest"
    case .rest where isShared:
      message = "the volumes share one pool, so none can take the rest"
      help = "use shared"
    case .bytes where !takesBytes:
      message = "a btrfs subvolume cannot have a fixed size"
      help = "use shared, or choose a layout with fixed sizes"
    default: return
    }
    report.add(
      Diagnostic(
        .wrongSizeWord, message, at: volume.size.span, related: related("the layout", layout.span), help: help
      ))
  }

  private static func checkFormat(
    _ volume: DiskRequest.Volume, of known: [String], in request: DiskRequest, _ report: inout Report
  ) {
    guard !known.contains(volume.format.value) else { return }
    report.add(
      Diagnostic(
        .unknownFormat,
        known.count == 1
          ? "\(volume.name.value) is part of \(known[0]), so it cannot be \(volume.format.value)"
          : "unsupported file system \(volume.format.value)",
        at: volume.format.span,
        help: known.count == 1
          ? nil
          : "use one of \(known.joined(separator: ", "))"
            + (volume.format.value == "zfs" && request.isForNixOS
              ? "; `layout: custom` has ZFS beside them" : "")))
  }

  /// What the format needs and takes.
  static func checkContents(of volume: DiskRequest.Volume, _ report: inout Report) {
    let least: [String: UInt64] = ["btrfs": 109 << 20, "xfs": 300 << 20]
    if case .bytes(let count) = volume.size.value, count.bytes > 0, let least = least[volume.format.value],
      count.bytes < least
    {
      report.add(
        Diagnostic(
          .fileSystemTooSmall,
          "\(volume.format.value) does not fit in \(count)", at: volume.size.span,
          help: "make it at least \(ByteCount(bytes: least)), or use ext4"))
    }
    for option in volume.options where !MountOptions.isKnown(option.value, to: volume.format.value) {
      report.add(
        Diagnostic(
          .unknownMountOption, "\(volume.format.value) has no mount option \(option.value)", at: option.span,
          help: "use an option from mount(8): the kernel refuses to mount with an unknown one"))
    }
  }

  static func checkSize(
    _ size: Sourced<DiskRequest.Volume.Size>, of owner: String, unit: UInt64, _ report: inout Report
  ) {
    guard case .bytes(let count) = size.value else { return }
    guard count.bytes == 0 || count.bytes % unit != 0 else { return }
    let message =
      count.bytes == 0
      ? "\(owner) has size 0"
      : "the size of \(owner) is \(count), not a multiple of \(ByteCount(bytes: unit))"
    report.add(
      Diagnostic(
        .unusableSize, message, at: size.span, help: "round it to a multiple of \(ByteCount(bytes: unit))"))
  }

  /// - Parameter isCustom: whether the profile lists the boot partitions as well.
  private static func checkMountPoint(
    _ mountPoint: Sourced<String>, isCustom: Bool, _ report: inout Report
  ) {
    let text = mountPoint.value
    guard text != "/" else { return }
    // disko quotes it in a script, where these would end the quotes or begin a command.
    let isQuotable = !text.contains { "\"$`".contains($0) } && !text.hasSuffix("\\")
    if TargetPath(isCustom ? text.replacing(" ", with: "_") : text) == nil || !isQuotable {
      report.add(
        Diagnostic(
          .badMountPoint, "\(text) is not a valid mount point", at: mountPoint.span,
          help: "use an absolute path without `.`, `..`, spaces or a trailing slash"))
    } else if let owner = reserved.first(where: { text == $0 || text.hasPrefix($0 + "/") }),
      !isCustom || owner != "/boot"
    {
      report.add(
        Diagnostic(
          .badMountPoint, "a volume cannot be mounted at \(text): \(owner) belongs to the system",
          at: mountPoint.span, help: "choose another mount point"))
    } else if text.hasPrefix("/boot-"), !isCustom {
      report.add(
        Diagnostic(
          .badMountPoint,
          "a volume cannot be mounted at \(text): additional disks have their boot partitions there",
          at: mountPoint.span, help: "choose another mount point"))
    }
  }

  private static func checkVolumeNames(_ request: DiskRequest, _ report: inout Report) {
    for name in [request.volumeGroup] + request.volumes.map(\.name)
    where name.value.description.utf8.contains(45) {
      report.add(
        Diagnostic(
          .hyphenInVolumeName, "\(name.value) contains a hyphen, which LVM and disko treat differently",
          at: name.span, help: "use only letters and digits"))
    }
    for volume in request.volumes {
      let name = volume.name.value.description
      if name == "swap", let swap = request.swap {
        report.add(
          Diagnostic(
            .duplicateVolume, "swap is reserved for the swap space", at: volume.name.span,
            related: related("swap is declared here", swap.size.span), help: "rename the volume"))
      } else if ["snapshot", "pvmove"].contains(where: name.hasPrefix) {
        report.add(
          Diagnostic(
            .reservedName, "LVM reserves names that start with snapshot or pvmove",
            at: volume.name.span,
            help: "rename the volume"))
      }
    }
  }

  /// GPT has 36 UTF-16 units for a label (UEFI 2.10, 5.3.3), and disko's prefix takes some of them.
  private static func checkPartitionNames(_ request: DiskRequest, _ report: inout Report) {
    let own = request.hasVolumeGroup || request.isShared ? [] : request.volumes
    let taken =
      (request.firmware.value == .bios ? ["bios", "boot"] : []) + (request.swap == nil ? [] : ["swap"])
    check(own, on: .main, taken: taken)
    for disk in request.others {
      check(disk.volumes, on: disk.name.value, taken: [])
      // The longest name that a layout gives a partition of a further disk.
      if disk.volumes.isEmpty, disk.name.value.description.utf8.count > 36 - "disk--btrfs".utf8.count {
        report.add(
          Diagnostic(
            .longPartitionName,
            "\(disk.name.value) is too long: its partition labels would exceed 36 characters",
            at: disk.name.span,
            help: "use at most 25 characters"))
      }
    }
    func check(_ volumes: [DiskRequest.Volume], on disk: Name, taken: [String]) {
      let longest = 36 - "disk-\(disk)-".utf8.count
      for volume in volumes {
        let name = volume.name.value.description
        if name.utf8.count > longest {
          report.add(
            Diagnostic(
              .longPartitionName, "\(name) is too long: its partition label would exceed 36 characters",
              at: volume.name.span,
              help: longest < 1 ? "choose a shorter name for the disk" : "use at most \(longest) characters"))
        } else if taken.contains(name) {
          report.add(
            Diagnostic(
              .duplicateVolume,
              "\(name) is already the name of a \(name == "swap" ? "swap" : "boot") partition",
              at: volume.name.span, help: "rename the volume"))
        }
      }
    }
  }
}
