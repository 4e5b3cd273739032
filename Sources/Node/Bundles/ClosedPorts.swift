/// The rules with which a release's firewall closes ports. Its file is their only record in releases of every version.
public enum ClosedPorts {
  /// The rule of nft(8) that closes these ports to all that no earlier rule admits.
  public static func rule(_ transport: String, _ ranges: [ClosedRange<Int>]) -> String {
    let elements = ranges.map { $0.count == 1 ? "\($0.lowerBound)" : "\($0.lowerBound)-\($0.upperBound)" }
    return "\(transport) dport { \(elements.joined(separator: ", ")) } drop"
  }

  /// Those ports of a release that such a rule closes.
  public static func all(of manifest: BundleManifest, rules: [UInt8]) -> [BundleManifest.Port] {
    var closed: [String: [ClosedRange<Int>]] = [:]
    for line in rules.split(separator: 10) {
      let words = line.split { $0 == 32 || $0 == 44 }.map { String(decoding: $0, as: UTF8.self) }
      if words.last == "drop" { closed[words[0], default: []] += words.compactMap { numbers(in: $0) } }
    }
    return manifest.ports.filter { port in
      closed[port.transport]?.contains { $0.contains(port.number) } == true
    }
  }

  /// Returns the number or the range that a word of a rule is, or `nil` for any other word.
  private static func numbers(in word: String) -> ClosedRange<Int>? {
    let bounds = word.utf8.split(separator: UInt8(ascii: "-")).compactMap {
      Int(String(decoding: $0, as: UTF8.self))
    }
    guard let first = bounds.min(), let last = bounds.max() else { return nil }
    return first...last
  }
}
