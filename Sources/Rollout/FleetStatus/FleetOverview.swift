public import FleetAccess
public import Diagnostics
public import Encodings
public import FleetModel
internal import NodeConnections
internal import RolloutPlanning

/// What a fleet runs, in a few lines, and what needs attention.
public struct FleetOverview: Sendable {
  /// What needs attention.
  public private(set) var report: Report
  /// The release, and a line for each group.
  public private(set) var text: String
  /// The cells of each node.
  public let rows: [[String]]
  /// The nodes and the quorum groups, for programs.
  public let jsonMembers: [JSONValue.Member]

  /// Asks nodes and the other voters of their groups, and describes the answers.
  ///
  /// - Parameters:
  ///   - chosen: `nil` for all nodes and groups.
  ///   - now: Seconds since 1970.
  public init(querying fleet: ConnectedFleet, selectedNames chosen: Set<Name>?, now: Int) async {
    let shown: [FleetNode] = fleet.nodes.filter { chosen?.contains($0.name) ?? true }
    let groups: [QuorumGroup] = fleet.groups.filter { group in
      let voters: [Name] = group.voters.map(\.value)
      // A voter that cannot be asked would count as one that is down.
      return chosen?.isDisjoint(with: voters) != true
        && !fleet.profileErrors.findings(about: voters).hasErrors
    }
    let asked: Set<Name> = Set(shown.map(\.name) + groups.flatMap { $0.voters.map(\.value) })
    let snapshot: FleetSnapshot = await FleetSnapshot(
      querying: fleet.nodes.filter { asked.contains($0.name) }, shell: fleet.shell)
    self.init(
      shown, groups, of: fleet, snapshot: snapshot,
      upkeep: await Self.fetchUpkeep(of: shown, snapshot: snapshot, shell: fleet.shell), now: now)
  }

  private init(
    _ shown: [FleetNode], _ shownGroups: [QuorumGroup], of fleet: ConnectedFleet,
    snapshot: FleetSnapshot,
    upkeep: [Name: NodeUpkeep.Answer], now: Int
  ) {
    let store = StoreComparison(shown, of: fleet, snapshot: snapshot)
    let nodes = store.nodes.map { node in
      NodeOverview(
        node, answer: snapshot.answers[node.name],
        secrets: { SecretOverview(node, answer: $0, keys: store.keys, fleet: fleet, now: now) },
        upkeep: upkeep[node.name], suggestions: fleet.suggestions)
    }
    report = nodes.reduce(into: store.report) { $0.merge($1.report) }
    report.merge(StoreOverview(store.nodes, of: fleet, snapshot: snapshot).report)
    report.merge(LeaderCheck(fleet, snapshot: snapshot).report)
    rows = nodes.map(\.cells)
    let source =
      fleet.ownFlakeDirectory.map { "flake \($0)" }
      ?? Self.releases(of: shown, snapshot: snapshot)
    text = "\(fleet.name): \(source)\n"
    var groups: [JSONValue] = []
    for group in shownGroups {
      let voters = Set(group.voters.map(\.value))
      let ready = fleet.nodes.count {
        voters.contains($0.name) && snapshot.isReady($0, in: group)
      }
      text += "  group \(group.name.value): \(ready) of \(voters.count) voters ready"
      text += ready < group.majority ? ", no majority\n" : "\n"
      if ready < voters.count, !report.hasErrors || ready < group.majority {
        report.add(
          Diagnostic(
            RolloutRules.unhealthy, "group \(group.name.value) has \(ready) of \(voters.count) voters ready",
            at: nil,
            help: "repair the other voters, or run `\(fleet.suggestions.command(.deploy))` to install them",
            severity: ready < group.majority ? nil : .warning))
      }
      groups.append(
        .object([
          "name": .string(group.name.value.description), "voters": .integer(voters.count),
          "ready": .integer(ready),
          "majority": .integer(group.majority),
        ]))
    }
    for line in UpkeepOverview.differences(upkeep.compactMapValues { try? $0.get() }) {
      text += "  \(line)\n"
    }
    jsonMembers = [
      .init("nodes", .array(nodes.map { .object($0.members) })), .init("groups", .array(groups)),
    ]
  }

  /// What the nodes run, which need not be what the checkout would build.
  private static func releases(of nodes: [FleetNode], snapshot: FleetSnapshot) -> String {
    let answers: [NodeAnswer] = nodes.compactMap { snapshot[$0.name] }
    let versions: [String] = Set(answers.compactMap { $0.status?.release?.version }).sorted()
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
      query.places = snapshot[node.name].map { SpaceOverview.places(of: node, answer: $0) } ?? []
      do throws(ConnectionFailure) {
        return .success(try await shell.upkeep(query, on: node.host))
      } catch {
        return .failure(error)
      }
    }
  }
}
