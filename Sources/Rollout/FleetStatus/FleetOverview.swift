public import Diagnostics
public import Encodings
public import FleetAccess
public import FleetModel
internal import NodeConnections

/// The result of `status`: the releases that a fleet runs, the state of its nodes, and any problems.
public struct FleetOverview: Sendable {
  /// The findings that need the operator's attention.
  public private(set) var report: Report
  /// The summary: the release, a line for each quorum group, and the packages whose versions differ.
  public private(set) var text: String
  /// The table's cells, in one row for each node.
  public let rows: [[String]]
  /// The nodes and the quorum groups, for JSON output.
  public let jsonMembers: [JSONValue.Member]

  /// Queries the selected nodes and the other voters of their groups, and summarises the answers.
  ///
  /// - Parameters:
  ///   - selectedNames: The nodes to show, or `nil` for all nodes and groups.
  ///   - now: The current time in seconds since 1970.
  public init(querying fleet: ConnectedFleet, selectedNames: Set<Name>?, now: Int) async {
    let nodes = fleet.nodes.filter { selectedNames?.contains($0.name) ?? true }
    let groups = fleet.groups.filter { group in
      let voters = group.voters.map(\.value)
      // A voter that cannot be queried would count as one that is down.
      return selectedNames?.isDisjoint(with: voters) != true
        && !fleet.profileErrors.findings(about: voters).hasErrors
    }
    let queriedNames = Set(nodes.map(\.name)).union(groups.flatMap { $0.voters.map(\.value) })
    let snapshot = await FleetSnapshot(
      querying: fleet.nodes.filter { queriedNames.contains($0.name) },
      comparingFilesOn: Set(nodes.map(\.name)), shell: fleet.shell)
    let upkeep = await Self.fetchUpkeep(of: nodes, snapshot: snapshot, shell: fleet.shell)
    self.init(nodes: nodes, groups: groups, of: fleet, snapshot: snapshot, upkeep: upkeep, now: now)
  }

  /// Builds the overview from the answers of the nodes and from the local secret store.
  private init(
    nodes: [FleetNode], groups: [QuorumGroup], of fleet: ConnectedFleet, snapshot: FleetSnapshot,
    upkeep: [Name: NodeUpkeep.Answer], now: Int
  ) {
    let store = StoreComparison(nodes, of: fleet, snapshot: snapshot)
    let nodeOverviews = store.nodes.map { node in
      NodeOverview(
        node, answer: snapshot.answers[node.name], upkeep: upkeep[node.name], suggestions: fleet.suggestions,
        describeSecrets: { SecretOverview(node, answer: $0, keys: store.keys, fleet: fleet, now: now) })
    }
    report = nodeOverviews.reduce(into: store.report) { $0.merge($1.section.report) }
    report.merge(StoreOverview(store.nodes, of: fleet, snapshot: snapshot).report)
    report.merge(LeaderCheck(fleet, snapshot: snapshot).report)
    rows = nodeOverviews.map(\.cells)

    let source =
      fleet.ownFlakeDirectory.map { "flake \($0)" } ?? Self.releaseSummary(of: nodes, snapshot: snapshot)
    text = "\(fleet.name): \(source)\n"
    let groupOverviews = groups.map { GroupOverview($0, of: fleet, snapshot: snapshot) }
    for group in groupOverviews {
      text += group.text
      if let finding = group.readinessFinding(suggestions: fleet.suggestions),
        !report.hasErrors || !group.hasMajority
      {
        report.add(finding)
      }
    }
    for line in UpkeepOverview.packageVersionDifferences(in: upkeep.compactMapValues { try? $0.get() }) {
      text += "  \(line)\n"
    }
    jsonMembers = [
      .init("nodes", .array(nodeOverviews.map { .object($0.section.jsonMembers) })),
      .init("groups", .array(groupOverviews.map(\.json))),
    ]
  }

  /// Returns a phrase that lists the versions that the nodes run. The checkout may build a different one.
  private static func releaseSummary(of nodes: [FleetNode], snapshot: FleetSnapshot) -> String {
    let answers = nodes.compactMap { snapshot[$0.name] }
    let versions = Set(answers.compactMap { $0.status?.release?.version }).sorted()
    guard !versions.isEmpty else { return answers.count == nodes.count ? "no release" : "release unknown" }
    return (versions.count == 1 ? "release " : "releases ") + terminalSafe(versions.abridged())
  }

  /// Queries the packages, file systems and scheduled tasks of the nodes that have a release.
  private static func fetchUpkeep(of nodes: [FleetNode], snapshot: FleetSnapshot, shell: NodeShell) async
    -> [Name: NodeUpkeep.Answer]
  {
    let deployedNodes = nodes.filter { snapshot[$0.name]?.status?.release != nil }
    return await deployedNodes.mapConcurrently { node -> NodeUpkeep.Answer in
      var query = node.upkeepQuery
      query.places = snapshot[node.name].map { SpaceOverview.pathsToCheck(on: node, answer: $0) } ?? []
      do throws(ConnectionFailure) {
        return .success(try await shell.upkeep(query, on: node.host))
      } catch {
        return .failure(error)
      }
    }
  }
}
