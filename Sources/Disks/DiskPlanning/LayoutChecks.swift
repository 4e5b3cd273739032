internal import Diagnostics
internal import FleetModel

extension DiskPlanner {
  /// Whether the layout's keys belong together, and whether it has the disks it needs.
  static func checkLayout(_ request: DiskRequest, _ report: inout Report) {
    checkUnused(request, &report)
    checkDiskCount(request, &report)
    checkEncryption(request, &report)
    if request.hasVolumeGroup || request.hasPool {
      checkGroupName(request.volumeGroup, isPool: request.hasPool, &report)
    }
  }

  /// Every key has to mean something: what is ignored is a mistake about the layout.
  private static func checkUnused(_ request: DiskRequest, _ report: inout Report) {
    let layout = request.layout
    let zfsAlternative = request.isForNixOS ? ", or set `layout: zfs`" : ""
    func unused(_ key: String, _ span: Span?, _ help: String) {
      report.add(
        Diagnostic(
          .unusedSetting, "\(key) has no effect with layout \(layout.value.rawValue)", at: span,
          related: related("the layout", layout.span), help: help))
    }
    if let span = request.volumeGroup.span, !request.hasVolumeGroup, !request.hasPool {
      unused("group", span, "remove it, or choose a layout with a volume group or pool")
    }
    for (key, span) in [
      (
        "partitions",
        request.partitions.first?.name.span ?? request.others.first { !$0.partitions.isEmpty }?.name.span
      ),
      ("arrays", request.composition.arrays.first?.name.span),
      ("groups", request.composition.groups.first?.name.span),
      ("pools", request.composition.pools.first?.name.span),
    ] { if let span { unused(key, span, "set `layout: custom` to list everything yourself") } }
    if let redundancy = request.redundancy {
      if layout.value == .btrfs {
        if ![.raid0, .raid1, .raid10].contains(redundancy.value) {
          unused("raid: \(redundancy.value.rawValue)", redundancy.span, "use raid0, raid1 or raid10")
        }
      } else if layout.value != .mirror, layout.value != .zfs {
        unused("raid", redundancy.span, "remove it, or set `layout: mirror`")
      } else if layout.value == .zfs, !redundancy.value.isZFS {
        unused("raid: \(redundancy.value.rawValue)", redundancy.span, "use mirror, raidz1, raidz2 or raidz3")
      } else if layout.value == .mirror, redundancy.value == .stripe {
        unused(
          "raid: stripe", redundancy.span,
          "a stripe has no redundancy: use \(request.isForNixOS ? "mirror" : "raid1")" + zfsAlternative)
      } else if layout.value == .mirror, redundancy.value == .raid0 {
        unused(
          "raid: raid0", redundancy.span,
          "raid0 has no redundancy: use raid1, or set `layout: lvm` for volumes over several disks")
      }
    }
    if let encryption = request.encryption, encryption.cipher.value == .zfs, !request.hasPool {
      unused("encryption of type zfs", encryption.cipher.span, "use type luks" + zfsAlternative)
    }
  }

  /// As many disks as md(4) and zpoolconcepts(7) ask for.
  private static func checkDiskCount(_ request: DiskRequest, _ report: inout Report) {
    let count = request.legs.count
    let extra = request.legs.dropFirst().first
    switch request.layout.value {
    case .singleExt4:
      guard let extra else { return }
      report.add(
        Diagnostic(
          .wrongDiskCount,
          "layout \(request.layout.value.rawValue) uses one disk, so \(extra.name.value) stays empty",
          at: extra.name.span,
          help:
            "add volumes to \(extra.name.value), or choose lvm, \(request.isForNixOS ? "zfs" : "btrfs") or mirror"
        ))
      return
    case .lvm, .luksLVM, .custom: return
    case .btrfs where request.redundancy == nil && count == 1: return
    case .zfs, .mirror, .btrfs: break
    }
    guard let keeping = request.keeping else {
      guard count > 1, let extra else { return }
      return report.add(
        Diagnostic(
          .wrongDiskCount,
          "the \(request.hasPool ? "pool" : "file system") has \(count) disks but no RAID level",
          at: extra.name.span,
          help: request.hasPool
            ? "set `raid` to mirror, raidz1, raidz2, raidz3 or stripe"
            : "set `raid` to raid1, raid10 or raid0"))
    }
    let least = keeping.value.leastDisks(isBtrfs: request.layout.value == .btrfs)
    guard count < least else { return }
    let message = "\(keeping.value.rawValue) needs at least \(least) disks, not \(count)"
    report.add(
      Diagnostic(
        .wrongDiskCount, message, at: keeping.span ?? request.layout.span,
        help: "add disks without volumes of their own under `disks`"))
  }

