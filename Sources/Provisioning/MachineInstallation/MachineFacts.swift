/// What a script says of a machine: lines of a key and a value.
struct MachineFacts: Sendable {
  private let values: [Substring: [String]]

  /// Anything but printable ASCII becomes a question mark: the values are shown to the operator.
  init(_ answer: [UInt8]) {
    let plain: [UInt8] = answer.map { $0 == 9 ? 32 : $0 == 10 || (32...126).contains($0) ? $0 : 63 }
    let pairs: [[Substring]] = String(decoding: plain, as: UTF8.self).split(separator: "\n")
      .map { $0.split(separator: " ", maxSplits: 1) }.filter { $0.count == 2 }
    values = Dictionary(pairs.map { ($0[0], [String($0[1])]) }, uniquingKeysWith: +)
  }

  /// In the order of their lines.
  subscript(key: Substring) -> [String] { values[key] ?? [] }

  func words(_ key: Substring) -> [[String]] { self[key].map { $0.split(separator: " ").map(String.init) } }
}
