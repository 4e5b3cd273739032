internal import FleetModel

/// Disks: ready-made layouts, layouts that a profile composes, and disko files of one's own.
enum DiskSchema {
  private static func device(example: String = "/dev/disk/by-id/virtio-node01") -> Field {
    Field(
      "device", .scalar(Grammar.device), required: true, unless: ["serial"],
      "Device path in /dev/disk/by-id; on Debian, `serial` alone is enough.", example: example)
  }

  /// The help for a key that belongs in another part of `disk`.
  static func help(forUnknown key: String, in title: String) -> String? {
    if key == "key-files", title == disk.title {
      return "use `encryption: {secret: NAME}` in a layout; `key-files` belongs beside `file`"
    }
    guard key == "keep" else { return nil }
    if title == disk.title {
      return "remove `keep`: the system disk is always formatted; "
        + "put the data on an additional disk in `disks`, and set `keep: true` there"
    }
    if [ownFile.title, wiped.title].contains(title) {
      return "remove `keep`; to keep a disk, leave it out of the disko file and of `wipes`"
    }
    let parts: [ObjectSchema] = [volume, partition, subvolume, logicalVolume, array, pool, dataset]
    return parts.contains { $0.title == title }
      ? "move `keep` beside the `size` of an additional disk in `disks`: only a whole disk can be kept" : nil
  }

  private static let serial = Field(
    "serial", .scalar(Grammar.fileName), "Serial number that the disk must have.", example: "S64ANS0T123456")

  private static let capacity = Field(
    "size", .scalar(Grammar.space), required: true,
    "Capacity of the disk. `960GB` is 960,000,000,000 bytes, as on its label; `960G` is 960GiB.",
    example: "100GiB")

  private static let label = Field(
    "label", .scalar(Grammar.diskLabel), "Name of the disk in its partitions' labels.",
    default: .described("`main` for the first disk, else the disk's name"), example: "system")

  private static let firmware = Field(
    "firmware", .scalar(Grammar.choice(DiskRequest.Firmware.self)),
    """
    Firmware that the machine boots with. With `none`, kernel and initrd come from the network or the \
    hypervisor.
    """, default: .described("`uefi`; with layout custom what the partitions are for"), example: "bios")

  private static let generations = Field(
    "generations", .scalar(Grammar.integer(1...100, "a number from 1 to 100")),
    "Number of system generations to keep bootable. Each has a kernel and initrd on the boot partition.",
    default: .value("5"), effect: .nixos(instead: "remove it"), example: "10")

  static let disk = ObjectSchema(
    "a disk",
    [
      Field(
        "layout", .scalar(Grammar.choice(DiskRequest.Layout.self)), required: true,
        "What the `volumes`, such as `{root: rest}`, become: partitions (single-ext4), logical volumes (lvm, or encrypted with luks-lvm), subvolumes (btrfs), datasets (zfs), or logical volumes on a RAID with the other `disks` (mirror). The layout custom takes `partitions` instead.",
        example: "lvm"),
      device(), serial, capacity, firmware,
      Field(
        "boot", .scalar(Grammar.space), "Size of the boot partition.", default: .value("512MiB"),
        example: "1GiB"),
      generations,
      Field(
        "generation-size", .scalar(Grammar.space), "Size of one generation's kernel and initrd.",
        default: .value("64MiB"), effect: .fact, example: "128MiB"),
      Field(
        "group", .scalar(Grammar.name), "Name of the LVM volume group or ZFS pool.", default: .value("pool"),
        example: "vg0"),
      Field(
        "raid", .scalar(Grammar.choice(DiskRequest.Redundancy.self)),
        "RAID level for several disks: an mdraid level, a ZFS vdev type or a btrfs profile.",
        default: .described("`raid1` with layout mirror"), example: "raid10"),
      Field(
        "encryption", .object(encryption),
        "Encrypts everything but the boot partition. Additional disks with volumes of their own stay plain.",
        example: "{secret: disk-passphrase}"),
      Field(
        "unlock", .object(unlock), "How an encrypted disk is unlocked without its console, on NixOS.",
        effect: .nixos(instead: "remove it, and type the passphrase at the console"),
        example: "{ways: [tpm, ssh]}"),
      Field("swap", .either(.scalar(Grammar.space), .object(swap)), "Swap space.", example: "8GiB"),
      Field(
        "tmpfs", .map(key: Grammar.mountPoint, value: .either(.scalar(Grammar.space), .object(memorySystem))),
        "File systems in memory, by mount point. `/` among them starts empty at every boot.",
        example: "{/tmp: 2GiB}"),
      Field(
        "disks", .map(key: Grammar.name, value: .object(otherDisk)),
        "Additional disks, by name. Each is part of the layout unless it has volumes, partitions or a format of its own.",
        example: "{second: {device: /dev/disk/by-id/virtio-node01-b, size: 100GiB}}"),
      Field("volumes", volumes, "Volumes, by name.", example: "{root: 80GiB, data: rest}"),
      label,
      Field(
        "partitions", partitions, "With layout custom, the first disk's partitions, in order.",
        example:
          "{ESP: {size: 512MiB, type: esp, format: vfat, mount: /boot}, root: {size: rest, format: ext4, mount: /}}"
      ),
      Field(
        "arrays", .map(key: Grammar.name, value: .object(array)),
        "With layout custom, mdraid arrays. Their members have `array: NAME`.",
        example: "{system: {level: raid1, format: ext4, mount: /}}"),
      Field(
        "groups", .map(key: Grammar.name, value: .map(key: Grammar.name, value: .object(logicalVolume))),
        "With layout custom, LVM volume groups with their volumes. Physical volumes have `group: NAME`.",
        example: "{vg0: {root: {size: 80GiB, format: ext4, mount: /}}}"),
      Field(
        "pools", .map(key: Grammar.name, value: .object(pool)),
        "With layout custom, ZFS pools. Their devices have `pool: NAME`.",
        example: "{tank: {raid: mirror, datasets: {root: {mount: /}}}}"),
    ])

