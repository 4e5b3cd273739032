internal import NixReading

/// The ports that modules open in the firewall with a literal number, whoever may use them.
struct FirewallPorts {
  static let option: [String] = ["networking", "firewall"]
  private static let transports: [String: String] = ["allowedTCPPorts": "tcp", "allowedUDPPorts": "udp"]

  /// The ports, each as in `tcp 2381`.
  private(set) var open: Set<String> = []
  /// Whether no list of ports is computed.
  private(set) var isComplete: Bool = true

  init(in module: NixOutline) {
    for (option, value) in module.values { add(option, value: value[...]) }
  }

  mutating func add(_ option: [String], value: ArraySlice<NixToken>) {
    guard option.starts(with: Self.option) else { return }
    guard let transport = option.last.flatMap({ Self.transports[$0] }) else {
      for token in value where token.kind == .text {
        for rule in token.spelling.split(whereSeparator: \.isNewline) { addPorts(ofRule: rule) }
      }
      return
    }
    if value.allSatisfy({ $0.kind == .number || ["[", "]", "++"].contains(where: $0.matches) }) {
      open.formUnion(value.compactMap { UInt16($0.spelling) }.map { "\(transport) \($0)" })
    } else {
      isComplete = false
    }
  }

  /// Adds the ports of a rule of nft(8), such as `ip saddr 10.0.0.0/8 tcp dport { 2379, 2380 } accept`.
  private mutating func addPorts(ofRule rule: Substring) {
    let words = rule.prefix { $0 != "#" }.split { " \t{},".contains($0) }
    guard words.contains("accept"), let position = words.firstIndex(of: "dport"), position > 0,
      ["tcp", "udp"].contains(words[position - 1])
    else { return }
    let ports = words[(position + 1)...].prefix { $0.split(separator: "-").allSatisfy { UInt16($0) != nil } }
    open.formUnion(ports.map { "\(words[position - 1]) \($0)" })
  }
}
