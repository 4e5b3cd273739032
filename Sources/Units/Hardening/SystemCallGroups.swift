internal import Diagnostics

/// System calls of a filter. `SystemCallFilter=` knows groups of them by name, which SystemCallTable.swift lists.
///
/// Sets of calls are bits, one for each call in these groups: a fleet's worth of filters is judged in
/// the time that sets of strings take for a few nodes.
struct SystemCallSet: Hashable, Sendable {
  private var bits = SIMD8<UInt64>()

  /// The calls that a word of a filter names: those of a group, one call, or none where the name is
  /// not in any group, as then no check asks for it.
  init(named name: String) {
    if let group = Self.groups[name] {
      bits = group.bits
    } else if let number = Self.numbers[name] {
      insert(number)
    }
  }

  private init() {}

  static let empty = SystemCallSet()

  mutating func formUnion(_ other: SystemCallSet) { bits |= other.bits }

  mutating func subtract(_ other: SystemCallSet) { bits &= ~other.bits }

  func isSubset(of other: SystemCallSet) -> Bool { bits & ~other.bits == SIMD8() }

  func isDisjoint(with other: SystemCallSet) -> Bool { bits & other.bits == SIMD8() }

  private mutating func insert(_ number: Int) { bits[number / 64] |= 1 << UInt64(number % 64) }

  private static let numbers: [String: Int] = {
    let names = Set(listed.values.flatMap(\.spaceSeparatedWords)).filter { $0.first != "@" }.sorted()
    return Dictionary(
      names.prefix(512).enumerated().map { ($1, $0) }, uniquingKeysWith: { first, _ in first })
  }()

  private static let groups: [String: SystemCallSet] = listed.mapValues { resolve($0) }

  private static func resolve(_ list: String) -> SystemCallSet {
    var calls = SystemCallSet()
    for word in list.spaceSeparatedWords {
      if word.first == "@" {
        calls.formUnion(resolve(listed[word] ?? ""))
      } else if let number = numbers[word] {
        calls.insert(number)
      }
    }
    return calls
  }
}
