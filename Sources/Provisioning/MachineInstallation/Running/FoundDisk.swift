internal import FleetModel

/// A disk as a machine's kernel sees it.
struct FoundDisk: Sendable {
  /// `vda`.
  let name: String
  let serial: String?
  let size: ByteCount

  /// Those of `imagegen-disks`.
  static func all(in facts: MachineFacts) -> [FoundDisk] {
    facts.words("found").compactMap { words in
      guard words.count == 3, let bytes = UInt64(words[2]), bytes > 0 else { return nil }
      return FoundDisk(
        name: words[0], serial: words[1] == "none" ? nil : words[1], size: ByteCount(bytes: bytes))
    }
  }

  /// Those that `imagegen-fit` takes for the profile's, by their names in the profile.
  static func matched(in facts: MachineFacts) -> [String: FoundDisk] {
    let found: [FoundDisk] = all(in: facts)
    var disks: [String: FoundDisk] = [:]
    for words in facts.words("matched") where words.count == 3 {
      disks[words[0]] = found.first { $0.name == words[1] }
    }
    return disks
  }

  var text: String { "/dev/\(name), \(size), " + (serial.map { "serial \($0)" } ?? "no serial number") }

  /// What `--wipe` calls it.
  var word: String { serial ?? "\(size)" }

  /// Whether an operator means it by this word. lsblk and hosters round sizes.
  func isCalled(_ word: String) -> Bool {
    if let serial { return word == serial }
    guard let bytes = ByteCount(word)?.bytes else { return word == "/dev/\(name)" }
    return max(bytes, size.bytes) - min(bytes, size.bytes) <= size.bytes / 100
  }

  /// Whether another kernel sees the same disk, under whatever name.
  func resembles(_ other: FoundDisk?) -> Bool { serial == other?.serial && size == other?.size }
}

/// The words of `--wipe`. Each names one disk, so that one word never wipes two machines.
struct WipedDisks: Sendable {
  /// Those that name no disk so far.
  private(set) var unused: [String]

  init(_ words: [String]) { unused = words }

  /// Uses up the words for a machine's disks. A further disk also goes by its name in the profile.
  mutating func objection(toWiping disks: [(name: Name, found: FoundDisk)]) -> Objection? {
    var unnamed: [FoundDisk] = []
    for (name, disk) in disks {
      if let index = unused.firstIndex(where: { disk.isCalled($0) || name != .main && $0 == name.description }
      ) {
        unused.remove(at: index)
      } else {
        unnamed.append(disk)
      }
    }
    guard !unnamed.isEmpty else { return nil }
    return Objection(
      "runs an installed system, and --wipe does not name " + unnamed.map(\.text).joined(separator: " and "),
      "to destroy all that is on the machine's \(disks.count == 1 ? "disk" : "disks"), use "
        + disks.map { "--wipe \($0.found.word)" }.joined(separator: " ")
        + (disks.count == 1
          ? "" : "; to keep an additional disk with volumes of its own, set `keep: true` on it")
    )
  }
}
