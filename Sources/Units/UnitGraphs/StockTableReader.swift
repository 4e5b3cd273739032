internal import SystemdUnits

/// Reads the words of `StockKnowledge.table`.
struct StockTableReader {
  var facts: [String: DependencyFacts] = [:]
  var aliases: [String: String] = [:]

  mutating func read(_ table: String) {
    var current = ""
    for word in table.utf8.split(whereSeparator: { $0 <= 0x20 }).map({ Substring($0) }) {
      if word.hasPrefix("==") {
        aliases[current] = String(word.dropFirst(2))
        facts[current] = nil
      } else if let equals = word.firstIndex(of: "="), equals == word.index(after: word.startIndex) {
        apply(word[word.startIndex], String(word[word.index(after: equals)...]), to: current)
      } else {
        // A package names a target again, to link its units into it.
        current = aliases[String(word)] ?? String(word)
        if facts[current] == nil, let name = UnitName(current) {
          facts[current] = DependencyFacts(name: name)
          facts[current]?.triggered = Self.standardTrigger(of: name)
        }
      }
    }
  }

  private static func standardTrigger(of name: UnitName) -> (name: String, setting: Int32)? {
    switch name.type {
    case .socket, .timer, .path: (name.withoutType + ".service", -1)
    case .automount: (name.withoutType + ".mount", -1)
    default: nil
    }
  }

  private static let kinds: [Character: DependencyKind] = [
    "R": .requires, "Q": .requisite, "W": .wants, "B": .bindsTo, "P": .partOf, "C": .conflicts, "a": .after,
    "b": .before, "U": .upholds,
  ]

  private mutating func apply(_ letter: Character, _ value: String, to unit: String) {
    if let kind = Self.kinds[letter] {
      facts[unit]?.declared.append(.init(kind: kind, name: value, setting: -1))
      return
    }
    switch letter {
    case "M": facts[unit]?.mounts.append(.init(path: value, isRequired: true, setting: -1))
    case "I": facts[unit]?.installed.append(.init(kind: .wants, name: value, setting: -1))
    case "u": facts[unit]?.triggered = (value, -1)
    case "A": if ValueReading.boolean(value) == true { facts[unit]?.triggered = nil }
    case "L": facts[unit]?.sliceName = value
    case "S":
      facts[unit]?.implied.append(.init(kind: .wants, name: value, setting: -1))
      facts[unit]?.implied.append(.init(kind: .after, name: value, setting: -1))
    case "D" where value == "no":
      facts[unit]?.hasDefaultDependencies = false
      // The table has a bus name without the type, and only Type=dbus waits for the bus, which starts after the early boot.
      facts[unit]?.implied.removeAll { $0.name == "dbus.socket" }
    case "D" where value == "dbus":
      facts[unit]?.implied.append(.init(kind: .requires, name: "dbus.socket", setting: -1))
      facts[unit]?.implied.append(.init(kind: .after, name: "dbus.socket", setting: -1))
    case "D" where value == "masked": facts[unit] = nil
    default: break
    }
  }
}
