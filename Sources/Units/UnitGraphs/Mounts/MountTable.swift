internal import Diagnostics
internal import SystemdUnits

/// A table from whose lines one of systemd's generators makes units. Its raw value is its path among a set's entries.
public enum MountTable: String, CaseIterable, Sendable {
  case fstab = "/etc/fstab"
  case crypttab = "/etc/crypttab"

  /// A line that is neither empty nor a comment.
  struct Line {
    let span: Span
    /// The text and the place of each column.
    let fields: [(text: String, span: Span)]

    subscript(column: Int) -> String? { column < fields.count ? fields[column].text : nil }

    func options(inColumn column: Int) -> MountOptions {
      column < fields.count ? MountOptions(fields[column].text, at: fields[column].span) : MountOptions("")
    }
  }

  public init?(fileName: Substring) { self.init(rawValue: "/etc/" + fileName) }

  public var fileName: String { String(rawValue.dropFirst("/etc/".count)) }

  /// Returns what the generator writes for a table's text.
  func units(from bytes: [UInt8], source: SourceID, version: SystemdVersion) -> [TableUnits] {
    Self.lines(of: bytes, source: source).compactMap { line in
      switch self {
      case .fstab: FstabLine(line, version: version)?.units
      case .crypttab: CrypttabLine(line, version: version)?.units
      }
    }
  }

  /// Returns the path of the device that a column names, which may do so with a tag such as `UUID=`.
  static func devicePath(_ text: String) -> String {
    for tag in ["UUID", "LABEL", "PARTUUID", "PARTLABEL"] where text.hasPrefix(tag + "=") {
      let value = text.dropFirst(tag.count + 1).filter { $0 != "\"" && $0 != "'" }
      // udev escapes all other ASCII characters in the names of its links.
      let encoded = value.map { character -> String in
        guard let byte = character.asciiValue, !character.isLetter, !character.isNumber,
          !"#+-.:=@_".contains(character)
        else { return String(character) }
        return "\\x" + (byte < 16 ? "0" : "") + String(byte, radix: 16)
      }
      return "/dev/disk/by-\(tag.lowercased())/" + encoded.joined()
    }
    return text
  }

  private static func lines(of bytes: [UInt8], source: SourceID) -> [Line] {
    bytes.split(separator: UInt8(ascii: "\n")).compactMap { line in
      let words = line.split { $0 <= UInt8(ascii: " ") }
      guard let first = words.first, let last = words.last, first.first != UInt8(ascii: "#") else {
        return nil
      }
      return Line(
        span: Span(source: source, start: first.startIndex, end: last.endIndex),
        fields: words.map {
          (String(decoding: $0, as: UTF8.self), Span(source: source, start: $0.startIndex, end: $0.endIndex))
        })
    }
  }
}
