internal import Diagnostics
internal import FleetModel

extension DiskPlanner {
  /// Whether the parts of `layout: custom` fit together: what disko takes without a word and the installer fails on.
  static func checkComposition(_ request: DiskRequest, _ report: inout Report) {
    checkReadyMadeKeys(request, &report)
    // Without anything to boot from, the system may well be elsewhere.
    let isUnclear = request.contents.contains { if case .several = $0.innermost { true } else { false } }
    if !request.hasRoot, !isUnclear, request.firmware.value != .none {
      report.add(
        Diagnostic(
          .noRootVolume, "nothing is mounted at /", at: request.layout.span,
          help: "add `mount: /` to the file system of the root directory"))
    }
    for disk in [request.first] + request.others where disk.partitions.isEmpty && disk.content == nil {
      report.add(
        Diagnostic(
          .wrongDiskCount, "\(disk.name.value) has no partitions, so it stays empty",
          at: disk.name.span ?? request.layout.span, help: "add `partitions`, or remove the disk"))
    }
    checkPartitions(request, &report)
    checkMembers(request, &report)
    for content in request.contents { check(content, in: request, &report) }
    for group in request.composition.groups { check(group, &report) }
    for pool in request.composition.pools { check(pool, of: request, &report) }
    checkMountPoints(request.mountedVolumes, of: request, &report)
    for volume in request.mountedVolumes { checkContents(of: volume, &report) }
    checkMappedNames(request, &report)
  }

  private static func checkReadyMadeKeys(_ request: DiskRequest, _ report: inout Report) {
    let keys: [(String, Span?, String)] = [
      (
        "volumes", request.volumes.first?.name.span,
        "list file systems below `partitions`, `groups` or `pools`"
      ),
      ("raid", request.redundancy?.span, "set `level` of an array, or `raid` of a pool"),
      ("group", request.volumeGroup.span, "list the group below `groups`"),
      ("encryption", request.encryption?.secret.span, "add `luks` to a partition"),
      ("swap", request.swap?.size.span, "add a partition with `swap: true`"),
      ("boot", request.boot.span, "set the size of the partition with type esp"),
    ]
    for (key, span, help) in keys {
      guard let span else { continue }
      report.add(
        Diagnostic(
          .unusedSetting, "\(key) has no effect with layout custom", at: span,
          related: related("the layout", request.layout.span), help: help))
    }
    for disk in request.others {
      guard let volume = disk.volumes.first else { continue }
      report.add(
        Diagnostic(
          .unusedSetting, "volumes has no effect with layout custom", at: volume.name.span,
          related: related("the layout", request.layout.span), help: "use `partitions`"))
    }
  }

  /// Sizes, and which partition takes the rest.
  private static func checkPartitions(_ request: DiskRequest, _ report: inout Report) {
    let tables =
      ([request.first] + request.others).map(\.partitions) + request.composition.arrays.map(\.partitions)
    for partitions in tables {
      checkRest(partitions.map(\.size), &report)
      for partition in partitions {
        checkSize(
          partition.size, of: partition.name.value, unit: Geometry.alignment * Geometry.sector, &report)
      }
    }
    for disk in [request.first] + request.others {
      checkOneContent(of: disk, beside: "partitions", at: disk.partitions.first?.name.origin, &report)
    }
  }

  /// The further disks of a ready-made layout that hold something without a partition table.
  static func checkWholeDisks(_ request: DiskRequest, _ report: inout Report) {
    for disk in request.separateDisks {
      guard let content = disk.content else { continue }
      checkOneContent(of: disk, beside: "volumes", at: disk.volumes.first?.name.origin, &report)
      check(content, in: request, &report)
      guard let container = content.container else { continue }
      report.add(
        Diagnostic(
          .unknownContainer,
          "layout \(request.layout.value.rawValue) has no \(container.kind) \(container.name.value) that \(disk.name.value) could join",
          at: container.name.span, related: related("the layout", request.layout.span),
          help: "remove it, which makes the disk a part of the layout; or set `layout: custom`"))
    }
  }

  private static func checkOneContent(
    of disk: DiskRequest.Disk, beside key: String, at place: Origin?, _ report: inout Report
  ) {
    guard let content = disk.content, let place else { return }
    report.add(
      Diagnostic(
        .severalContents, "\(disk.name.value) has both \(key) and a content of its own",
        at: place.span, related: related("the content", origin(of: content)),
        help: "move the content to a \(key.dropLast())"))
  }

  private static func checkRest(_ sizes: [Sourced<DiskRequest.Volume.Size>], _ report: inout Report) {
    let rests = sizes.filter { $0.value == .rest }
    guard rests.count > 1 else { return }
    for rest in rests.dropFirst() {
      report.add(
        Diagnostic(
          .twoRests, "only one of them can take the rest", at: rest.span,
          related: related("the other one is here", rests[0].span), help: "give one of them a fixed size"))
    }
  }

