internal import SystemdUnits

/// What a key takes in each version of systemd, as a generated table has it.
struct SampledKey: Sendable {
  /// The grammar from each version on; `nil` from the first that no longer has the key.
  let steps: [(since: Int, grammar: SampledGrammar?)]

  func grammar(in version: Int) -> SampledGrammar? { steps.last { $0.since <= version }?.grammar }

  /// The rows of a table of keys: the words that each starts with, and its keys by name.
  static func rows(of keys: String, grammars: String) -> [(head: [String], keys: [String: SampledKey])] {
    let known: [SampledGrammar] = tableRows(grammars).map { SampledGrammar($0.dropFirst()) }
    return tableRows(keys).map { row in
      let head: [String] = Array(row.prefix { !$0.utf8.contains(UInt8(ascii: "=")) })
      var keys: [String: SampledKey] = [:]
      for word in row.dropFirst(head.count) {
        let parts = word.utf8.split { $0 == UInt8(ascii: "=") || $0 == UInt8(ascii: ",") }
        keys[String(Substring(parts[0]))] = SampledKey(
          steps: parts.dropFirst().map { step in
            let numbers: [Int?] = step.split(separator: UInt8(ascii: ":")).map { Int(Substring($0)) }
            return (numbers.count == 1 ? 0 : numbers[0] ?? 0, numbers[numbers.count - 1].map { known[$0] })
          })
      }
      return (head, keys)
    }
  }
}
