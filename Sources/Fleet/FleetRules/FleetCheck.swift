public import Diagnostics
public import FleetModel

/// Checks the roster of a fleet: what no node can see on its own.
public enum FleetCheck {
  /// Everything found, in no particular order.
  ///
  /// - Parameter incomplete: nodes of which not everything is known; what they seem to lack is not held
  ///   against them.
  public static func report(on fleet: Fleet, incomplete: Set<Name> = []) -> Report {
    var report = Report()
    report.merge(uniqueness(fleet, incomplete))
    report.merge(AddressCheck.report(on: fleet))
    report.merge(authorities(fleet))
    report.merge(QuorumCheck(fleet, incomplete: incomplete).report())
    report.merge(ServiceGraphCheck.report(on: fleet))
    return report
  }

  // MARK: Uniqueness

  private static func uniqueness(_ fleet: Fleet, _ incomplete: Set<Name>) -> Report {
    var report = Report()
    let nodes = duplicates(
      FleetRules.duplicateNode, in: fleet, values: { [$0.name] }, what: { "node \($0)" },
      help: { _, _ in "keep one file per node" })
    report.merge(nodes.report)
    // Everything else in a copied file is a copy too.
    let copies = nodes.later
    for (index, entry) in fleet.roster.enumerated() where !copies.contains(index) && !fleet.hasOwnFlake {
      report.merge(reserved(entry))
    }
    report.merge(
      duplicates(
        FleetRules.duplicateHostName, in: fleet, but: copies, values: { [$0.host] },
        what: { "host name \($0)" }, help: { owner, _ in "choose another host name for \(owner)" }
      ).report)
    report.merge(
      duplicates(
        FleetRules.duplicateMAC, in: fleet, but: copies,
        values: { incomplete.contains($0.name.value) ? [] : $0.macs }, what: { "MAC address \($0)" },
        help: { _, _ in "use the MAC address of this node's own interface" }
      ).report)
    report.merge(
      duplicates(
        FleetRules.duplicateMachine, in: fleet, but: copies,
        values: { incomplete.contains($0.name.value) ? [] : $0.machineNumbers }, what: { "machine \($0)" },
        help: { _, _ in "run `dmidecode -t system` on the machine to find its own values" }
      ).report)
    report.merge(
      duplicates(
        FleetRules.duplicateHostID, in: fleet, but: copies, values: { $0.hostID.map { [$0] } ?? [] },
        what: { "host-id \($0)" }, help: { _, _ in "remove host-id: it is derived from the name" }
      ).report)
    report.merge(
      duplicates(
        FleetRules.duplicateBMC, in: fleet, but: copies, values: { $0.bmc.map { [$0] } ?? [] }, what: { $0 },
        help: { owner, _ in
          "use the address of \(owner)'s own BMC; if one Redfish BMC has both machines, give each its `system`"
        }
      ).report)
    let addresses = duplicates(
      FleetRules.duplicateAddress, in: fleet, but: copies,
      values: { entry in
        entry.addresses.map { item in
          item.address.map {
            PlacedAddress(network: fleet.networks[item.network]?.block == nil ? nil : item.network, value: $0)
          }
        }
      }, what: { "address \($0.value)" },
      help: { owner, address in
        let block = address.network.flatMap { fleet.networks[$0]?.block }
        return "choose a free address for \(owner)" + (block.map { " in \($0.value)" } ?? "")
      })
    report.merge(addresses.report)
    return report
  }

  /// An address where it must be the only one; a network without a block is the internet, whatever it
  /// is called.
  private struct PlacedAddress: Hashable {
    let network: Name?
    let value: IPAddress
  }

  /// A finding for each later owner of a value, and these owners' places in the roster. One kind of value
  /// at a time, and as little as can be kept of each: there may be tens of thousands.
  private static func duplicates<Value: Hashable>(
    _ rule: Rule, in fleet: Fleet, but copies: Set<Int> = [], values: (NodeEntry) -> [Sourced<Value>],
    what: (Value) -> String, help: (_ owner: String, Value) -> String
  ) -> (report: Report, later: Set<Int>) {
    var report = Report()
    var later = Set<Int>()
    var first: [Value: (entry: Int32, span: Span?)] = [:]
    first.reserveCapacity(fleet.roster.count)
    for (index, entry) in fleet.roster.enumerated() where !copies.contains(index) {
      for value in values(entry) {
        guard let former = first[value.value] else {
          first[value.value] = (Int32(clamping: index), value.span)
          continue
        }
        later.insert(index)
        let owner = entry.name.value.description
        let formerOwner = fleet.roster[Int(former.entry)].name.value.description
        let what = what(value.value)
        report.add(
          Diagnostic(
            rule,
            formerOwner == owner ? "\(what) is declared twice" : "\(what) is already used by \(formerOwner)",
            at: value.span, related: former.span.map { [Label("first used", at: $0)] } ?? [],
            help: help(owner, value.value), node: owner))
      }
    }
    return (report, later)
  }

  /// Names that stand for something else where a node's own is put.
  private static func reserved(_ entry: NodeEntry) -> Report {
    let folders = [
      "flake": "of the fleet's flake", "keys": "of the fleet's secrets", "authorities": "of the fleet's CAs",
    ]
    let node = entry.name.value.description
    if let what = folders[node] {
      return Report(
        Diagnostic(
          FleetRules.reservedNodeName, "\(node) is reserved for the directory \(what)",
          at: entry.name.span,
          help: "rename the node", node: node))
    }
    let host = entry.host
    guard host.value == "localhost" else { return Report() }
    return Report(
      Diagnostic(
        FleetRules.reservedNodeName, "localhost is reserved: every machine uses it for itself", at: host.span,
        help: "choose another host name for \(node)", node: node))
  }

  private static func authorities(_ fleet: Fleet) -> Report {
    var report = Report()
    for authority in fleet.authorities.values.sorted(by: { $0.name.value < $1.name.value })
    where authority.leafDays.value > authority.days.value {
      report.add(
        Diagnostic(
          FleetRules.leafOutlivesAuthority,
          """
          certificates of CA \(authority.name.value) are valid for \(authority.leafDays.value) days, but the \
          CA itself only for \(authority.days.value)
          """,
          at: authority.leafDays.span ?? authority.days.span,
          related: authority.days.span.map { [Label("validity of the CA", at: $0)] } ?? [],
          help: "set leaf-days to at most \(authority.days.value)"))
    }
    return report
  }
}