  /// A node is installed and started by nobody's hand; only its console is there when it starts.
  private static func checkEncryption(_ request: DiskRequest, _ report: inout Report) {
    guard request.encryption == nil, request.layout.value == .luksLVM else { return }
    report.add(
      Diagnostic(
        .unusablePassphrase, "layout luks-lvm needs a passphrase", at: request.layout.span,
        help: "add `encryption: {secret: NAME}`, with a secret declared in fleet.yaml"))
  }

  /// Secrets that open disks, wherever they are named.
  static func checkPassphrases(_ request: DiskRequest, _ report: inout Report) {
    for encryption in request.passphrases {
      if let finding = checkSecret(encryption, mustBeTyped: true) { report.add(finding) }
    }
  }

  /// Returns the reason why a secret cannot open a disk, or `nil` if it can.
  static func checkSecret(_ encryption: DiskRequest.Encryption, mustBeTyped: Bool) -> Diagnostic? {
    let secret = encryption.secret
    if encryption.scope == nil {
      return Diagnostic(
        .unusablePassphrase, "no secret named \(secret.value)", at: secret.span,
        help: "declare it in fleet.yaml")
    }
    if encryption.kind == .key32, mustBeTyped {
      return Diagnostic(
        .unusablePassphrase, "\(secret.value) contains raw bytes, which cannot be typed at the console",
        at: secret.span, help: "use a secret of kind password")
    }
    if encryption.kind == .givenCertificate {
      return Diagnostic(
        .unusablePassphrase, "\(secret.value) is a certificate, not a passphrase", at: secret.span,
        help: "use a secret of kind password")
    }
    return nil
  }

  /// A way to unlock needs something that is locked.
  private static func isLocked(_ request: DiskRequest, by way: DiskRequest.Unlocking.Way) -> Bool {
    let hasLUKS =
      request.luksPassphrase != nil
      || request.contents.contains { if case .encrypted = $0 { true } else { false } }
    // The TPM's key is a token of LUKS; over ssh every passphrase can be typed.
    return hasLUKS || (way == .ssh && !request.passphrases.isEmpty)
  }

  static func checkUnlocking(_ request: DiskRequest, _ report: inout Report) {
    for way in request.unlocking?.ways ?? [] where !isLocked(request, by: way.value) {
      report.add(
        Diagnostic(
          .unusedSetting,
          "unlock: \(way.value.rawValue) has no effect without \(way.value == .tpm ? "LUKS" : "encryption")",
          at: way.span, help: "add `encryption: {secret: NAME}`, or remove it"))
    }
  }

  /// Names that LVM, ZFS or the kernel have uses for.
  static func checkGroupName(_ name: Sourced<Name>, isPool: Bool, _ report: inout Report) {
    let text = name.value.description
    let vdevs = ["mirror", "raidz", "draid", "spare", "log"]
    let folders = [
      "block", "bsg", "bus", "char", "cpu", "disk", "dri", "fd", "hugepages", "input", "mapper", "md",
      "mqueue",
      "net", "pts", "shm", "snd", "usb", "vfio", "zvol",
    ]
    let reason: String? =
      if isPool, let word = vdevs.first(where: text.hasPrefix) {
        "a pool name cannot start with \(word)"
      } else if isPool, text.hasPrefix("c"),
        (text.dropFirst().utf8.first.map { (48...57).contains($0) }) ?? false
      {
        "a pool name cannot start with c and a digit"
      } else if !isPool, folders.contains(text) {
        "/dev/\(text) already exists"
      } else { nil }
    guard let reason else { return }
    report.add(
      Diagnostic(.reservedName, reason, at: name.span, help: "rename the group, for example to pool"))
  }