  /// The guard and the plan know what disko evaluates; the profile can say more.
  static let ownFile = ObjectSchema(
    "a disko file",
    [
      Field(
        "file", .scalar(Grammar.relativePath), required: true,
        "Module that sets `disko.devices`, in the fleet's directory.", example: "disks/storage.nix"),
      firmware, generations,
      Field(
        "wipes", .map(key: Grammar.name, value: .object(wiped)),
        "Disks that the file partitions, by disko's names. The installer refuses any that differs.",
        example: "{main: {device: /dev/disk/by-id/virtio-node01, size: 100GiB}}"),
      Field(
        "key-files", .map(key: keyFilePath, value: .object(keyFile)),
        "LUKS or ZFS keys that the file reads, by their paths on the installer. They do not reach the installed system.",
        effect: .nixos(instead: "remove it"), example: "{/tmp/disk.key: {secret: disk-passphrase}}"),
    ])

  /// nixos-anywhere and disko put the path into shell commands without quotes.
  private static let keyFilePath: ScalarType = ScalarType(
    "an absolute path of letters, digits, `.`, `_` and `-`, such as /tmp/disk.key",
    pattern: "^/[A-Za-z0-9_./-]+$", isUnique: true
  ) { text in
    Grammar.path.accepts(text) && text.allSatisfy { $0.isLetter || $0.isNumber || "._-/".contains($0) }
  }

  private static let keyFile: ObjectSchema = ObjectSchema(
    "a key file",
    [
      Field(
        "secret", .scalar(Grammar.name), required: true, "Secret from fleet.yaml that the file contains.",
        example: "disk-passphrase")
    ])

  private static let wiped = ObjectSchema(
    "a disk of a disko file",
    [
      Field(
        "device", .scalar(Grammar.device), required: true, "Device path in /dev/disk/by-id.",
        example: "/dev/disk/by-id/virtio-node01"),
      serial, capacity,
    ])

  // MARK: Ready-made layouts

  private static let volumes = SchemaType.map(
    key: Grammar.name, value: .either(.scalar(Grammar.volumeSize), .object(volume)))

  private static let otherDisk = ObjectSchema(
    "a further disk",
    [
      device(example: "/dev/disk/by-id/virtio-node01-b"),
      Field(
        "serial", .scalar(Grammar.fileName), "Serial number that the disk must have.",
        example: "S64ANS0T123457"),
      capacity,
      Field(
        "volumes", volumes, "The disk's own volumes, by name. Without any, the disk is part of the layout.",
        example: "{backup: rest}"),
      Field(
        "keep", .scalar(Grammar.boolean),
        "Whether an installation formats the disk only while it is blank. The disk needs volumes or a format of its own.",
        default: .value("false"), example: "true"),
      label,
      Field(
        "partitions", partitions, "With layout custom, the disk's partitions, in order.",
        example: "{data: {size: rest, pool: tank}}"),
    ] + content(isEncrypted: false))

