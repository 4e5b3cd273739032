import Host
import Repository

/// Seeds that are files of the repository.
enum StoredSeeds {
  /// Inputs that a fuzzer has found, or that were written for it.
  static func corpus(of reader: FuzzedReader) throws -> [[UInt8]] {
    try entries(of: "Tests/FuzzTests/corpus/" + reader.rawValue).map(read)
  }

  /// Each example fleet, and every twentieth golden case. Those are wrong, and so lead to the messages; GoldenTests reads
  /// them all.
  static func fleets() throws -> [[UInt8]] {
    let cases = try entries(of: "Tests/GoldenTests/Cases").enumerated().filter {
      $0.offset.isMultiple(of: 20)
    }
    return try examples(below: "profiles").map { try fleet([$0]) }
      + cases.map { try fleet(["Tests/GoldenTests/Base", $0.element + "/profiles"]) }
  }

  private static func examples(below directory: String) throws -> [String] {
    let paths = try entries(of: directory)
    return paths.contains(directory + "/fleet.yaml") ? [directory] : try paths.flatMap(examples)
  }

  /// A fleet as one input: its files, each after a line with its path. Those of a later directory replace earlier ones.
  private static func fleet(_ directories: [String]) throws -> [UInt8] {
    var files: [String: String] = [:]
    for directory in directories {
      for path in try ["", "/services", "/roles", "/nodes"].flatMap({ try entries(of: directory + $0) })
      where path.hasSuffix(".yaml") {
        files[String(path.dropFirst(directory.count + 1))] = path
      }
    }
    return try files.sorted(by: <).flatMap { try Array("#=== \($0.key)\n".utf8) + read($0.value) }
  }

  /// None for what is not a directory.
  private static func entries(of directory: String) throws -> [String] {
    let path = Repository.root + "/" + directory
    guard try HostFile.status(path)?.kind == .directory else { return [] }
    return try HostFile.list(path).map { directory + "/" + $0.name }.sorted()
  }

  private static func read(_ path: String) throws -> [UInt8] {
    try HostFile.read(Repository.root + "/" + path, limit: 1 << 20)
  }
}
