internal import Diagnostics
internal import Encodings
internal import SystemdUnits

/// What is in a file whose name ends like a unit's. Outside of a root, other files have such names too: D-Bus and Avahi
/// have services of their own, and a repository may hold links as text.
enum FileContents: Equatable {
  case unit
  /// systemd never sees the file.
  case foreign
  /// Git writes the target of a link into a file where links are switched off (git-config(1), core.symlinks).
  case link(target: String)

  private static let maximumPath = 4_096

  init(_ contents: [UInt8]) {
    let bytes = contents.removingByteOrderMark()
    // As most units start.
    if bytes.starts(with: "[Unit]".utf8) {
      self = .unit
      return
    }
    if let target = Self.link(bytes) {
      self = .link(target: target)
      return
    }
    let lines = bytes.split(separator: 0x0a).map { $0.drop { $0 == 0x20 || $0 == 0x09 || $0 == 0x0d } }
      .filter { !$0.isEmpty && $0.first != UInt8(ascii: "#") && $0.first != UInt8(ascii: ";") }
    let hasOtherHeader = lines.first.map { $0.starts(with: "[D-BUS Service]".utf8) } ?? false
    let isForeign = hasOtherHeader || !lines.isEmpty && !lines.contains(where: Self.isOnlyInUnits)
    self = isForeign || Self.hasForeignKeys(bytes) ? .foreign : .unit
  }

  /// Whether a text only shares a section's name with units, as the [Mount] files of GVfs do: it lacks what such a unit
  /// needs, and most of its keys are not even like systemd's.
  private static func hasForeignKeys(_ bytes: [UInt8]) -> Bool {
    guard sections(of: bytes).isDisjoint(with: [.unit, .install]) else { return false }
    let keys = bytes.split(separator: 0x0a).lazy.compactMap { line -> String? in
      guard let equals = line.firstIndex(of: UInt8(ascii: "=")), !"#;".utf8.contains(line[line.startIndex])
      else { return nil }
      return String(decoding: line[..<equals].filter { $0 > 0x20 }, as: UTF8.self)
    }.prefix(64)
    let essential = ["ExecSt", "What", "Where", "Listen", "On", "Path"]
    guard !keys.contains(where: { essential.contains(where: $0.hasPrefix) }) else { return false }
    let catalogue = DirectiveCatalogue.standard
    let names = catalogue.directives.map(\.name)
    let unknown = keys.count {
      catalogue.directives(namedLike: $0).isEmpty && SpellingHints.nearest(to: $0, among: names) == nil
    }
    return unknown >= 2 && unknown * 2 >= keys.count
  }

  /// Whether a line is a section of units, in any case, or a directive that other formats do not have.
  private static func isOnlyInUnits(_ line: ArraySlice<UInt8>) -> Bool {
    let word = String(
      decoding: line.prefix { $0 != UInt8(ascii: "=") }.filter { $0 > 0x20 && $0 < 0x7f }, as: UTF8.self)
    if word.hasPrefix("[") {
      return UnitSection.allCases.contains { word.lowercased().hasPrefix("[\($0.rawValue.lowercased())]") }
    }
    return line.contains(UInt8(ascii: "="))
      && SettingKey(rawValue: word).map { ![.type, .user, .group].contains($0) } ?? false
  }

  /// A name under which systemd would accept a text: its sections give the type, a mount's path the rest.
  static func unitName(for bytes: [UInt8]) -> String {
    let sections = sections(of: bytes)
    let type = UnitType.allCases.first { UnitSection(of: $0).map(sections.contains) ?? false } ?? .target
    let text = String(decoding: bytes, as: UTF8.self)
    let key = type == .swap ? "What=" : "Where="
    let path = text.split(whereSeparator: \.isNewline).last { $0.hasPrefix(key) }?.dropFirst(key.count)
    let name = path.flatMap { UnitEscaping.escape(path: String($0)) }
    return (name ?? (text.contains("%i") || text.contains("%I") ? "stdin@" : "stdin")) + "." + type.rawValue
  }