  private static let encryption = ObjectSchema(
    "disk encryption",
    [
      Field(
        "secret", .scalar(Grammar.name), required: true, "Secret from fleet.yaml that unlocks the disk.",
        example: "disk-passphrase"),
      Field(
        "type", .scalar(Grammar.choice(DiskRequest.Cipher.self)),
        "LUKS below any layout, or the encryption of ZFS itself.", default: .described("`luks`"),
        example: "zfs"),
    ])

  private static let unlock = ObjectSchema(
    "unlocking",
    [
      Field(
        "ways", .list(.scalar(Grammar.choice(DiskRequest.Unlocking.Way.self)), minimum: 1), required: true,
        """
        `tpm`: a key in the machine's TPM, enrolled with systemd-cryptenroll. `ssh`: a passphrase typed over \
        ssh while the machine starts.
        """, example: "[tpm]"),
      Field(
        "port", .scalar(Grammar.port), "Port of ssh while the disk is locked.", default: .described("`2222`"),
        example: "2200"),
    ])

  private static let swap = ObjectSchema(
    "swap space",
    [Field("size", .scalar(Grammar.space), required: true, "Size of the swap space.", example: "8GiB")]
      + swapUse { .value($0) })

  /// - Parameter standard: a default that holds without swap space as well, or one in words.
  private static func swapUse(_ standard: (String) -> Field.Default) -> [Field] {
    [
      Field(
        "hibernate", .scalar(Grammar.boolean), "Whether the machine can hibernate to it.",
        default: standard("false"), example: "true"),
      Field(
        "encrypt", .scalar(Grammar.boolean),
        "Whether to encrypt it with a random key that is discarded at power-off.", default: standard("false"),
        example: "true"),
      Field(
        "priority", .scalar(Grammar.integer(0...32767, "a priority from 0 to 32767")),
        "Swap priority. Higher is used first.", example: "10"),
      Field(
        "discard", .scalar(Grammar.choice(["once", "pages", "both"])),
        "Whether to discard all blocks once at activation, freed pages, or both.",
        default: .described("no discards"), example: "both"),
    ]
  }

  private static let memorySystem = ObjectSchema(
    "a file system in memory",
    [
      Field("size", .scalar(Grammar.space), "Most that it can take.", example: "2GiB"),
      Field(
        "options", .list(.scalar(Grammar.mountOption), minimum: 1), "Further mount options.",
        example: "[mode=755]"),
    ])

  private static let volume = ObjectSchema(
    "a volume",
    [
      Field(
        "size", .scalar(Grammar.volumeSize), required: true,
        "A size, rest, or shared for btrfs and ZFS; in ZFS a size is the dataset's quota.", example: "80GiB"),
      Field(
        "format", .scalar(Grammar.choice(["ext4", "xfs", "btrfs", "f2fs", "zfs"])), "File system type.",
        default: .described("`btrfs` and `zfs` in layouts of that name, else `ext4`"), example: "xfs"),
      Field(
        "mount", .scalar(Grammar.mountPath), "Mount point.",
        default: .described("`/` for root, `/var/lib` for data, `/var/log` for log, else `/NAME`"),
        example: "/srv/backup"),
      options,
    ])

  private static let options = Field(
    "options", .list(.scalar(Grammar.mountOption), minimum: 1),
    "Mount options, instead of the defaults.", default: .described("`defaults`"), example: "[noatime]")

  // MARK: Composed layouts

