/// The eleven types of unit that systemd knows (systemd(1), "CONCEPTS").
public enum UnitType: String, CaseIterable, Hashable, Sendable {
  case service, socket, target, device, mount, automount, swap, timer, path, slice, scope

  /// Whether an alias may point to a unit of this type (systemd.unit(5): not mount, slice, swap,
  /// scope or device, whose names say what they are).
  public var mayHaveAliases: Bool {
    switch self {
    case .service, .socket, .target, .timer, .path: true
    case .device, .mount, .automount, .swap, .slice, .scope: false
    }
  }
}

/// A valid unit name: `prefix.type`, the template `prefix@.type` or its instance
/// `prefix@instance.type` (systemd.unit(5), "DESCRIPTION").
public struct UnitName: Hashable, Comparable, Sendable, CustomStringConvertible {
  /// The longest name in bytes (`UNIT_NAME_MAX` less its NUL).
  public static let maximumLength = 255

  /// The whole name.
  public let description: String
  /// What follows the last dot.
  public let type: UnitType
  /// Offset of the first `@`, or 0 if there is none. A host may have millions of names, so it takes one byte.
  private let atOffset: UInt8

  private var at: Int? { atOffset == 0 ? nil : Int(atOffset) }

  /// Checks and takes a name: at most 255 bytes, a known type behind the last dot, before it
  /// ASCII letters, digits and `:-_.\`, and a prefix before the first `@`; `nil` for any other text.
  public init?(_ text: String) {
    let utf8: String.UTF8View = text.utf8
    let bytes = utf8.span
    guard bytes.count <= Self.maximumLength else { return nil }
    var (at, dot): (Int?, Int) = (nil, 0)
    for offset in bytes.indices {
      switch bytes[offset] {
      case UInt8(ascii: "."): dot = offset
      case UInt8(ascii: "@"): at = at ?? offset
      case let byte: guard UnitEscaping.isAllowed(byte) else { return nil }
      }
    }
    let length: Int = bytes.count - dot - 1
    guard dot > 0,
      let type = UnitType.allCases.first(where: {
        $0.rawValue.utf8.count == length && text.hasSuffix($0.rawValue)
      })
    else { return nil }
    if at == 0 { return nil }
    self.description = text
    self.type = type
    atOffset = UInt8(at ?? 0)
  }

  // The rest follows from the name.
  public static func == (left: Self, right: Self) -> Bool { left.description == right.description }

  public func hash(into hasher: inout Hasher) { hasher.combine(description) }

  /// Makes the name of a plain unit or, with an instance, of a template's instance. `instance` is
  /// escaped text; the empty one names the template itself. `nil` when the parts give no valid name.
  public init?(prefix: String, instance: String? = nil, type: UnitType) {
    self.init(prefix + (instance.map { "@" + $0 } ?? "") + "." + type.rawValue)
  }

  /// The unit that mounts or automounts `path`, or that swaps on it: `/srv/data` is
  /// `srv-data.mount`. `nil` when the path is relative, climbs with `..` or gives too long a name.
  public init?(path: String, type: UnitType) {
    guard let escaped = UnitEscaping.escape(path: path) else { return nil }
    self.init(escaped + "." + type.rawValue)
  }

  /// The unit that a file looks like although systemd does not read it: web.service for `web.SERVICE`,
  /// `web.service.txt` and `web.service~`. `nil` for names of units and for all others.
  public static func resembled(by file: String) -> UnitName? {
    guard UnitName(file) == nil else { return nil }
    let parts = file.split(separator: ".", omittingEmptySubsequences: false)
    for index in parts.indices.dropFirst().reversed() {
      let word = parts[index].lowercased()
      let type = word.hasSuffix("~") ? String(word.dropLast()) : word
      guard UnitType(rawValue: type) != nil else { continue }
      return UnitName(parts[..<index].joined(separator: ".") + "." + type)
    }
    return nil
  }

  /// The text before the first `@`, or before the type.
  public var prefix: String {
    let end = at ?? (description.utf8.count - type.rawValue.utf8.count - 1)
    return String(decoding: description.utf8.prefix(end), as: UTF8.self)
  }

  /// The escaped text between `@` and the type; empty for a template, `nil` for a plain unit.
  public var instance: String? {
    guard let at else { return nil }
    let rest = description.utf8.dropFirst(at + 1).dropLast(type.rawValue.utf8.count + 1)
    return String(decoding: rest, as: UTF8.self)
  }

  /// Whether this is `prefix@.type`.
  public var isTemplate: Bool {
    at.map { $0 + 2 + type.rawValue.utf8.count == description.utf8.count } ?? false
  }

  /// Whether this is `prefix@instance.type`.
  public var isInstance: Bool { at != nil && !isTemplate }

  /// The template of an instance; `nil` for other names.
  public var template: UnitName? {
    isInstance ? UnitName(prefix: prefix, instance: "", type: type) : nil
  }

  /// The instance of a template for escaped text; `nil` for other names or text that does not fit.
  public func instantiated(_ instance: String) -> UnitName? {
    isTemplate && !instance.isEmpty ? UnitName(prefix: prefix, instance: instance, type: type) : nil
  }

  /// Returns the unit that this name means in a dependency of another. A bare template means its instance of the other's
  /// instance or, for a plain unit, of its prefix.
  public func resolved(in unit: UnitName) -> UnitName {
    guard isTemplate else { return self }
    return instantiated(unit.instance.flatMap { $0.isEmpty ? nil : $0 } ?? unit.prefix) ?? self
  }

  /// The name without its type, which is what `%N` expands to before unescaping.
  public var withoutType: String {
    String(decoding: description.utf8.dropLast(type.rawValue.utf8.count + 1), as: UTF8.self)
  }

  public static func < (left: UnitName, right: UnitName) -> Bool {
    left.description < right.description
  }
}
