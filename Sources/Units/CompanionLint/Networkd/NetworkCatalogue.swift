internal import SystemdUnits

/// The sections and keys of .network, .netdev and .link files in each version of systemd.
struct NetworkCatalogue: Sendable {
  static let standard: NetworkCatalogue = NetworkCatalogue()

  private var formats: [NetworkFormat: [String: [String: SampledKey]]] = [:]
  /// By `Kind=`: the sections of such a netdev.
  let kinds: [String: [String]] = Dictionary(
    uniqueKeysWithValues: tableRows(NetworkTable.kinds).map { ($0[0], Array($0.dropFirst())) })

  private init() {
    for (head, keys) in SampledKey.rows(of: NetworkTable.keys, grammars: NetworkTable.grammars) {
      guard let format = NetworkFormat(rawValue: head[0]) else { continue }
      formats[format, default: [:]][head[1]] = keys
    }
  }

  func sections(of format: NetworkFormat) -> [String] { formats[format]?.keys.sorted() ?? [] }

  func keys(in section: String, of format: NetworkFormat) -> [String: SampledKey]? {
    formats[format]?[section]
  }
}
