internal import Diagnostics
internal import SystemdUnits

/// What is at a place in a unit file, which may be half typed.
struct UnitCursor {
  enum Part {
    case comment
    case header
    case key(hasEquals: Bool)
    case value
    /// Behind a `%` that starts one.
    case specifier
  }

  private(set) var part = Part.key(hasEquals: false)
  /// The word at the place, within one line; empty between words.
  private(set) var word: Range<Int>
  /// `nil` in sections that systemd does not read.
  let section: UnitSection?
  /// As written, also where systemd does not read them.
  let sectionName: String?
  private(set) var key: String?
  /// Of the line's directive.
  private(set) var manual: DirectiveManual?

  init(at offset: Int, in bytes: [UInt8]) {
    let source = UnitSource(bytes, source: SourceID(index: 0))
    sectionName = source.sections.last { $0.text.lowerBound < offset }?.name
    let section = sectionName.flatMap(UnitSection.init(rawValue:))
    self.section = section
    word = Self.word(at: offset, in: bytes[...], endedBy: "=")
    let isOnLastLine = offset == bytes.count && bytes.last != 10 && bytes.last != 13
    switch (isOnLastLine ? source.elements.last : source.elements.first { $0.range.contains(offset) })?.kind {
    case .comment: part = .comment
    case .section, .stray(.malformedSection): part = .header
    case .assignment(let index):
      let assignment = source.assignments[index]
      key = assignment.key
      if let section, let directive = DirectiveCatalogue.standard.directive(assignment.key, in: section) {
        manual = DirectiveManual(directive, in: section)
      }
      let equals = bytes[assignment.keyRange.lowerBound...].firstIndex(of: UInt8(ascii: "="))
      if let equals, equals < offset {
        readValue(bytes[(equals + 1)...], at: offset)
      } else {
        part = .key(hasEquals: true)
      }
    default: break
    }
  }

  /// Whether the directive's values are names of units.
  var takesUnits: Bool {
    let kinds: [DirectiveKind] = [.units, .unit, .service, .sockets, .slice]
    return manual.map { kinds.contains($0.directive.kind) } ?? false
  }

  private mutating func readValue(_ value: ArraySlice<UInt8>, at offset: Int) {
    let signs = value[..<offset].reversed().prefix { $0 == UInt8(ascii: "%") }.count
    let isPercentage = value[..<offset].dropLast(signs).last.map { (48...57).contains($0) } ?? false
    // Editors may also ask for the definition here, as of `%i` in a unit's name.
    let hasLetter = value[offset...].first.map { (97...122).contains($0 | 0x20) } ?? false
    if signs % 2 == 1, !isPercentage, !hasLetter {
      part = .specifier
      word = (offset - 1)..<offset
      return
    }
    part = .value
    word = Self.word(at: offset, in: value, endedBy: "\"'")
    // The backslash that continues a line.
    if word.upperBound > offset, value[word].last == UInt8(ascii: "\\") { word = word.dropLast() }
  }

  private static func word(at offset: Int, in bytes: ArraySlice<UInt8>, endedBy signs: String) -> Range<Int> {
    let isOfWord = { (byte: UInt8) in (0x21...0x7e).contains(byte) && !signs.utf8.contains(byte) }
    let start = offset - bytes[..<offset].reversed().prefix(while: isOfWord).count
    return start..<(offset + bytes[offset...].prefix(while: isOfWord).count)
  }
}
