/// What may be written at a place in a profile.
public struct ProfileProposals {
  public struct Word {
    public let text: String
    /// What it sets, if it is a key of the language.
    public let summary: String?
  }

  /// The half-typed word that a proposal replaces.
  public let bytes: Range<Int>
  public let words: [Word]
  /// Whether the words are keys that lack their colon.
  public let needsColon: Bool

  /// Takes the place of the half-typed word, which may be empty or another key's twin.
  private static let marker = "imagegen-cursor"

  public init?(at offset: Int, in text: [UInt8], of file: ProfileFile) {
    let start = offset - text[..<offset].reversed().prefix(while: Self.isOfWord).count
    let end = offset + text[offset...].prefix(while: Self.isOfWord).count
    let before = text[..<start].reversed().first { $0 != UInt8(ascii: " ") }
    let isFirstOnLine = before == nil || before == UInt8(ascii: "\n")
    let hasColon = text[end...].first { !"+=".utf8.contains($0) } == UInt8(ascii: ":")
    // What is being typed is seldom YAML yet: try what it may lack.
    let endings = hasColon ? [""] : isFirstOnLine ? [": ", ""] : ["", "]", "}", "]}", "}}", "}]"]
    for ending in endings {
      let whole = Array(text[..<start]) + Array((Self.marker + ending).utf8) + Array(text[end...])
      guard let cursor = ProfileCursor(at: start + 1, in: whole, of: file), cursor.bytes.lowerBound == start
      else { continue }
      self.init(cursor, bytes: start..<end, hasColon: hasColon, file: file)
      return
    }
    return nil
  }

  private init(_ cursor: ProfileCursor, bytes: Range<Int>, hasColon: Bool, file: ProfileFile) {
    self.bytes = bytes
    let names = cursor.named.keys.sorted().map { Word(text: $0, summary: nil) }
    switch cursor.part {
    case .key(let others):
      let fields = cursor.place.fields(beside: others).map { $0.field }
      var keys = fields.map { Word(text: $0.name, summary: $0.summary) }
      // A key that has its colon may have an operator already.
      if !hasColon, case .profile(let kind, _) = file, kind.isComposed {
        for field in fields where field.needsExplicitReplacement && !others.contains(field.name) {
          keys.append(Word(text: field.name + "+", summary: "Adds to the inherited \(field.name)."))
          keys.append(Word(text: field.name + "=", summary: "Replaces the inherited \(field.name)."))
        }
      }
      var taken = Set(others)
      words = (keys + names).filter { taken.insert($0.text).inserted }
      needsColon = !hasColon
    case .value:
      words = cursor.place.choices.map { Word(text: $0, summary: nil) } + names
      needsColon = false
    }
  }

  private static func isOfWord(_ byte: UInt8) -> Bool {
    (97...122).contains(byte | 0x20) || (48...57).contains(byte) || "-_".utf8.contains(byte)
  }
}