  /// What a partition, an array, a volume or an opened LUKS device can hold: one of these.
  private static func content(isEncrypted: Bool) -> [Field] {
    // Not for both: the fields of `luks` are made of these.
    let luksField = { () -> Field in
      Field(
        "luks", .object(luks), "Encrypts it, and holds what the keys below it say.",
        example: "{secret: disk-passphrase, format: ext4, mount: /}")
    }
    return [
      Field(
        "format", .scalar(Grammar.choice(["ext4", "xfs", "btrfs", "vfat", "f2fs"])), "File system on it.",
        example: "ext4"),
      Field(
        "mount", .scalar(Grammar.mountPath), "Mount point of the file system.",
        default: .described("not mounted"), effect: .fileSystem, example: "/srv"),
      options.with(.fileSystem),
      Field(
        "mkfs", .list(.scalar(Grammar.toolArgument.asArgument), minimum: 1), "Arguments of mkfs.",
        effect: .fileSystem,
        example: "[-m, \"1\"]"),
      Field(
        "subvolumes", .map(key: Grammar.subvolume, value: .object(subvolume)), "Subvolumes of btrfs.",
        effect: .btrfs,
        example: "{/root: {mount: /}, /home: {mount: /home}}"),
      Field(
        "swap-files", .map(key: Grammar.swapFile, value: .scalar(Grammar.space)),
        "Swap files of btrfs, below its mount point.", effect: .btrfs, example: "{swapfile: 4GiB}"),
      Field(
        "raid", .scalar(Grammar.choice(["raid0", "raid1", "raid10"])),
        "Profile of the data of a btrfs over several devices.", effect: .btrfs, example: "raid1"),
      Field(
        "devices", .list(.scalar(Grammar.device), minimum: 1), "Further devices of a btrfs.", effect: .btrfs,
        example: "[/dev/mapper/second]"),
      Field(
        "swap", .either(.scalar(Grammar.boolean), .object(swapOnIt)),
        "Swap space on it.", example: "true"),
      Field("array", .scalar(Grammar.name), "Array that it is a member of.", example: "system"),
      Field("group", .scalar(Grammar.name), "Volume group that it is a physical volume of.", example: "vg0"),
      Field("pool", .scalar(Grammar.name), "ZFS pool that it is a device of.", example: "tank"),
    ] + (isEncrypted ? [] : [luksField()])
  }

  private static let swapOnIt = ObjectSchema("swap space on a partition", swapUse { .described("`\($0)`") })

  private static let luks = ObjectSchema(
    "an encrypted device",
    [
      Field(
        "secret", .scalar(Grammar.name), "Secret from fleet.yaml that unlocks it.", example: "disk-passphrase"
      ),
      Field(
        "name", .scalar(Grammar.diskLabel), "Name of the opened device in /dev/mapper.",
        default: .described("`crypt-` and the name of the partition"), example: "crypted"),
      Field(
        "key-file", .scalar(Grammar.device),
        "File or device with the key, which both the installer and the initrd find there.",
        example: "/dev/disk/by-partlabel/key"),
      Field(
        "more-secrets", .list(.scalar(Grammar.name), minimum: 1), "Further secrets that unlock it.",
        example: "[recovery]"),
      Field(
        "discard", .scalar(Grammar.boolean), "Whether free blocks are reported to the disk.",
        default: .described("`true`"), example: "false"),
      Field(
        "cryptsetup", .list(.scalar(Grammar.toolArgument.asArgument), minimum: 1),
        "Arguments of cryptsetup luksFormat.",
        example: "[--iter-time, \"5000\"]"),
    ] + content(isEncrypted: true))

  private static let subvolume = ObjectSchema(
    "a subvolume",
    [
      Field(
        "mount", .scalar(Grammar.mountPath), "Mount point.", default: .described("not mounted by itself"),
        example: "/home"),
      options,
      Field(
        "swap-files", .map(key: Grammar.swapFile, value: .scalar(Grammar.space)),
        "Swap files in it.", example: "{swapfile: 4GiB}"),
    ])

  private static let partitions = SchemaType.map(key: Grammar.partition, value: .object(partition))

  private static let partition = ObjectSchema(
    "a partition",
    [
      Field(
        "size", .scalar(Grammar.partitionSize), required: true,
        "A size, rest, or a negative size for all but that much at the end of the disk.", example: "80GiB"),
      Field(
        "type", .scalar(Grammar.choice(DiskComposition.PartitionType.allCases.map(\.word))),
        "Type of the partition; `esp` for UEFI and `bios` for GRUB under BIOS.",
        default: .described("`swap` for swap space, else `linux`"), example: "esp"),
      Field(
        "attributes", .list(.scalar(Grammar.integer(0...63, "a bit from 0 to 63")), minimum: 1),
        "Attribute bits of the GPT entry.", example: "[2]"),
      Field(
        "hybrid-mbr", .scalar(Grammar.hybridType),
        "Type in a hybrid MBR, for firmware that does not read GPT.", example: "0x0c"),
    ] + content(isEncrypted: false))

  private static let array = ObjectSchema(
    "an array",
    [
      Field(
        "level", .scalar(Grammar.choice(["raid0", "raid1", "raid5", "raid6", "raid10"])), required: true,
        "RAID level.", example: "raid1"),
      Field(
        "metadata", .scalar(Grammar.choice(["1.0", "1.1", "1.2"])),
        "Format of the superblock. Firmware reads an ESP only with 1.0.",
        default: .described("mdadm's own, 1.2"), example: "\"1.0\""),
      Field(
        "mdadm", .list(.scalar(Grammar.toolArgument.asArgument), minimum: 1), "Arguments of mdadm --create.",
        example: "[--assume-clean]"),
      Field(
        "partitions", partitions, "Partitions on the array, instead of one content.",
        example: "{root: {size: rest, format: ext4, mount: /}}"),
    ] + content(isEncrypted: false))

