public import FleetModel

/// Writes `index.html` of a fleet: its nodes with links to their pages, what they form together, and what was found.
/// As a node's page it has no scripts, fetches nothing and names no secret.
public enum FleetPage {
  /// What the results have of a node.
  public struct Entry: Sendable {
    /// Whether it has a page.
    public var hasPage: Bool
    public var warnings: Int
    public var notes: Int

    public init(hasPage: Bool, warnings: Int = 0, notes: Int = 0) {
      self.hasPage = hasPage
      self.warnings = warnings
      self.notes = notes
    }
  }

  /// The page.
  ///
  /// - Parameters:
  ///   - nodes: The nodes that `Runbook.exemplars` names, in full: services are described by them.
  ///   - built: The nodes that the results have.
  ///   - hasFlake: Whether there is a flake.
  ///   - findings: What is wrong with the fleet itself.
  public static func html(
    for fleet: Fleet, nodes: [Node], built: [Name: Entry], hasFlake: Bool = false,
    findings: [PageFinding] = []
  ) -> [UInt8] {
    let facts = RunbookFacts(fleet: fleet, nodes: nodes)
    let name = fleet.name.value.description
    let (release, hasCluster) = (fleet.release, facts.hasCluster)
    var page = HTMLPage(title: "Fleet \(name)", heading: name)
    page.summary =
      "\(fleet.roster.count) node\(fleet.roster.count == 1 ? "" : "s"), release \(release.version.value)"
    page.links = [("RUNBOOK.md", "Runbook"), ("fleet.json", "Fleet as JSON")]
    if hasFlake { page.links.append(("flake/flake.nix", "Flake")) }
    page.add("nodes", "Nodes") { part in
      part.table(
        "Nodes and what they run",
        ["Node", "Addresses", "Findings"] + (hasCluster ? ["Cluster"] : []) + ["Services"],
        fleet.roster.map { row($0, built[$0.name.value], mode: hasCluster ? fleet.mode(of: $0).value : nil) })
    }
    page.add("groups", "Quorum groups") { part in
      part.table(
        "Groups and how many nodes they can lose",
        ["Group", "Service", "Voters", "Majority", "Tolerates", "Leader"],
        facts.groups.map { group in
          [
            .head(group.name.value.description), .code(group.service.value.description),
            .links(group.voters.map { link(to: $0.value, built) }),
            .words("\(group.majority) of \(group.voters.count)"),
            .words("\(group.voters.count - group.majority)"),
            .links([link(to: group.leader.value, built)]),
          ]
        })
    }
    page.add("ports", "Ports") { part in
      part.table(
        "Ports of all services; each node's page says who can reach them",
        ["Port", "Service", "Meant for", "Nodes", "Nodes without a firewall"],
        ports(facts))
    }
    page.add("findings", "Findings") { part in
      part.table("Findings about the fleet", PageFinding.head, findings.map(\.cells))
      if findings.isEmpty, built.values.contains(where: { $0.warnings + $0.notes > 0 }) {
        part.element("p", "Findings about nodes are on their pages.")
      }
    }
    return page.bytes
  }

  private static func row(_ entry: NodeEntry, _ built: Entry?, mode: ClusterMode?) -> [HTML.Cell] {
    let name = entry.name.value
    let found = built.map { counted($0.warnings, "warning") + counted($0.notes, "note") } ?? []
    let cells: [HTML.Cell?] = [
      .links([link(to: name, built.map { [name: $0] } ?? [:])]),
      .words(entry.addresses.map { "\($0.address.value) (\($0.network))" }.joined(separator: ", ")),
      found.isEmpty || built?.hasPage != true
        ? HTML.Cell.words(built == nil ? "not built" : found.joined(separator: ", "))
        : .links([(name.description + "/report/index.html#findings", found.joined(separator: ", "))]),
      mode.map { .words($0.rawValue) },
      .words(entry.services.map(\.description).joined(separator: ", ")),
    ]
    return cells.compactMap(\.self)
  }

  private static func counted(_ count: Int, _ noun: String) -> [String] {
    count == 0 ? [] : ["\(count) \(noun)\(count == 1 ? "" : "s")"]
  }

  private static func link(to node: Name, _ built: [Name: Entry]) -> (path: String, text: String) {
    let name = node.description
    guard let entry = built[node] else { return ("", name) }
    return (name + (entry.hasPage ? "/report/index.html" : "/manifest.json"), name)
  }

  private static func ports(_ facts: RunbookFacts) -> [[HTML.Cell]] {
    var nodes: [Name: [String]] = [:]
    var nodesWithoutFirewall: [Name: [String]] = [:]
    for entry in facts.fleet.roster {
      let name = entry.name.value.description
      for service in entry.services {
        nodes[service, default: []].append(name)
        guard !entry.hasFirewall else { continue }
        let remark = entry.firewall == .modules ? " (its modules decide)" : ""
        nodesWithoutFirewall[service, default: []].append(name + remark)
      }
    }
    return facts.services.flatMap { service, _ in
      service.ports.map { port -> [HTML.Cell] in
        [
          .code("\(port.transport.rawValue)/\(port.range)"),
          .words("\(service.name.value) \(port.name.value)"),
          .words(port.intendedCallers),
          .words(RunbookFacts.names(nodes[service.name.value] ?? [])),
          .words(nodesWithoutFirewall[service.name.value].map(RunbookFacts.names) ?? "none"),
        ]
      }
    }
  }
}
