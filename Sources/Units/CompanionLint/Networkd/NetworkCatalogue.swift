/// The sections and keys of .network, .netdev and .link files in each version of systemd.
struct NetworkCatalogue: Sendable {
  /// What a key takes from each version on; `nil` from the first that no longer has it.
  struct Key: Sendable {
    let steps: [(since: Int, grammar: NetworkGrammar?)]

    func grammar(in version: Int) -> NetworkGrammar? { steps.last { $0.since <= version }?.grammar }
  }

  static let standard: NetworkCatalogue = NetworkCatalogue()

  private var formats: [NetworkFormat: [String: [String: Key]]] = [:]
  /// By `Kind=`: the sections of such a netdev.
  let kinds: [String: [String]] = Dictionary(
    uniqueKeysWithValues: rows(of: NetworkTable.kinds).map { ($0[0], Array($0.dropFirst())) })

  private init() {
    let grammars: [NetworkGrammar] = rows(of: NetworkTable.grammars).map { NetworkGrammar($0.dropFirst()) }
    for row in rows(of: NetworkTable.keys) {
      guard let format = NetworkFormat(rawValue: row[0]) else { continue }
      var keys: [String: Key] = [:]
      for word in row.dropFirst(2) {
        let parts: [Substring] = word.split { $0 == "=" || $0 == "," }
        keys[String(parts[0])] = Key(
          steps: parts.dropFirst().map { step in
            let numbers: [Int?] = step.split(separator: ":").map { Int($0) }
            return (numbers.count == 1 ? 0 : numbers[0] ?? 0, numbers[numbers.count - 1].map { grammars[$0] })
          })
      }
      formats[format, default: [:]][row[1]] = keys
    }
  }

  func sections(of format: NetworkFormat) -> [String] { formats[format]?.keys.sorted() ?? [] }

  func keys(in section: String, of format: NetworkFormat) -> [String: Key]? { formats[format]?[section] }
}