  private static let logicalVolume = ObjectSchema(
    "a logical volume",
    [
      Field("size", .scalar(Grammar.volumeSize), required: true, "A size or rest.", example: "80GiB"),
      Field(
        "type", .scalar(Grammar.choice(DiskComposition.LogicalVolume.Kind.self)), "Type, as of lvcreate.",
        default: .described("linear"), example: "thin-pool"),
      Field(
        "thin-pool", .scalar(Grammar.name), "Thin pool that it takes its space from as it fills.",
        example: "thin"),
    ] + content(isEncrypted: false))

  // MARK: ZFS

  private static let properties = SchemaType.map(key: Grammar.property, value: .scalar(Grammar.propertyValue))

  private static let datasetUse = [
    Field(
      "mount", .scalar(Grammar.mountPath), "Mount point.", default: .described("not mounted"), example: "/srv"
    ),
    options,
    Field(
      "properties", properties, "Properties of the dataset (zfsprops(7)).", example: "{compression: zstd}"),
    Field(
      "secret", .scalar(Grammar.name), "Secret from fleet.yaml that ZFS encrypts it with.",
      example: "disk-passphrase"),
    Field(
      "snapshots", .list(.scalar(Grammar.name), minimum: 1), "Snapshots to take while it is empty.",
      example: "[blank]"),
  ]

  private static let dataset = ObjectSchema(
    "a dataset",
    datasetUse + [Field("quota", .scalar(Grammar.space), "Most that it can take.", example: "100GiB")])

  private static let zvol = ObjectSchema(
    "a volume of ZFS",
    [
      Field("size", .scalar(Grammar.space), required: true, "Size of the volume.", example: "10GiB"),
      Field(
        "properties", properties, "Properties of the volume (zfsprops(7)).", example: "{compression: zle}"),
    ] + content(isEncrypted: false))

  private static let redundancy = [
    Field(
      "raid", .scalar(Grammar.choice(["mirror", "raidz1", "raidz2", "raidz3"])),
      "How the disks keep their data.", default: .described("each disk by itself"), example: "mirror")
  ]

  private static let pool = ObjectSchema(
    "a ZFS pool",
    redundancy + datasetUse + [
      Field(
        "vdevs", .list(.object(vdev), minimum: 1),
        "Disks by what they are for, where not all of them form one vdev.",
        example: "[{disks: [main]}, {role: log, disks: [second]}]"),
      Field(
        "pool-properties", properties, "Properties of the pool itself (zpoolprops(7)).",
        example: "{ashift: \"12\"}"),
      Field(
        "datasets", .map(key: Grammar.dataset, value: .object(dataset)), "Datasets with file systems.",
        example: "{root: {mount: /}}"),
      Field(
        "volumes", .map(key: Grammar.dataset, value: .object(zvol)), "Volumes: block devices in the pool.",
        example: "{swap: {size: 8GiB, swap: true}}"),
    ])

  private static let vdev = ObjectSchema(
    "disks of a pool",
    [
      Field(
        "disks", .list(.scalar(Grammar.name), minimum: 1), required: true,
        "Names of disks. Each has a partition `zfs` that belongs to the pool.", example: "[main, second]"),
      Field(
        "role", .scalar(Grammar.choice(DiskComposition.Device.Role.self)), "What the disks are for.",
        default: .described("`data`"), example: "special"),
    ] + redundancy)
}

extension Grammar {
  /// disko writes these into a shell script between double quotes.
  private static func isQuotable(_ text: String) -> Bool {
    let bytes = Array(text.utf8)
    return !bytes.isEmpty && bytes.allSatisfy { (32...126).contains($0) && ![34, 36, 96].contains($0) }
      && bytes.last != 92 && bytes.first != 32 && bytes.last != 32 && !text.contains("\\\\")
  }

  /// Far more than any disk has, and little enough to be counted with.
  static let space = ScalarType(
    "a size such as 512MiB or 960GB, at most 4096TiB", pattern: "^\(sizePattern)$"
  ) { size.accepts($0) && (ByteCount($0).map { $0.bytes <= 4096 << 40 } ?? false) }

