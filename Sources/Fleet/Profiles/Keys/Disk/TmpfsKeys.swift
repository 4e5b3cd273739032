internal import FleetModel

/// The keys of a file system in `disk.tmpfs`.
enum TmpfsKeys {
  static let schema: ObjectSchema = .init("a file system in memory", keys: [size, options])

  static let size: Key<ByteCount> = .init(
    "size", type: Grammar.space, summary: "Most that it can take.", example: "2GiB")

  static let options: ListKey<String> = .init(
    "options", of: Grammar.mountOption, minimum: 1, summary: "Further mount options.", example: "[mode=755]")
}
