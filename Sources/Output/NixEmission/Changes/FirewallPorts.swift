internal import Artifacts
internal import NixReading
internal import NodeUnits

/// The ports that modules open in the firewall with a literal number, and whom they admit.
struct FirewallPorts {
  static let option: [String] = ["networking", "firewall"]
  private static let transports: [String: String] = ["allowedTCPPorts": "tcp", "allowedUDPPorts": "udp"]
  private static let rangeTransports: [String: String] = [
    "allowedTCPPortRanges": "tcp", "allowedUDPPortRanges": "udp",
  ]

  private var rules: FirewallRuleSummary = FirewallRuleSummary()
  /// Whether no list of ports is computed.
  private(set) var isComplete: Bool = true

  init(in module: NixOutline) {
    for (option, value) in module.values.sorted(by: { $0.key.lexicographicallyPrecedes($1.key) }) {
      add(option, value: value[...])
    }
  }

  /// The ports that anyone may use.
  var open: PortSet { rules.admittedPorts }

  /// Returns the opening of the ports that were open before, and now admit more callers.
  func widening(since former: FirewallPorts) -> ChangeMeaning? {
    rules.widening(of: former.open, since: former.rules)
  }

  mutating func add(_ option: [String], value: ArraySlice<NixToken>) {
    guard option.starts(with: Self.option), let name = option.last else { return }
    if let transport = Self.transports[name] {
      addPorts(value, transport: transport)
    } else if let transport = Self.rangeTransports[name] {
      addRanges(value, transport: transport)
    } else {
      for token in value where token.kind == .text { rules.addRules(token.spelling) }
    }
  }

  private mutating func addPorts(_ list: ArraySlice<NixToken>, transport: String) {
    guard list.allSatisfy({ $0.kind == .number || ["[", "]", "++"].contains(where: $0.matches) }) else {
      isComplete = false
      return
    }
    rules.admitEveryone(
      to: PortSet(list.compactMap { PortSet.Member(transport: transport, text: $0.spelling[...]) }))
  }

  /// Adds the ranges of a list such as `[ { from = 30000; to = 32767; } ]`.
  private mutating func addRanges(_ list: ArraySlice<NixToken>, transport: String) {
    let punctuation = ["[", "]", "++", "{", "=", ";"]
    for set in list.filter({ !punctuation.contains(where: $0.matches) }).split(whereSeparator: {
      $0.matches("}")
    }) {
      let words = set.map(\.spelling)
      let value = { (key: String) in words.drop { $0 != key }.dropFirst().first ?? "" }
      if words.count == 4,
        let range = PortSet.Member(transport: transport, text: "\(value("from"))-\(value("to"))")
      {
        rules.admitEveryone(to: PortSet([range]))
      } else {
        isComplete = false
      }
    }
  }
}