  private static func link(_ bytes: [UInt8]) -> String? {
    if bytes.starts(with: "/dev/null".utf8), bytes.count <= 10 { return "/dev/null" }
    guard bytes.count < maximumPath, bytes.contains(UInt8(ascii: "/")),
      !bytes.contains(where: {
        $0 <= 0x20 && $0 != 0x0a || $0 == UInt8(ascii: "=") || $0 == UInt8(ascii: "[")
      })
    else { return nil }
    let lines = bytes.split(separator: 0x0a)
    guard lines.count == 1, let line = lines.first else { return nil }
    let text = String(decoding: line, as: UTF8.self)
    return text.split(separator: "/").last.flatMap { UnitName(String($0)) } == nil ? nil : text
  }

  /// Whether a text starts as a unit does, comments and lines for the build aside. One that shows a unit does not.
  static func startsUnit(_ bytes: [UInt8]) -> Bool {
    guard hasUnitSection(bytes), !hasForeignKeys(bytes) else { return false }
    let elements = UnitSource(bytes, source: SourceID(index: 0), isTemplate: true).elements
    // A header that is misspelt or missing is worth a finding.
    return elements.first { $0.kind != .blank && $0.kind != .comment }.map { isOnlyInUnits(bytes[$0.text]) }
      ?? false
  }

  /// Whether a text is a drop-in for a service: it says neither what the service is nor what it runs.
  static func isDropIn(_ bytes: [UInt8], for unit: UnitName) -> Bool {
    unit.type == .service && !sections(of: bytes).contains(.unit)
      && !bytes.split(separator: 0x0a).contains { $0.starts(with: "Exec".utf8) }
  }

  /// Whether a text has a section that only units have: many languages have files named `user.service` or `x.target`.
  static func hasUnitSection(_ bytes: [UInt8]) -> Bool { !sections(of: bytes).isEmpty }

  /// Those of units, Quadlets and networkd that other formats rarely have.
  private static let headers: [[UInt8]] =
    (UnitSection.allCases.map(\.rawValue) + ["Container", "Pod", "Kube", "NetDev", "Match"])
    .map { Array("[\($0)]".utf8) }

  /// Whether a file is a text with such a header at the start of a line. All files of a project are asked.
  static func hasHeader(_ contents: [UInt8]) -> Bool {
    let bytes = contents.removingByteOrderMark()
    guard !bytes.prefix(1024).contains(0) else { return false }
    var rest: ArraySlice<UInt8> = bytes[...]
    while let start = rest.firstIndex(of: UInt8(ascii: "[")) {
      rest = bytes[(start + 1)...]
      if bytes[..<start].last(where: { $0 != 0x20 && $0 != 0x09 }) ?? 0x0a == 0x0a,
        headers.contains(where: bytes[start...].starts)
      {
        return true
      }
    }
    return false
  }

  /// The same for the first line that is neither a comment nor for a build.
  static func startsWithHeader(_ bytes: [UInt8]) -> Bool {
    UnitSource(bytes, source: SourceID(index: 0), isTemplate: true).elements
      .first { $0.kind != .blank && $0.kind != .comment }.map {
        headers.contains(where: bytes[$0.text].starts)
      } ?? false
  }

  /// The sections of a text that units may have.
  static func sections(of bytes: [UInt8]) -> Set<UnitSection> {
    Set(
      bytes.removingByteOrderMark().split(separator: 0x0a).compactMap { line in
        let text = line.drop { $0 == 0x20 || $0 == 0x09 }
        guard text.first == UInt8(ascii: "["), let end = text.firstIndex(of: UInt8(ascii: "]")) else {
          return nil
        }
        return UnitSection(rawValue: String(decoding: text[(text.startIndex + 1)..<end], as: UTF8.self))
      })
  }
}