  /// Swap space, and what hibernation asks of it.
  static func checkSwap(_ request: DiskRequest, _ report: inout Report) {
    guard let swap = request.swap else { return }
    let unit = request.hasVolumeGroup ? Geometry.extent : Geometry.alignment * Geometry.sector
    checkSize(swap.size.map(DiskRequest.Volume.Size.bytes), of: "swap", unit: unit, &report)
    guard swap.hibernates.value else { return }
    func impossible(_ message: String, _ span: Span?, _ help: String) {
      report.add(
        Diagnostic(
          .impossibleHibernation, message, at: span,
          related: related("hibernation is turned on here", swap.hibernates.span),
          help: help))
    }
    if swap.isEncrypted.value {
      impossible(
        "hibernation needs the swap key, which is lost at power-off", swap.isEncrypted.span,
        "use layout luks-lvm to encrypt everything, or turn hibernation off")
    }
    if request.hasPool {
      impossible(
        "hibernation can corrupt a ZFS pool that is imported in the meantime", request.layout.span,
        "choose another layout, or turn hibernation off")
    }
    if let memory = request.memory, memory.value > swap.size.value {
      impossible(
        "swap of \(swap.size.value) is too small to hibernate \(memory.value) of memory", swap.size.span,
        "make it at least \(memory.value)")
    }
  }

  /// The disks themselves: that they stay the same ones, and are different ones.
  static func checkDevices(_ request: DiskRequest, _ report: inout Report) {
    let disks = [request.first] + request.others
    var devices: [TargetPath: Sourced<TargetPath>] = [:]
    var serials: [String: Sourced<String>] = [:]
    for disk in disks {
      let path = disk.device.value.description
      if !disk.isNamedBySerial, !["/dev/disk/by-id/", "/dev/disk/by-path/"].contains(where: path.hasPrefix) {
        report.add(
          Diagnostic(
            .deviceNotByID, "\(path) may be a different disk after the next boot",
            at: disk.device.span, help: "use its /dev/disk/by-id link"))
      }
      if !disk.isNamedBySerial, let first = devices.updateValue(disk.device, forKey: disk.device.value) {
        report.add(
          Diagnostic(
            .diskTwice, "another disk of this node already uses \(path)", at: disk.device.span,
            related: related("first used here", first.span), help: "set the path of the second disk"))
      }
      if let serial = disk.serial, let first = serials.updateValue(serial, forKey: serial.value) {
        report.add(
          Diagnostic(
            .diskTwice, "another disk of this node already has serial number \(serial.value)",
            at: serial.span,
            related: related("first used here", first.span),
            help: "run `lsblk --output NAME,SERIAL` on the machine to find the serial numbers"))
      }
      if disk.size.value.bytes % Geometry.sector != 0 {
        report.add(
          Diagnostic(
            .unusableSize, "the disk's size must be a multiple of 512 bytes", at: disk.size.span,
            help: "use the size that `lsblk --bytes` prints"))
      }
    }
    for disk in request.others where disk.name.value == .main {
      report.add(
        Diagnostic(
          .reservedName, "main is reserved for the first disk", at: disk.name.span,
          help: "rename this disk"))
    }
    checkLabels(disks, &report)
  }

  /// Partitions of two disks must not have one label: the links to them are made of it.
  private static func checkLabels(_ disks: [DiskRequest.Disk], _ report: inout Report) {
    var labels: [String: Sourced<String>] = [:]
    if let first = disks.first, first.label == nil { labels["main"] = first.name.map(\.description) }
    // A further disk called main has been refused for that.
    for disk in disks where disk.label != nil || disk.name.span != nil && disk.name.value != .main {
      let label = disk.label ?? disk.name.map(\.description)
      if let first = labels.updateValue(label, forKey: label.value) {
        report.add(
          Diagnostic(
            .duplicateVolume, "another disk of this node already has the label \(label.value)",
            at: label.span,
            related: related("first used here", first.span), help: "choose another label"))
      }
    }
  }

  static func related(_ message: String, _ span: Span?) -> [Label] {
    span.map { [Label(message, at: $0)] } ?? []
  }
}

extension DiskRequest.Redundancy {
  /// As many disks as md(4), zpoolconcepts(7) and mkfs.btrfs(8) ask for.
  func leastDisks(isBtrfs: Bool = false) -> Int {
    switch self {
    case .raid0, .raid1, .mirror, .raidz1, .stripe: 2
    case .raid10: isBtrfs ? 4 : 2
    case .raid5, .raidz2: 3
    case .raid6, .raidz3: 4
    }
  }
}
