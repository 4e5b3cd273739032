/// The rules with which a release's firewall closes ports. Its file is their only record in releases of every version.
public enum ClosedPorts {
  /// The rule of nft(8) that closes these ports to all that no earlier rule admits.
  public static func rule(_ transport: String, _ numbers: [Int]) -> String {
    "\(transport) dport { \(numbers.map { "\($0)" }.joined(separator: ", ")) } drop"
  }

  /// Those ports of a release that such a rule closes.
  public static func all(of manifest: BundleManifest, rules: [UInt8]) -> [BundleManifest.Port] {
    let lines: [[String]] = rules.split(separator: 10).map { line in
      line.split { $0 == 32 || $0 == 44 }.map { String(decoding: $0, as: UTF8.self) }
    }
    return manifest.ports.filter { port in
      lines.contains { $0.first == port.transport && $0.last == "drop" && $0.contains("\(port.number)") }
    }
  }
}
