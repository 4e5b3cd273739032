/// The host's own lines of hosts(5), and how the names of a release join them.
///
/// The release's lines are a block at the top. The resolver returns every address of a name, and prefers a loopback address, so
/// a line that contradicts them cannot stay in effect. It becomes a comment until they go, and the block has its other names.
struct HostsText {
  private static let begin: [UInt8] = Array(
    "# BEGIN imagegen. Edit the profile, or add your own lines below.".utf8)
  private static let end: [UInt8] = Array("# END imagegen".utf8)
  private static let replaced: [UInt8] = Array("# replaced by imagegen: ".utf8)

  /// As they were before any release. The last one is what follows the last line break.
  private var lines: [ArraySlice<UInt8>] = []

  init(_ text: [UInt8]) {
    var all: [ArraySlice<UInt8>] = text.split(separator: 10, omittingEmptySubsequences: false)
    // Without both marks, nothing says which lines are not the host's.
    if let first = all.firstIndex(of: Self.begin[...]), let last = all[first...].firstIndex(of: Self.end[...])
    {
      all.removeSubrange(first...last)
    }
    lines = all.map { $0.starts(with: Self.replaced) ? $0.dropFirst(Self.replaced.count) : $0 }
  }

  /// The file beside a release's own, which may be empty.
  func merged(with names: [UInt8]) -> [UInt8] {
    var block: [Entry] = Self.entries(in: names)
    let owners: [String: [String]] = Self.addresses(in: block)
    var (rest, others): ([[UInt8]], [Entry]) = ([], [])
    var present: Set<String> = []
    for line in lines {
      let entry: Entry = Entry(line)
      let lost: [String] = entry.names(against: owners)
      rest.append((lost.isEmpty ? [] : Self.replaced) + line)
      guard let name = lost.first else {
        if !block.isEmpty { present.formUnion(entry.pairs) }
        continue
      }
      others.append(Entry(entry.address, entry.names.filter { !lost.contains($0) }))
      // `hostname -f` prints the first name of the first line that has the host's name.
      if entry.isLoopback, entry.names[0].hasPrefix(name + ".") {
        for index in block.indices where block[index].names[0] == name {
          block[index].names.insert(entry.names[0], at: 0)
        }
      }
    }
    // A daemon would bind an address twice that the resolver returns twice.
    var head: [[UInt8]] = []
    for entry in block.filter({ !$0.isLoopback || !present.contains($0.pairs[0]) }) + others {
      let names: [String] = entry.names.filter { present.insert(entry.pair($0)).inserted }
      if !names.isEmpty { head.append(Array(([entry.address] + names).joined(separator: " ").utf8)) }
    }
    if !head.isEmpty { head = [Self.begin] + head + [Self.end] }
    return Array((head + rest).joined(separator: [10]))
  }

  /// The lines that would become comments, and that the names of the release before neither had nor had replaced. Those of a
  /// loopback address do not count: most hosts have one for their own name.
  func lines(contradicting names: [UInt8], after former: [UInt8]) -> [String] {
    let (owners, earlier): ([String: [String]], [String: [String]]) = (
      Self.addresses(in: Self.entries(in: names)), Self.addresses(in: Self.entries(in: former))
    )
    return lines.filter { line in
      let entry: Entry = Entry(line)
      return !entry.isLoopback && entry.names(against: owners).contains { earlier[$0] == nil }
    }.map { String(decoding: $0, as: UTF8.self) }
  }

  /// Each address with each of its names.
  static func addressNamePairs(in text: [UInt8]) -> Set<String> {
    Set(entries(in: text).flatMap { $0.pairs })
  }

  private static func entries(in text: [UInt8]) -> [Entry] {
    text.split(separator: 10).map { Entry($0) }.filter { !$0.names.isEmpty }
  }

  /// By name. What `localhost` is remains for the host to say.
  private static func addresses(in entries: [Entry]) -> [String: [String]] {
    var found: [String: [String]] = [:]
    for entry in entries where !entry.isLoopback {
      for name in entry.names { found[name, default: []].append(entry.address) }
    }
    return found
  }

  private struct Entry {
    let address: String
    /// In lower case, as the resolver compares them.
    var names: [String]

    init(_ address: String, _ names: [String]) { (self.address, self.names) = (address, names) }

    init(_ line: ArraySlice<UInt8>) {
      let words: [String] = line.prefix { $0 != 35 }.split { $0 <= 32 }.map { word in
        String(decoding: word.map { (65...90).contains($0) ? $0 + 32 : $0 }, as: UTF8.self)
      }
      self.init(words.first ?? "", Array(words.dropFirst()))
    }

    var isLoopback: Bool { address == "::1" || address.hasPrefix("127.") }
    var pairs: [String] { names.map { pair($0) } }
    func pair(_ name: String) -> String { address + " " + name }

    /// Its names that have other addresses. An address of the other family only adds to those.
    func names(against owners: [String: [String]]) -> [String] {
      names.filter { name in
        guard let wanted = owners[name], !wanted.contains(address) else { return false }
        return isLoopback || wanted.contains { $0.utf8.contains(58) == address.utf8.contains(58) }
      }
    }
  }
}
