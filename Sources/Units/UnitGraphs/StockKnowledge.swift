public import SystemdUnits

/// What is known of units that were not read: those that every systemd ships, with what they say of one another, and
/// whether other packages may bring more. The linter and the simulator share it. Read once for all hosts of a run.
public struct StockKnowledge: Sendable {
  /// Which manager starts the units (systemd(1), `--system` and `--user`).
  public enum Manager: Sendable {
    case system, user
  }

  /// A whole system: the units of systemd 252, with the names that later versions add, and no others.
  public static let standard = StockKnowledge(table: table, .system)
  /// The same for the manager of a user.
  public static let user = StockKnowledge(table: userTable, .user)
  /// Nothing beyond what the manager makes itself: for a folder that is all there is.
  public static let none = StockKnowledge(table: "", .system)

  /// The same for some units of a system, such as a project's or a package's: any other unit may be installed.
  public var amongOthers: StockKnowledge {
    var knowledge = self
    knowledge.isOpen = !isClosed
    return knowledge
  }

  /// The same on a system that is known to bring these units as well.
  public func including(_ units: [String]) -> StockKnowledge {
    guard !units.isEmpty else { return self }
    let names = units.filter { facts[$0] == nil && aliases[$0] == nil }
    return StockKnowledge(table: ([source] + names).joined(separator: "\n"), manager)
  }

  /// Which manager starts the units.
  public let manager: Manager
  /// Whether units that nobody read may be installed as well.
  public private(set) var isOpen = false
  /// Whether the units are those of several directories, each of which is also linted by itself.
  public var isJoined: Bool = false
  /// Names of the units in all directories of the repository.
  public var projectUnits: Set<String> = []
  /// The services that settings in those directories name.
  public var namedInProject: Set<String> = []

  /// The graph of the stock units alone.
  let base: UnitGraph
  /// By node of `base`: whether it has default dependencies.
  let defaults: [Bool]
  /// Names that lead to another stock unit.
  let aliases: [String: String]
  let facts: [String: DependencyFacts]
  /// Whether nothing but the units at hand is known.
  public let isClosed: Bool

  /// Whether systemd ships a unit of this name, or its template.
  public func has(_ name: UnitName) -> Bool {
    let text = name.description
    return facts[text] != nil || aliases[text] != nil
      || name.template.map { facts[$0.description] != nil || aliases[$0.description] != nil } ?? false
  }

  /// All names, in order: what a misspelt one may have been meant to be.
  public let names: [String]
  /// Those of targets.
  let targets: [UnitName]
  private let source: String

  private init(table: String, _ manager: Manager) {
    self.manager = manager
    source = table
    var reader = StockTableReader()
    reader.read(table)
    facts = reader.facts
    aliases = reader.aliases
    isClosed = table.isEmpty
    names = (Array(reader.facts.keys) + Array(reader.aliases.keys)).sorted()
    targets = names.compactMap { UnitName($0) }.filter { $0.type == .target }
    var builder = GraphBuilder(
      stockFacts: reader.facts, aliases: reader.aliases, manager: manager, isClosed: table.isEmpty)
    builder.build(stock: reader.facts.sorted { $0.key < $1.key }.map(\.value))
    base = builder.graph
    defaults = builder.defaults
  }
}

/// Reads the words of `StockKnowledge.table`.
private struct StockTableReader {
  var facts: [String: DependencyFacts] = [:]
  var aliases: [String: String] = [:]
  private var links: [(unit: String, kind: DependencyKind, name: String)] = []

  mutating func read(_ table: String) {
    var current = ""
    for word in table.utf8.split(whereSeparator: { $0 <= 0x20 }).map({ Substring($0) }) {
      if word.hasPrefix("==") {
        aliases[current] = String(word.dropFirst(2))
        facts[current] = nil
      } else if let equals = word.firstIndex(of: "="), equals == word.index(after: word.startIndex) {
        apply(word[word.startIndex], String(word[word.index(after: equals)...]), to: current)
      } else {
        current = String(word)
        if let name = UnitName(current) {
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
    case "u": facts[unit]?.triggered = (value, -1)
    case "A": if ValueReading.boolean(value) == true { facts[unit]?.triggered = nil }
    case "L":
      facts[unit]?.implied.append(.init(kind: .requires, name: value, setting: -1))
      facts[unit]?.implied.append(.init(kind: .after, name: value, setting: -1))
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
