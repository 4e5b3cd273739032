internal import FleetModel

/// The grammars that the keys of disks share.
extension Grammar {
  /// disko writes these into a shell script between double quotes.
  private static func isQuotable(_ text: String) -> Bool {
    let bytes = Array(text.utf8)
    return !bytes.isEmpty && bytes.allSatisfy { (32...126).contains($0) && ![34, 36, 96].contains($0) }
      && bytes.last != 92 && bytes.first != 32 && bytes.last != 32 && !text.contains("\\\\")
  }

  /// Far more than any disk has, and little enough to be counted with.
  static let space: ParsedGrammar<ByteCount> = ScalarType(
    "a size such as 512MiB or 960GB, at most 4096TiB", pattern: "^\(sizePattern)$"
  ) { size.accepts($0) && (ByteCount($0).map { $0.bytes <= 4096 << 40 } ?? false) }.parsed(by: ByteCount.init)

  /// disko writes paths of devices into a shell script: these have nothing that means something there.
  static let device: ScalarType = .init(
    "a device path such as /dev/disk/by-id/virtio-node01", pattern: "^/[A-Za-z0-9#+,.:=@_/%\\\\-]+$",
    isUnique: true, normalize: PathText.normalized
  ) { text in path.accepts(text) && text.utf8.allSatisfy { (isPlain($0) && $0 != 94) || $0 == 35 || $0 == 92 }
  }
  static let swapFile: ScalarType = .init(
    "a relative path such as swapfile", pattern: "^[A-Za-z0-9_.,:=/+@%^-]+$", isUnique: true
  ) { relativePath.accepts($0) && toolArgument.accepts($0) }

  private static func isPlain(_ byte: UInt8) -> Bool {
    (48...57).contains(byte) || (65...90).contains(byte) || (97...122).contains(byte)
      || "_.,:=/+@%^-".utf8.contains(byte)
  }

  static let partition: ScalarType = .init(
    "a partition name without quotes, `$` and `/`", pattern: "^[^ \"$`/]([^\"$`/]*[^ \"$`/])?$",
    isUnique: true
  ) { isQuotable($0) && !$0.contains("/") && $0.utf8.count <= 72 }
  static let mountPoint: ScalarType = .init(
    "a mount point such as /tmp", pattern: "^/", isUnique: true, normalize: PathText.normalizedDirectory
  ) {
    $0 == "/" || path.accepts($0)
  }
  static let diskLabel: ScalarType = .init(
    "a name of letters, digits, `.`, `_` and `-`", pattern: "^[A-Za-z0-9_][A-Za-z0-9_.-]*$", isUnique: true
  ) { text in fileName.accepts(text) && !text.contains("+") && ![45, 46].contains(text.utf8.first) }
  static let partitionSize: ScalarType = .init(
    "a size such as 80GiB, rest, or -1GiB", pattern: "^(-?\(sizePattern)|rest)$"
  ) { $0 == "rest" || space.accepts($0.hasPrefix("-") ? String($0.dropFirst()) : $0) }
  /// A word that a shell leaves as it is.
  static let toolArgument: ScalarType = .init(
    "an argument without spaces and quotes", pattern: "^[A-Za-z0-9_.,:=/+@%^-]+$", listShorthand: .never
  ) { text in
    (1...256).contains(text.utf8.count) && text.utf8.allSatisfy(isPlain)
  }
  static let subvolume: ScalarType = .init(
    "a subvolume such as /home or @home", pattern: "^/?[A-Za-z0-9@_.-]+(/[A-Za-z0-9@_.-]+)*$", isUnique: true
  ) { text in
    let path = text.hasPrefix("/") ? text : "/" + text
    return TargetPath(path) != nil && toolArgument.accepts(text) && !text.contains(where: ",:=+%^".contains)
  }
  static let dataset: ScalarType = .init(
    "a dataset such as root or root/home", pattern: "^[A-Za-z0-9][A-Za-z0-9_.:-]*(/[A-Za-z0-9_.:-]+)*$",
    isUnique: true
  ) { text in
    TargetPath("/" + text) != nil && toolArgument.accepts(text) && !text.contains(where: ",=+@%^".contains)
      && text.utf8.first.map { $0 != 45 && $0 != 46 && $0 != 58 && $0 != 95 } ?? false
      && text.utf8.count <= 200
  }
  static let property: ScalarType = .init(
    "a property such as compression or com.sun:auto-snapshot", pattern: "^[a-z][a-z0-9:._-]*$",
    isUnique: true
  ) { text in
    (1...200).contains(text.utf8.count) && (text.utf8.first.map { (97...122).contains($0) } ?? false)
      && text.utf8.allSatisfy {
        (97...122).contains($0) || (48...57).contains($0) || [45, 46, 58, 95].contains($0)
      }
  }
  /// ZFS takes `on` and `off` for its own properties. One with a colon belongs to another program.
  static let propertyValue: ScalarType = .init(
    text.expected, grammarForKey: { $0.contains(":") ? text : nativePropertyValue }, accepts: text.accepts)
  private static let nativePropertyValue: ScalarType = .init(
    text.expected, unquotedAliases: truthAliases(true: "on", false: "off"), accepts: text.accepts)
  static let hybridType: ScalarType = .init("a type such as 0x0c", pattern: "^0x[0-9a-f]{2}$") { text in
    text.utf8.count == 4 && text.hasPrefix("0x")
      && text.utf8.dropFirst(2).allSatisfy {
        (48...57).contains($0) || (97...102).contains($0)
      }
  }

  /// Parses the size of a volume in a ready-made layout: a number of bytes, `rest` or `shared`.
  static func parseVolumeSize(_ text: String) -> DiskRequest.Volume.Size? {
    switch text {
    case "rest": .rest
    case "shared": .shared
    default: ByteCount(text).map(DiskRequest.Volume.Size.bytes)
    }
  }

  /// Parses a size in a custom layout, where `-1GiB` also means all but that much.
  static func parsePartitionSize(_ text: String) -> DiskRequest.Volume.Size? {
    guard text.hasPrefix("-") else { return parseVolumeSize(text) }
    return ByteCount(String(text.dropFirst())).map(DiskRequest.Volume.Size.allBut)
  }
}
