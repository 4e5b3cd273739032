internal import Diagnostics

/// The entries of a text that can be read although others cannot. Each keeps its place, as the rest becomes blanks.
public struct YAMLSalvage {
  /// A line, and the lines below it that are indented further or are the items of its list.
  private struct Block {
    let lines: ArraySlice<Range<Int>>
    var bytes: Range<Int> { lines[lines.startIndex].lowerBound..<lines[lines.endIndex - 1].upperBound }
  }

  public private(set) var bytes: [UInt8]
  /// The keys that lead to each entry that was left out.
  public private(set) var lost: [[String]] = []

  /// `defaults.access.user` is the deepest key that says how a node is reached.
  private static let depth: Int = 3

  public init(_ text: [UInt8]) {
    bytes = text
    let lines: [Range<Int>] = text.split(separator: 10).map(\.indices)
    dropTheirSide(of: lines)
    keep(
      lines.filter { line in bytes[line].first { $0 > 32 }.map { $0 != UInt8(ascii: "#") } ?? false }[...],
      below: [])
  }

  /// Of a merge conflict, the side of this checkout stays.
  private mutating func dropTheirSide(of lines: [Range<Int>]) {
    var isTheirs: Bool = false
    for line in lines {
      let isMarker = { [text = bytes[line]] (sign: Character) in
        text.starts(with: String(repeating: sign, count: 7).utf8)
      }
      let isEnd: Bool = isMarker(">")
      isTheirs = isTheirs || isMarker("=") || isMarker("|")
      if isTheirs || isMarker("<") { blank(line) }
      if isEnd { isTheirs = false }
    }
  }

  private mutating func keep(_ lines: ArraySlice<Range<Int>>, below path: [String]) {
    var seen: Set<String> = []
    // Both before any line becomes blanks.
    let blocks: [Block] = blocks(of: lines)
    let level: Int? = lines.first.map(indentation)
    for block in blocks {
      let head: Range<Int> = block.lines[block.lines.startIndex]
      let key: String = key(of: head)
      let fits: Bool = indentation(head) == level && seen.insert(key).inserted
      if fits, entry(in: block.bytes) != nil { continue }
      if fits, path.count + 1 < Self.depth, block.lines.count > 1, entry(in: head)?.value.isNull == true {
        keep(block.lines.dropFirst(), below: path + [key])
        continue
      }
      // A line that is indented by mistake may be meant as an entry of its own.
      lost += block.lines.map { path + [self.key(of: $0)] }
      block.lines.forEach { blank($0) }
    }
  }

  private func blocks(of lines: ArraySlice<Range<Int>>) -> [Block] {
    var (blocks, rest): ([Block], ArraySlice<Range<Int>>) = ([], lines)
    while let head = rest.first {
      let depth: Int = indentation(head)
      let count: Int = rest.dropFirst().prefix { line in
        indentation(line) > depth
          || indentation(line) == depth && "-]}".utf8.contains(bytes[line.lowerBound + depth])
      }.count
      blocks.append(Block(lines: rest.prefix(count + 1)))
      rest = rest.dropFirst(count + 1)
    }
    return blocks
  }

  private func key(of line: Range<Int>) -> String {
    String(
      decoding: bytes[line].drop { $0 <= 32 }.prefix { $0 > 32 && $0 != UInt8(ascii: ":") }, as: UTF8.self)
  }

  private func indentation(_ line: Range<Int>) -> Int { bytes[line].prefix { $0 <= 32 }.count }

  private func entry(in range: Range<Int>) -> YAMLEntry? {
    let parsed: Checked<YAMLNode> = YAMLDocument.parse(Array(bytes[range]), source: SourceID(index: 0))
    guard !parsed.report.hasErrors, case .mapping(let entries)? = parsed.value?.content else { return nil }
    return entries.first
  }

  private mutating func blank(_ line: Range<Int>) {
    bytes.replaceSubrange(line, with: repeatElement(32, count: line.count))
  }
}