  // MARK: Members

  /// Names of containers and how many members each has.
  private static func checkMembers(_ request: DiskRequest, _ report: inout Report) {
    var found: [String: Int] = [:]
    func visit(_ content: DiskContent?) {
      let (kind, name, known): (String, Sourced<String>, [String])
      switch content?.innermost {
      case .arrayMember(let array)?:
        (kind, name, known) = ("array", array, request.composition.arrays.map(\.name.value.description))
      case .physicalVolume(let group)?:
        (kind, name, known) = ("group", group, request.composition.groups.map(\.name.value.description))
      case .poolMember(let pool)?:
        (kind, name, known) = ("pool", pool, request.composition.pools.map(\.name.value.description))
      default: return
      }
      found["\(kind) \(name.value)", default: 0] += 1
      guard !known.contains(name.value) else { return }
      report.add(
        Diagnostic(
          .unknownContainer, "no \(kind) named \(name.value)", at: name.span,
          help: known.isEmpty
            ? "add it below `\(kind)s`"
            : "use one of \(known.joined(separator: ", ")), or add it below `\(kind)s`"))
    }
    request.contents.forEach(visit)
    for array in request.composition.arrays {
      let count = found["array \(array.name.value)"] ?? 0
      // md(4) makes one of two disks as well: a mirror that can grow.
      let least = array.level.value == .raid5 ? 2 : array.level.value.leastDisks()
      guard count < least else { continue }
      report.add(
        Diagnostic(
          .wrongDiskCount,
          "array \(array.name.value) has \(count) member\(count == 1 ? "" : "s"), and \(array.level.value.rawValue) needs \(least)",
          at: array.name.span, help: "add `array: \(array.name.value)` to partitions of other disks"))
    }
    let empty =
      request.composition.groups.map { ("group", $0.name) }
      + request.composition.pools.map { ("pool", $0.name) }
    for (kind, name) in empty where found["\(kind) \(name.value)"] == nil {
      report.add(
        Diagnostic(
          .unknownContainer, "no partition belongs to \(kind) \(name.value)", at: name.span,
          help: "add `\(kind): \(name.value)` to a partition"))
    }
  }

  // MARK: Contents

  private static func check(_ content: DiskContent, in request: DiskRequest, _ report: inout Report) {
    switch content {
    case .several(let keys):
      report.add(
        Diagnostic(
          .severalContents, "\(keys[1].value) and \(keys[0].value) cannot be combined in one place",
          at: keys[1].span, related: related("\(keys[0].value) is here", keys[0].span),
          help: "use a partition for each"))
    case .encrypted(let luks):
      if luks.passphrase == nil, luks.keyFile == nil {
        report.add(
          Diagnostic(
            .unusablePassphrase, "nothing unlocks \(luks.name.value)", at: luks.name.span,
            help: "add `secret`, with a secret declared in fleet.yaml"
              + (request.isForNixOS ? ", or `key-file`" : "")))
      } else if luks.passphrase != nil, let file = luks.keyFile {
        report.add(
          Diagnostic(
            .severalContents, "secret and key-file cannot be combined", at: file.span,
            related: related("the secret", luks.passphrase?.secret.span),
            help: request.isForNixOS
              ? "use `more-secrets` for a passphrase beside the key file" : "remove `key-file`"))
      } else if let file = luks.keyFile, !file.value.hasPrefix("/dev/") {
        report.add(
          Diagnostic(
            .unreadableKey, "\(file.value) does not exist in the initrd", at: file.span,
            help: "use `secret`" + (request.isForNixOS ? ", or a device such as a USB stick's partition" : "")
          ))
      }
      if let inner = luks.content { check(inner, in: request, &report) }
    case .fileSystem(let system): check(system, &report)
    case .swap, .physicalVolume, .arrayMember, .poolMember: break
    }
  }

  private static func check(_ system: DiskContent.FileSystem, _ report: inout Report) {
    guard let btrfs = system.btrfs else { return }
    if system.format.value != "btrfs", let subvolume = btrfs.subvolumes.first {
      report.add(
        Diagnostic(
          .unknownFormat, "\(system.format.value) has no subvolumes", at: subvolume.name.span,
          help: "set `format: btrfs`"))
    }
    let places =
      [(system.mountPoint, btrfs.swapFiles)] + btrfs.subvolumes.map { ($0.mountPoint, $0.swapFiles) }
    for (place, files) in places where place == nil {
      guard let file = files.first else { continue }
      report.add(
        Diagnostic(
          .unmountedSwapFile, "swap file \(file.path.value) is not on a mounted file system",
          at: file.path.span,
          help: "add `mount` beside `swap-files`"))
    }
  }