  /// disko writes paths of devices into a shell script: these have nothing that means something there.
  static let device = ScalarType(
    "a device path such as /dev/disk/by-id/virtio-node01", pattern: "^/[A-Za-z0-9#+,.:=@_/%\\\\-]+$",
    isUnique: true, normalize: PathText.normalized
  ) { text in path.accepts(text) && text.utf8.allSatisfy { (isPlain($0) && $0 != 94) || $0 == 35 || $0 == 92 }
  }
  static let swapFile = ScalarType(
    "a relative path such as swapfile", pattern: "^[A-Za-z0-9_.,:=/+@%^-]+$", isUnique: true
  ) { relativePath.accepts($0) && toolArgument.accepts($0) }

  private static func isPlain(_ byte: UInt8) -> Bool {
    (48...57).contains(byte) || (65...90).contains(byte) || (97...122).contains(byte)
      || "_.,:=/+@%^-".utf8.contains(byte)
  }

  static let partition = ScalarType(
    "a partition name without quotes, `$` and `/`", pattern: "^[^ \"$`/]([^\"$`/]*[^ \"$`/])?$",
    isUnique: true
  ) { isQuotable($0) && !$0.contains("/") && $0.utf8.count <= 72 }
  static let mountPoint = ScalarType(
    "a mount point such as /tmp", pattern: "^/", isUnique: true, normalize: PathText.normalizedDirectory
  ) {
    $0 == "/" || path.accepts($0)
  }
  static let diskLabel = ScalarType(
    "a name of letters, digits, `.`, `_` and `-`", pattern: "^[A-Za-z0-9_][A-Za-z0-9_.-]*$", isUnique: true
  ) { text in fileName.accepts(text) && !text.contains("+") && ![45, 46].contains(text.utf8.first) }
  static let partitionSize = ScalarType(
    "a size such as 80GiB, rest, or -1GiB", pattern: "^(-?\(sizePattern)|rest)$"
  ) { $0 == "rest" || space.accepts($0.hasPrefix("-") ? String($0.dropFirst()) : $0) }
  /// A word that a shell leaves as it is.
  static let toolArgument = ScalarType(
    "an argument without spaces and quotes", pattern: "^[A-Za-z0-9_.,:=/+@%^-]+$", listShorthand: .never
  ) { text in
    (1...256).contains(text.utf8.count) && text.utf8.allSatisfy(isPlain)
  }
  static let subvolume = ScalarType(
    "a subvolume such as /home or @home", pattern: "^/?[A-Za-z0-9@_.-]+(/[A-Za-z0-9@_.-]+)*$", isUnique: true
  ) { text in
    let path = text.hasPrefix("/") ? text : "/" + text
    return TargetPath(path) != nil && toolArgument.accepts(text) && !text.contains(where: ",:=+%^".contains)
  }
  static let dataset = ScalarType(
    "a dataset such as root or root/home", pattern: "^[A-Za-z0-9][A-Za-z0-9_.:-]*(/[A-Za-z0-9_.:-]+)*$",
    isUnique: true
  ) { text in
    TargetPath("/" + text) != nil && toolArgument.accepts(text) && !text.contains(where: ",=+@%^".contains)
      && text.utf8.first.map { $0 != 45 && $0 != 46 && $0 != 58 && $0 != 95 } ?? false
      && text.utf8.count <= 200
  }
  static let property = ScalarType(
    "a property such as compression or com.sun:auto-snapshot", pattern: "^[a-z][a-z0-9:._-]*$",
    isUnique: true
  ) { text in
    (1...200).contains(text.utf8.count) && (text.utf8.first.map { (97...122).contains($0) } ?? false)
      && text.utf8.allSatisfy {
        (97...122).contains($0) || (48...57).contains($0) || [45, 46, 58, 95].contains($0)
      }
  }
  /// ZFS takes `on` and `off` for its own properties. One with a colon belongs to another program.
  static let propertyValue: ScalarType = ScalarType(
    text.expected, grammarForKey: { $0.contains(":") ? text : nativePropertyValue }, accepts: text.accepts)
  private static let nativePropertyValue: ScalarType = ScalarType(
    text.expected, unquotedAliases: truthAliases(true: "on", false: "off"), accepts: text.accepts)
  static let hybridType = ScalarType("a type such as 0x0c", pattern: "^0x[0-9a-f]{2}$") { text in
    text.utf8.count == 4 && text.hasPrefix("0x")
      && text.utf8.dropFirst(2).allSatisfy {
        (48...57).contains($0) || (97...102).contains($0)
      }
  }
}
