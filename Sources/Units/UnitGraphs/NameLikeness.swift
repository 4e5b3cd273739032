public import SystemdUnits

/// Tells a misspelt name of a unit from that of another unit, whose package is not at hand. Projects have units with
/// names like each other's (`mongod` and `mongos`, `node1` and `node2`), so that few differences are a mistake.
public enum NameLikeness {
  /// Whether one name is so near to another that nobody gives them to two units.
  public static func isMisspelt(_ name: UnitName, for other: UnitName) -> Bool {
    guard abs(name.description.utf8.count - other.description.utf8.count) <= 2,
      name.description.utf8.first == other.description.utf8.first, name.type == other.type,
      name.isTemplate == other.isTemplate, name.isInstance == other.isInstance
    else {
      return false
    }
    return isMisspelt(name.prefix, for: other.prefix)
  }

  /// A hash of the first letter and the digits, which a misspelt name shares with the right one.
  public static func outline(of name: UnitName) -> Int {
    var hash: Int = Int(name.description.utf8.first ?? 0)
    for byte in name.description.utf8 {
      if byte == UInt8(ascii: "@") { break }
      if (0x30...0x39).contains(byte) { hash = hash &* 31 &+ Int(byte) }
    }
    return hash
  }

  /// The same as for units, for words such as names of files.
  public static func isMisspelt(_ name: String, for other: String) -> Bool {
    // Names that start with different letters are never alike, and most pairs end here.
    if let first = name.utf8.first, let second = other.utf8.first, first != second,
      ![first, second].contains(where: "-_.".utf8.contains)
    {
      return false
    }
    let (words, others) = (words(of: name), words(of: other))
    guard words.count == others.count else { return words.joined() == others.joined() }
    let pairs = zip(words, others).filter { $0 != $1 }
    // Without a different word, only - and _ can be mixed up.
    guard pairs.count == 1, let (word, meant) = pairs.first else { return pairs.isEmpty && name != other }
    return isMisspelt(Array(word.utf8), for: Array(meant.utf8))
  }

  private static func words(of name: String) -> [Substring] {
    name.split(omittingEmptySubsequences: false) { $0 == "-" || $0 == "_" || $0 == "." }
  }

  private static func isMisspelt(_ word: [UInt8], for other: [UInt8]) -> Bool {
    let shorter = min(word.count, other.count)
    // The first letter is right nearly always, and numbers are written on purpose.
    guard shorter >= 4, word != other, word.first == other.first, digits(word) == digits(other) else {
      return false
    }
    // Daemons are named with and without a letter at the end: ssh, sshd; mongod, mongos; container, containers.
    let stems = [word, other].map {
      $0.last == UInt8(ascii: "d") || $0.last == UInt8(ascii: "s") ? $0.dropLast() : $0[...]
    }
    if stems[0] == stems[1] { return false }
    // So does one other letter in a short word, unless a finger slipped: mysql, mssql; reader, render.
    let changes = zip(word, other).filter { $0 != $1 }
    if word.count == other.count, shorter < 8, changes.count == 1 {
      return isSlip([changes[0].0, changes[0].1])
    }
    // Two more letters make another word: glusterd, glusterfsd.
    let isLonger = word.starts(with: other) || other.starts(with: word) || abs(word.count - other.count) > 1
    let limit = isLonger || shorter < 8 ? 1 : 2
    return SpellingHints.distance(word, other, limit: limit) != nil
  }

  /// Whether two letters are vowels, or neighbours on the keyboard.
  private static func isSlip(_ pair: [UInt8]) -> Bool {
    let rows = Array("qwertyuiop asdfghjkl zxcvbnm".utf8)
    return pair.allSatisfy("aeiou".utf8.contains) || rows.firstRange(of: pair) != nil
      || rows.firstRange(of: pair.reversed()) != nil
  }

  private static func digits(_ word: [UInt8]) -> [UInt8] { word.filter { (0x30...0x39).contains($0) } }
}

extension StockKnowledge {
  /// In a set with more units every name is like another, and nobody could look through them for each.
  private static let mostNames = 4_096
  /// Targets whose names no package gives to a unit of another type, as some do with `network`.
  private static let onlyTargets: Set = [
    "graphical", "local-fs", "multi-user", "network-online", "remote-fs", "sysinit",
  ]

  private static let bootTargets: Set<String> = onlyTargets.union([
    "basic", "default", "graphical-session", "paths", "sockets", "timers",
  ])

  /// Targets of well-known packages whose names are like those of systemd's: greenboot has redboot.target.
  private static let lookalikes: Set = ["redboot.target"]

  /// Whether a unit exists nowhere that the set is used: its name is misspelt, or it is a target of the system that a
  /// user's manager lacks.
  public func isNowhere(_ name: UnitName, _ set: UnitSet) -> Bool {
    isOfSystemOnly(name) || meant(by: name, in: set) != nil
  }

  /// Whether the units are a user's, whose manager has no such target.
  public func isOfSystemOnly(_ name: UnitName) -> Bool {
    manager == .user && name.type == .target && !has(name) && Self.standard.has(name)
  }

  /// The targets that units are installed into are few, so a plain edit distance tells a slip from another name.
  private func bootTarget(near name: UnitName) -> UnitName? {
    guard !has(name), !isOfSystemOnly(name), name.instance == nil else { return nil }
    let own: [UnitName] = targets.filter { Self.bootTargets.contains($0.withoutType) }
    let meant: String? = SpellingHints.nearest(
      to: name.withoutType.lowercased(), among: own.map(\.withoutType))
    return own.first { $0.withoutType == meant }
  }

  /// The unit that a name was meant to be which no unit at hand has: one of the set's own, or a target that every
  /// system has; `nil` where another package may well have a unit of that name.
  public func meant(by name: UnitName, in set: UnitSet) -> UnitName? {
    if isInProject(name) { return nil }
    if Self.lookalikes.contains(name.description) { return nil }
    for unit in set.byOutline[NameLikeness.outline(of: name), default: []].prefix(Self.mostNames) {
      if NameLikeness.isMisspelt(name, for: unit.name) {
        // Whoever installs a template chooses the name, often with other separators.
        let isRenamed =
          unit.fragments.first?.source?.isTemplate == true
          && name.prefix.filter(\.isLetter) == unit.name.prefix.filter(\.isLetter)
        return isRenamed ? nil : unit.name
      }
      for alias in unit.aliases where NameLikeness.isMisspelt(name, for: alias) { return alias }
    }
    if name.type == .target {
      return bootTarget(near: name) ?? targets.first { NameLikeness.isMisspelt(name, for: $0) }
    }
    return Self.onlyTargets.contains(name.withoutType)
      ? targets.first { $0.withoutType == name.withoutType } : nil
  }
}
