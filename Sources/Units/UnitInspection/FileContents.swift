internal import SystemdUnits

/// What is in a file whose name ends like a unit's. Outside of a root, other files have such names too: D-Bus and Avahi
/// have services of their own, and a repository may hold links as text.
enum FileContents {
  case unit
  /// systemd never sees the file.
  case foreign
  /// Git writes the target of a link into a file where links are switched off (git-config(1), core.symlinks).
  case link(target: String)

  private static let maximumPath = 4_096

  init(_ bytes: [UInt8]) {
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
    // A file with neither a section nor a setting was never meant for systemd.
    let isForeign =
      lines.first.map { $0.starts(with: "[D-BUS Service]".utf8) || $0.starts(with: "<".utf8) } ?? false
      || (!lines.isEmpty
        && !lines.contains { $0.first == UInt8(ascii: "[") || $0.contains(UInt8(ascii: "=")) })
    self = isForeign ? .foreign : .unit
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
    for line in bytes.split(separator: 0x0a) {
      var text = line.drop { $0 == 0x20 || $0 == 0x09 }
      while let last = text.last, last <= 0x20 { text.removeLast() }
      guard let first = text.first, first != UInt8(ascii: "#"), first != UInt8(ascii: ";"),
        !TemplateLines.isControl(text)
      else { continue }
      return hasUnitSection(Array(text))
    }
    return false
  }

  /// Whether a text is a drop-in for a service: it says neither what the service is nor what it runs.
  static func isDropIn(_ bytes: [UInt8], for unit: UnitName) -> Bool {
    unit.type == .service && !sections(of: bytes).contains(.unit)
      && !bytes.split(separator: 0x0a).contains { $0.starts(with: "Exec".utf8) }
  }

  /// Whether a text has a section that only units have: many languages have files named `user.service` or `x.target`.
  static func hasUnitSection(_ bytes: [UInt8]) -> Bool { !sections(of: bytes).isEmpty }

  /// The sections of a text that units may have.
  static func sections(of bytes: [UInt8]) -> Set<UnitSection> {
    Set(
      bytes.split(separator: 0x0a).compactMap { line in
        let text = line.drop { $0 == 0x20 || $0 == 0x09 }
        guard text.first == UInt8(ascii: "["), let end = text.firstIndex(of: UInt8(ascii: "]")) else {
          return nil
        }
        return UnitSection(rawValue: String(decoding: text[(text.startIndex + 1)..<end], as: UTF8.self))
      })
  }
}