  /// Names in /dev/mapper are of one machine.
  private static func checkMappedNames(_ request: DiskRequest, _ report: inout Report) {
    var names: [String: Sourced<String>] = [:]
    for case .encrypted(let luks) in request.contents {
      guard let first = names.updateValue(luks.name, forKey: luks.name.value) else { continue }
      report.add(
        Diagnostic(
          .duplicateVolume, "another encrypted device is already called \(luks.name.value)",
          at: luks.name.span,
          related: related("first used here", first.span), help: "set a different `name`"))
    }
  }

  static func origin(of content: DiskContent) -> Span? {
    switch content {
    case .fileSystem(let system): system.format.span
    case .swap(let swap): swap.size.span
    case .encrypted(let luks): luks.name.span
    case .physicalVolume(let name), .arrayMember(let name), .poolMember(let name): name.span
    case .several(let keys): keys.first?.span
    }
  }

  // MARK: Containers

  private static func check(_ group: DiskComposition.VolumeGroup, _ report: inout Report) {
    checkGroupName(group.name, isPool: false, &report)
    checkRest(group.volumes.map(\.size), &report)
    for name in [group.name] + group.volumes.map(\.name) where name.value.description.utf8.contains(45) {
      report.add(
        Diagnostic(
          .hyphenInVolumeName, "\(name.value) contains a hyphen, which LVM and disko treat differently",
          at: name.span, help: "use only letters and digits"))
    }
    let pools = group.volumes.filter { $0.kind?.value == .thinPool }.map(\.name.value)
    for volume in group.volumes {
      checkSize(volume.size, of: volume.name.value.description, unit: Geometry.extent, &report)
      if volume.size.value == .shared {
        report.add(
          Diagnostic(
            .wrongSizeWord, "\(volume.name.value) is not in a shared pool", at: volume.size.span,
            help: "set a fixed size, or use rest"))
      }
      guard let pool = volume.thinPool, !pools.contains(pool.value) else { continue }
      report.add(
        Diagnostic(
          .unknownContainer, "no thin pool named \(pool.value) in \(group.name.value)", at: pool.span,
          help: "add a volume `\(pool.value)` with `type: thin-pool`"))
    }
  }

  /// disko makes no pool, and says nothing, when a device belongs to it and to none of its vdevs.
  private static func check(
    _ pool: DiskComposition.Pool, of request: DiskRequest, _ report: inout Report
  ) {
    checkGroupName(pool.name, isPool: true, &report)
    let disks = [request.first] + request.others
    let members = disks.filter { disk in
      disk.partitions.contains { partition in
        guard partition.name.value == "zfs", case .poolMember(let name)? = partition.content else {
          return false
        }
        return name.value == pool.name.value.description
      }
    }
    if let redundancy = pool.redundancy {
      let count = request.contents.count { content in
        guard case .poolMember(let name)? = content.innermost else { return false }
        return name.value == pool.name.value.description
      }
      if !pool.devices.isEmpty {
        report.add(
          Diagnostic(
            .severalContents, "raid and vdevs cannot be combined", at: redundancy.span,
            help: "set `raid` of each vdev"))
      } else if count < redundancy.value.leastDisks() {
        report.add(
          Diagnostic(
            .wrongDiskCount,
            "\(redundancy.value.rawValue) needs at least \(redundancy.value.leastDisks()) disks, not \(count)",
            at: redundancy.span, help: "add `pool: \(pool.name.value)` to partitions of other disks"))
      }
    }
    guard !pool.devices.isEmpty else { return }
    var used = Set<Name>()
    for device in pool.devices {
      if let redundancy = device.redundancy, device.disks.count < redundancy.value.leastDisks() {
        report.add(
          Diagnostic(
            .wrongDiskCount,
            "\(redundancy.value.rawValue) needs at least \(redundancy.value.leastDisks()) disks, not \(device.disks.count)",
            at: redundancy.span, help: "list more disks"))
      }
      for disk in device.disks {
        if !members.contains(where: { $0.name.value == disk.value }) {
          report.add(
            Diagnostic(
              .unknownContainer, "\(disk.value) has no partition zfs in pool \(pool.name.value)",
              at: disk.span,
              help: "add a partition `zfs: {size: rest, pool: \(pool.name.value)}` to the disk"))
        } else if !used.insert(disk.value).inserted {
          report.add(
            Diagnostic(
              .diskTwice, "\(disk.value) is already in another vdev", at: disk.span,
              help: "remove one of the two"))
        }
      }
    }
    for disk in members where !used.contains(disk.name.value) {
      report.add(
        Diagnostic(
          .unknownContainer,
          "\(disk.name.value) belongs to pool \(pool.name.value), but to none of its vdevs",
          at: disk.name.span ?? pool.name.span, help: "add the disk to `vdevs`"))
    }
  }
}
