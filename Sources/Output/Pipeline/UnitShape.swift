internal import Diagnostics
internal import NodeUnits
internal import SystemdUnits

/// A node's units as a key. Equal shapes differ at most in their profile lines and in values that name the node; neither
/// orders units or changes a sandbox.
struct UnitShape: Hashable, Sendable {
  let units: [UnitFile]
  /// Bytes of the values that count. Comparing units is much quicker than hashing them.
  private let length: Int

  init(_ units: [UnitFile]) {
    self.units = units
    var length = 0
    for section in units.lazy.flatMap(\.sections) {
      for directive in section.directives where !directive.namesNode { length += directive.value.utf8.count }
    }
    self.length = length
  }

  func hash(into hasher: inout Hasher) { hasher.combine(length) }

  static func == (left: UnitShape, right: UnitShape) -> Bool {
    left.length == right.length
      && left.units.elementsEqual(right.units) { left, right in
        left.name == right.name && left.sections.elementsEqual(right.sections, by: isAlike)
      }
  }

  private static func isAlike(_ left: UnitFile.Section, _ right: UnitFile.Section) -> Bool {
    left.name == right.name
      && left.directives.elementsEqual(right.directives) {
        $0.key == $1.key && ($0.value == $1.value || $0.namesNode)
      }
  }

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
