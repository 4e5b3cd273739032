internal import Artifacts
internal import FleetModel
internal import NixReading
internal import NodeDescriptions

/// The ports that the user's modules open in the firewall with literal numbers, and whom they admit.
struct ModulePorts {
  static let option: [String] = ["networking", "firewall"]
  private static let transports: [String: String] = ["allowedTCPPorts": "tcp", "allowedUDPPorts": "udp"]
  private static let rangeTransports: [String: String] = [
    "allowedTCPPortRanges": "tcp", "allowedUDPPortRanges": "udp",
  ]

  private(set) var entries: [PortTable.Entry] = []
  /// Whether no list of ports is computed.
  private(set) var isComplete: Bool = true

  init(in modules: UserModules) {
    for (option, definitions) in modules.definitions where option.starts(with: Self.option) {
      for definition in definitions { add(definition.value.tokens, of: option[option.count - 1]) }
    }
  }

  private mutating func add(_ value: ArraySlice<NixToken>, of name: String) {
    if let transport = Self.transports[name] {
      addPorts(value, transport: transport)
    } else if let transport = Self.rangeTransports[name] {
      addRanges(value, transport: transport)
    } else {
      let rules = value.filter { $0.kind == .text }.flatMap { $0.spelling.split(whereSeparator: \.isNewline) }
      entries += rules.flatMap(Self.entries(admittedBy:))
    }
  }

  private mutating func addPorts(_ list: ArraySlice<NixToken>, transport: String) {
    guard list.allSatisfy({ $0.kind == .number || ["[", "]", "++"].contains(where: $0.matches) }) else {
      isComplete = false
      return
    }
    entries += list.compactMap { PortSet.Member(transport: transport, text: $0.spelling[...]) }.map {
      PortTable.Entry($0, callers: .everyone)
    }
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
        entries.append(PortTable.Entry(range, callers: .everyone))
      } else {
        isComplete = false
      }
    }
  }

  /// Reads a rule of nft(8) such as `ip saddr 10.0.0.0/8 tcp dport { 2379, 2380 } accept`.
  private static func entries(admittedBy rule: Substring) -> [PortTable.Entry] {
    let words = rule.prefix { $0 != "#" }.split { " \t{},".contains($0) }
    guard let position = words.firstIndex(of: "dport"), position > 0,
      ["tcp", "udp"].contains(words[position - 1]),
      words.contains("accept")
    else { return [] }
    let ports = words[(position + 1)...].map {
      PortSet.Member(transport: String(words[position - 1]), text: $0)
    }
    let operands = { (keyword: Substring) in words.drop { $0 != keyword }.dropFirst().map(String.init) }
    let destination = operands("daddr").first.flatMap { IPAddress($0) }
    var sources = operands("saddr").map { IPAddress($0).map(AddressBlock.init(only:)) ?? AddressBlock($0) }
      .prefix { $0 != nil }.compactMap(\.self)
    if sources.isEmpty {
      // A rule for one address family admits all of its addresses, and one that is not understood may admit anyone.
      let isIPv6 = words.contains("ipv6") || destination?.width == 128
      let isIPv4 = words.contains("ipv4") || destination?.width == 32
      sources = (isIPv6 ? [true] : isIPv4 ? [false] : [false, true]).map(AddressBlock.all(isIPv6:))
    }
    let callers = Callers(sources.map { Callers.Admission(source: $0, destination: destination) })
    return ports.prefix { $0 != nil }.compactMap(\.self).map { PortTable.Entry($0, callers: callers) }
  }
}
