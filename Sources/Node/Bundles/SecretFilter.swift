internal import Encodings

/// Replaces secrets in text with a mark, also where a program has encoded them, or has printed only a long part.
///
/// Encodings with one result, such as Base64, are searched for. Escapes, which every program chooses differently, are undone in
/// the text instead.
public struct SecretFilter {
  /// Four bytes of a needle.
  private struct Block {
    let needle: Int
    let offset: Int
    /// The block before it in its bucket, or -1.
    let next: Int
  }

  public static let mark: String = "[secret]"
  /// Bytes of the shortest value, of a part of a value, and of a part that a line end has cut off. Fewer would be found in any text.
  private static let (shortestValue, shortestPart, shortestEnd): (Int, Int, Int) = (4, 16, 8)
  /// Larger values are files that nobody encodes for a message.
  private static let largestEncoded: Int = 64 << 10

  private var needles: [[UInt8]] = []
  private var blocks: [Block] = []
  private var buckets: [Int] = [Int](repeating: -1, count: 1 << 16)

  public init() {}

  public mutating func add(_ secret: [UInt8]) {
    let value: [UInt8] = Self.trimmed(secret[...])
    guard value.count >= Self.shortestValue, !needles.contains(value) else { return }
    index(value)
    guard secret.count <= Self.largestEncoded else { return }
    var forms: [[UInt8]] = value.split(separator: 10).map { Self.trimmed($0) }.filter {
      (Self.shortestEnd..<Self.shortestPart).contains($0.count)
    }
    // The first bytes of a binary key may look like white space.
    for bytes in [value, secret] {
      forms += [Base64.standard(bytes), Base64.urlSafe(bytes)]
      forms += [Hexadecimal.digits(bytes), Hexadecimal.digits(bytes, isUppercase: true)]
    }
    forms += Self.withinBase64(value)
    // As SQL, CSV and shells quote.
    for quoted in ["''", "\"\"", "'\\''", "'\"'\"'"].map({ Array($0.utf8) }) where value.contains(quoted[0]) {
      forms.append(value.flatMap { $0 == quoted[0] ? quoted : [$0] })
    }
    for form in forms where form.count > Self.shortestValue + 1 && !needles.contains(form) { index(form) }
  }

  /// Text of whole lines, with a mark for each secret.
  public func blanked(_ text: [UInt8]) -> [UInt8] {
    var result: [UInt8] = []
    var done: Int = 0
    for range in secrets(in: text) {
      result += text[done..<range.lowerBound]
      result += Self.mark.utf8
      done = range.upperBound
    }
    return done == 0 ? text : result + text[done...]
  }

  /// Where they are, in order and without overlaps.
  public func secrets(in text: [UInt8]) -> [Range<Int>] {
    guard !needles.isEmpty else { return [] }
    var merged: [Range<Int>] = []
    for range in matches(in: text, depth: 2).sorted(by: { $0.lowerBound < $1.lowerBound }) {
      if let last = merged.last, last.upperBound >= range.lowerBound {
        merged[merged.count - 1] = last.lowerBound..<max(last.upperBound, range.upperBound)
      } else {
        merged.append(range)
      }
    }
    return merged
  }

  /// - Parameter depth: How many escapes may lie over each other, as with a URL in JSON.
  private func matches(in text: [UInt8], depth: Int) -> [Range<Int>] {
    var found: [Range<Int>] = literalMatches(in: text)
    for escape in TextEscape.allCases where depth > 0 {
      guard let (plain, origins) = escape.undone(in: text) else { continue }
      found += matches(in: plain, depth: depth - 1).map { origins[$0.lowerBound]..<origins[$0.upperBound] }
    }
    return found
  }

  private func literalMatches(in text: [UInt8]) -> [Range<Int>] {
    var found: [Range<Int>] = []
    var position: Int = 0
    while position + 4 <= text.count {
      var (link, furthest): (Int, Int) = (buckets[Self.bucket(text, position)], position)
      while link >= 0 {
        if let range = match(of: blocks[link], in: text, at: position) {
          found.append(range)
          furthest = max(furthest, range.upperBound - Self.shortestPart)
        }
        link = blocks[link].next
      }
      position = furthest + 1
    }
    return found
  }

  /// All that the text has in common with a needle around a block, if that is enough.
  private func match(of block: Block, in text: [UInt8], at position: Int) -> Range<Int>? {
    let (needle, shift): ([UInt8], Int) = (needles[block.needle], position - block.offset)
    var (start, end): (Int, Int) = (position, position)
    while end < text.count, end - shift < needle.count, text[end] == needle[end - shift] { end += 1 }
    guard end - position >= 4 else { return nil }
    while start > 0, start > shift, text[start - 1] == needle[start - 1 - shift] { start -= 1 }
    let isCutOff: Bool =
      start == shift && (end == text.count || text[end] == 10)
      || end - shift == needle.count && (start == 0 || text[start - 1] == 10)
    guard end - start >= min(isCutOff ? Self.shortestEnd : Self.shortestPart, needle.count) else {
      return nil
    }
    // Lines stay lines.
    while start < end, text[start] == 10 { start += 1 }
    while start < end, text[end - 1] == 10 { end -= 1 }
    return start < end ? start..<end : nil
  }

  /// Each part that is long enough has one of these blocks.
  private mutating func index(_ needle: [UInt8]) {
    var previous: Int = -1
    for offset in Array(stride(from: 0, to: needle.count - 4, by: 8)) + [needle.count - 4] {
      let bucket: Int = Self.bucket(needle, offset)
      // A run of equal bytes needs one block, and would make each search as long as it is.
      if bucket == previous, offset < needle.count - 4 { continue }
      blocks.append(Block(needle: needles.count, offset: offset, next: buckets[bucket]))
      (buckets[bucket], previous) = (blocks.count - 1, bucket)
    }
    needles.append(needle)
  }

  private static func bucket(_ bytes: [UInt8], _ offset: Int) -> Int {
    var word: UInt32 = 0
    for index in offset..<offset + 4 { word = word << 8 | UInt32(bytes[index]) }
    return Int((word &* 2_654_435_761) >> 16)
  }

  /// The digits that depend on the value alone, wherever it stands in a longer text, such as `user:password`.
  private static func withinBase64(_ value: [UInt8]) -> [[UInt8]] {
    (0..<3).flatMap { (lead: Int) -> [[UInt8]] in
      let bytes: [UInt8] = [UInt8](repeating: 0, count: lead) + value
      let own: Range<Int> = (lead * 8 + 5) / 6..<bytes.count * 8 / 6
      return [Array(Base64.standard(bytes)[own]), Array(Base64.urlSafe(bytes)[own])]
    }
  }

  private static func trimmed(_ bytes: ArraySlice<UInt8>) -> [UInt8] {
    var bytes: ArraySlice<UInt8> = bytes.drop { $0 == 32 || (9...13).contains($0) }
    while let last = bytes.last, last == 32 || (9...13).contains(last) { bytes = bytes.dropLast() }
    return Array(bytes)
  }
}
