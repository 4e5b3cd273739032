/// The rules with which a release's firewall closes ports. Its file is their only record in releases of every version.
public enum ClosedPorts {
  /// The rule of nft(8) that closes these ports to all that no earlier rule admits.
  public static func rule(_ transport: String, _ ranges: [ClosedRange<Int>]) -> String {
    let elements = ranges.map { $0.count == 1 ? "\($0.lowerBound)" : "\($0.lowerBound)-\($0.upperBound)" }
    return "\(transport) dport { \(elements.joined(separator: ", ")) } drop"
  }

  /// Those ports of a release that such a rule closes.
  public static func all(of manifest: BundleManifest, rules: [UInt8]) -> [BundleManifest.Port] {
    let lines: [[String]] = rules.split(separator: 10).map { line in
      line.split { $0 == 32 || $0 == 44 }.map { String(decoding: $0, as: UTF8.self) }
    }
    return manifest.ports.filter { port in
      lines.contains { words in
        words.first == port.transport && words.last == "drop"
          && words.contains { element($0, covers: port.number) }
      }
    }
  }

  /// Returns whether a word of a rule is this number, or a range that contains it.
  private static func element(_ word: String, covers number: Int) -> Bool {
    let bounds = word.utf8.split(separator: UInt8(ascii: "-")).compactMap {
      Int(String(decoding: $0, as: UTF8.self))
    }
    return bounds.contains { $0 <= number } && bounds.contains { $0 >= number }
  }
}
