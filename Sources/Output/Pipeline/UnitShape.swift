internal import Diagnostics
internal import NodeUnits
internal import SystemdUnits

/// A node's units as a key. Equal shapes differ at most in their profile lines and in values that name the node; neither
/// orders units or changes a sandbox.
struct UnitShape: Hashable, Sendable {
  let units: [UnitFile]
  /// All that counts. Each kind of part ends with a byte of its own, which UTF-8 does not have.
  private let key: ByteKey

  init(_ units: [UnitFile]) {
    var bytes: [UInt8] = []
    bytes.reserveCapacity(2048 * units.count)
    func add(_ part: String, end: UInt8) {
      bytes.append(text: part)
      bytes.append(end)
    }
    for unit in units {
      add(unit.name, end: 0xff)
      for section in unit.sections {
        add(section.name, end: 0xfe)
        for directive in section.directives {
          add(directive.key, end: 0xfd)
          if !directive.namesNode { add(directive.value, end: 0xfc) }
          if let rule = directive.ignoredRule { add(rule.description, end: 0xfb) }
        }
      }
    }
    self.units = units
    key = ByteKey(bytes)
  }

  func hash(into hasher: inout Hasher) { hasher.combine(key) }

  static func == (left: UnitShape, right: UnitShape) -> Bool { left.key == right.key }

  /// For each profile line of these units, that of an equal shape; `nil` unless every line has exactly one.
  func lines(in other: UnitShape) -> [Span: Span]? {
    var lines: [Span: Span] = [:]
    for (own, other) in zip(units.flatMap(\.sections), other.units.flatMap(\.sections)) {
      for index in own.directives.indices {
        switch (own.directives[index].origin.span, other.directives[index].origin.span) {
        case (nil, nil): continue
        case (let own?, let other?) where lines.updateValue(other, forKey: own) ?? other == other: continue
        default: return nil
        }
      }
    }
    return lines
  }
}
