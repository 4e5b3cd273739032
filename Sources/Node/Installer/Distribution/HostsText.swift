/// The host's own lines of a hosts(5) file, which can be merged with the entries of a release.
///
/// The release's entries form a block at the top. The resolver returns every address of a name and prefers a loopback
/// address, so a line that contradicts them cannot stay in effect. It is commented out while they are present, and its
/// other names move into the block.
struct HostsText {
  private static let beginMarker: [UInt8] = Array(
    "# BEGIN imagegen. Edit the profile, or add your own lines below.".utf8)
  private static let endMarker: [UInt8] = Array("# END imagegen".utf8)
  private static let replacedPrefix: [UInt8] = Array("# replaced by imagegen: ".utf8)

  /// The lines as they were before any release. The last element is the text after the last line break.
  private let hostLines: [ArraySlice<UInt8>]

  /// Parses a hosts file, dropping imagegen's block and restoring the lines that imagegen has commented out.
  init(_ text: [UInt8]) {
    var lines = text.split(separator: ASCII.newline, omittingEmptySubsequences: false)
    // Without both markers, imagegen's lines cannot be told from the host's.
    if let begin = lines.firstIndex(of: Self.beginMarker[...]),
      let end = lines[begin...].firstIndex(of: Self.endMarker[...])
    {
      lines.removeSubrange(begin...end)
    }
    hostLines = lines.map { line in
      line.starts(with: Self.replacedPrefix) ? line.dropFirst(Self.replacedPrefix.count) : line
    }
  }

  /// Returns a hosts file that combines the host's lines with a release's hosts file, which may be empty.
  func merged(with releaseText: [UInt8]) -> [UInt8] {
    var releaseEntries = Self.parseEntries(in: releaseText)
    let releaseAddresses = Self.addressesByName(in: releaseEntries)
    var linesBelowBlock: [[UInt8]] = []
    var movedEntries: [Entry] = []
    var hostPairs: Set<String> = []
    for line in hostLines {
      let entry = Entry(parsing: line)
      let conflicts = entry.names(contradicting: releaseAddresses)
      linesBelowBlock.append((conflicts.isEmpty ? [] : Self.replacedPrefix) + line)
      guard let firstConflict = conflicts.first else {
        if !releaseEntries.isEmpty { hostPairs.formUnion(entry.pairs) }
        continue
      }
      movedEntries.append(
        Entry(address: entry.address, names: entry.names.filter { !conflicts.contains($0) }))
      // The qualified name stays in front: `hostname -f` prints the first name of the first line with the host's name.
      if entry.isLoopback, entry.names[0].hasPrefix(firstConflict + ".") {
        for index in releaseEntries.indices where releaseEntries[index].names[0] == firstConflict {
          releaseEntries[index].names.insert(entry.names[0], at: 0)
        }
      }
    }
    let neededEntries = releaseEntries.filter { !$0.isLoopback || !hostPairs.contains($0.pairs[0]) }
    let block = Self.formatBlock(of: neededEntries + movedEntries, omitting: hostPairs)
    return Array((block + linesBelowBlock).joined(separator: [ASCII.newline]))
  }

  /// Returns the host's lines that give another address to a name that is in `releaseText` and not in `previousText`.
  ///
  /// Lines with a loopback address do not count, because most hosts have one for their own name.
  func lines(contradicting releaseText: [UInt8], after previousText: [UInt8]) -> [String] {
    let addresses = Self.addressesByName(in: Self.parseEntries(in: releaseText))
    let previousAddresses = Self.addressesByName(in: Self.parseEntries(in: previousText))
    let contradicting = hostLines.filter { line in
      let entry = Entry(parsing: line)
      return !entry.isLoopback
        && entry.names(contradicting: addresses).contains { previousAddresses[$0] == nil }
    }
    return contradicting.map { String(decoding: $0, as: UTF8.self) }
  }

  /// Returns every mapping of a hosts file in the form `ADDRESS NAME`.
  static func addressNamePairs(in text: [UInt8]) -> Set<String> {
    Set(parseEntries(in: text).flatMap { $0.pairs })
  }

  /// Returns the lines from `# BEGIN imagegen` to `# END imagegen`, or nothing if no entry would be between them.
  ///
  /// It omits repeated and existing mappings, because a daemon would bind an address as often as the resolver returns it.
  private static func formatBlock(of entries: [Entry], omitting existingPairs: Set<String>) -> [[UInt8]] {
    var seenPairs = existingPairs
    var lines: [[UInt8]] = []
    for entry in entries {
      let names = entry.names.filter { seenPairs.insert(entry.pair(for: $0)).inserted }
      if !names.isEmpty { lines.append(Array(([entry.address] + names).joined(separator: " ").utf8)) }
    }
    return lines.isEmpty ? [] : [beginMarker] + lines + [endMarker]
  }

  /// Returns an entry for each line that has an address and at least one name.
  private static func parseEntries(in text: [UInt8]) -> [Entry] {
    text.split(separator: ASCII.newline).map { Entry(parsing: $0) }.filter { !$0.names.isEmpty }
  }

  /// Returns the addresses of each name, without loopback addresses, because the host decides what `localhost` is.
  private static func addressesByName(in entries: [Entry]) -> [String: [String]] {
    var addresses: [String: [String]] = [:]
    for entry in entries where !entry.isLoopback {
      for name in entry.names { addresses[name, default: []].append(entry.address) }
    }
    return addresses
  }

  /// One line of a hosts file.
  private struct Entry {
    let address: String
    /// The names in lower case, because the resolver ignores case.
    var names: [String]

    var isLoopback: Bool { address == "::1" || address.hasPrefix("127.") }
    /// The entry's mappings, each in the form `ADDRESS NAME`.
    var pairs: [String] { names.map { pair(for: $0) } }

    init(address: String, names: [String]) {
      self.address = address
      self.names = names
    }

    /// Parses a line. A blank line or a comment gives an entry without names.
    init(parsing line: ArraySlice<UInt8>) {
      let content = line.prefix { $0 != UInt8(ascii: "#") }
      let fields = content.split { $0 <= ASCII.space }.map { field in
        String(decoding: field.map(Self.lowercased), as: UTF8.self)
      }
      self.init(address: fields.first ?? "", names: Array(fields.dropFirst()))
    }

    /// Returns the entry's address and a name in the form `ADDRESS NAME`.
    func pair(for name: String) -> String { address + " " + name }

    /// Returns the names on this hosts line that `addressesByName` maps only to other addresses.
    ///
    /// An entry of another IP version merely adds an address, unless that is a loopback address.
    func names(contradicting addressesByName: [String: [String]]) -> [String] {
      names.filter { name in
        guard let addresses = addressesByName[name], !addresses.contains(address) else { return false }
        return isLoopback || addresses.contains { Self.isIPv6($0) == Self.isIPv6(address) }
      }
    }

    private static func isIPv6(_ address: String) -> Bool { address.utf8.contains(ASCII.colon) }

    private static func lowercased(_ byte: UInt8) -> UInt8 {
      guard (UInt8(ascii: "A")...UInt8(ascii: "Z")).contains(byte) else { return byte }
      return byte - UInt8(ascii: "A") + UInt8(ascii: "a")
    }
  }
}
