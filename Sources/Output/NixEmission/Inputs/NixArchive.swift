internal import Digests
internal import Encodings
internal import FleetModel

/// The serialisation by which Nix hashes a directory (NAR).
struct NixArchive {
  private typealias Member = (path: ArraySlice<[UInt8]>, file: OwnModule.File)

  private var bytes: [UInt8] = []

  /// As `narHash` in a lock.
  static func hash(of files: [OwnModule.File]) -> String {
    var archive = NixArchive()
    archive.add("nix-archive-1")
    archive.add(
      node: files.map { file in (file.path.utf8.split(separator: 47).map { Array($0) }[...], file) })
    return "sha256-"
      + String(decoding: Base64.standard(SHA256.digest(of: archive.bytes).bytes), as: UTF8.self)
  }

  private mutating func add(node members: [Member]) {
    if let member = members.first, member.path.isEmpty {
      add("(", "type", "regular")
      if member.file.isExecutable { add("executable", "") }
      add("contents")
      add(field: member.file.bytes)
    } else {
      add("(", "type", "directory")
      let entries = Dictionary(grouping: members) { $0.path.first ?? [] }
      for (name, below) in entries.sorted(by: { $0.key.lexicographicallyPrecedes($1.key) }) {
        add("entry", "(", "name")
        add(field: name)
        add("node")
        add(node: below.map { ($0.path.dropFirst(), $0.file) })
        add(")")
      }
    }
    add(")")
  }

  private mutating func add(_ words: String...) { for word in words { add(field: Array(word.utf8)) } }

  private mutating func add(field: [UInt8]) {
    for place in 0..<8 { bytes.append(UInt8(truncatingIfNeeded: field.count >> (8 * place))) }
    bytes += field
    bytes += repeatElement(0, count: (8 - field.count % 8) % 8)
  }
}
