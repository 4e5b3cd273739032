internal import FleetModel

/// The keys of a directory in a service's `state`.
enum StateKeys {
  static let schema: ObjectSchema = .init("a state directory", keys: [path, size, at])

  static let path: Key<String> = .init(
    "path", type: Grammar.statePath, summary: "Path inside /var/lib.", defaultDescription: "the service name",
    example: "store/data")

  static let size: Key<ByteCount> = .init(
    "size", type: Grammar.size, summary: "Expected size.", example: "10GiB")

  static let at: Key<TargetPath> = .init(
    "at", type: Grammar.directoryPath, summary: "Path of the directory in the service's container.",
    defaultDescription: "its path on the host", example: "/data")
}
