public import Artifacts
internal import FleetModel

/// Whom a firewall admits to which ports, as read from its rules. `diff` compares two of these.
public struct FirewallRuleSummary {
  private struct Admission {
    let ports: PortSet
    /// The admitted addresses, or `nil` for everyone.
    var source: AddressBlock?
    /// The node's address at which they are admitted, or `nil` for all.
    var destination: IPAddress?

    func covers(callersOf other: Admission) -> Bool {
      guard destination == nil || destination == other.destination else { return false }
      guard let source else { return true }
      return other.source.map(source.covers) ?? false
    }

    var callers: String {
      let everyone = source == nil || source?.prefix == 0
      return (everyone ? "everyone" : source?.shortDescription ?? "")
        + (destination.map { " at \($0)" } ?? "")
    }
  }

  private var admissions: [Admission] = []
  /// The ports that a rule closes to all that no earlier rule admits.
  public private(set) var closedPorts: PortSet = PortSet()

  public init() {}

  /// The ports to which anyone is admitted.
  public var admittedPorts: PortSet { PortSet(admissions.flatMap(\.ports.members)) }

  public mutating func admitEveryone(to ports: PortSet) { admissions.append(Admission(ports: ports)) }

  /// Reads rules of nft(8), one a line, such as `ip saddr 10.0.0.0/8 tcp dport { 2379, 2380 } accept`.
  public mutating func addRules(_ text: some StringProtocol) {
    for line in text.split(whereSeparator: \.isNewline) { addRule(String(line)) }
  }

  /// Returns the opening of those among `ports` that admit callers whom the former rules kept out, or `nil` if none do.
  public func widening(of ports: PortSet, since former: FirewallRuleSummary) -> ChangeMeaning? {
    var widened = PortSet()
    var remarks: [ChangeMeaning] = []
    for admission in admissions {
      let known = former.admissions.filter { $0.covers(callersOf: admission) }.flatMap(\.ports.members)
      let added = admission.ports.intersection(ports).subtracting(PortSet(known))
      guard !added.isEmpty else { continue }
      widened = widened.union(added)
      remarks.append(
        ChangeMeaning(.port, "admits \(admission.callers) to \(added.names.joined(separator: ", "))"))
    }
    return .ports(from: PortSet(), to: widened).flatMap { .all([$0] + remarks) }
  }

  private mutating func addRule(_ rule: String) {
    let words = rule.prefix { $0 != "#" }.split { " \t{},".contains($0) }
    guard let position = words.firstIndex(of: "dport"), position > 0,
      ["tcp", "udp"].contains(words[position - 1])
    else { return }
    let members = words[(position + 1)...].map {
      PortSet.Member(transport: String(words[position - 1]), text: $0)
    }
    let ports = PortSet(members.prefix { $0 != nil }.compactMap(\.self))
    if position == 1, words.last == "drop" { closedPorts = closedPorts.union(ports) }
    guard words.contains("accept") else { return }
    let operands = { (keyword: Substring) in words.drop { $0 != keyword }.dropFirst().map(String.init) }
    let destination = operands("daddr").first.flatMap { IPAddress($0) }
    var sources = operands("saddr").map { IPAddress($0).map(AddressBlock.init(only:)) ?? AddressBlock($0) }
      .prefix { $0 != nil }
    if sources.isEmpty {
      // A rule for one address family admits all of its addresses, and one that is not understood may admit anyone.
      let isIPv6 = words.contains("ipv6") || destination?.width == 128
      let isIPv4 = words.contains("ipv4") || destination?.width == 32
      sources = [isIPv6 ? AddressBlock("::/0") : isIPv4 ? AddressBlock("0.0.0.0/0") : nil]
    }
    admissions += sources.map { Admission(ports: ports, source: $0, destination: destination) }
  }
}
