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
  public let members: [JSONValue.Member]

  /// Asks nodes and the other voters of their groups, and describes the answers.
  ///
  /// - Parameters:
  ///   - chosen: `nil` for all nodes and groups.
  ///   - now: Seconds since 1970.
  public init(asking deployment: FleetDeployment, about chosen: Set<Name>?, now: Int) async {
    let shown: [DeploymentNode] = deployment.nodes.filter { chosen?.contains($0.name) ?? true }
    let groups: [QuorumGroup] = deployment.groups.filter { group in
      let voters: [Name] = group.voters.map(\.value)
      // A voter that cannot be asked would count as one that is down.
      return chosen?.isDisjoint(with: voters) != true && !deployment.flaws.findings(about: voters).hasErrors
    }
    let asked: Set<Name> = Set(shown.map(\.name) + groups.flatMap { $0.voters.map(\.value) })
    let survey: FleetSurvey = await FleetSurvey(
      deployment.nodes.filter { asked.contains($0.name) }, deployment.shell)
    self.init(
      shown, groups, of: deployment, survey, upkeep: await deployment.upkeep(of: shown, survey), now: now)
  }

  private init(
    _ shown: [DeploymentNode], _ shownGroups: [QuorumGroup], of deployment: FleetDeployment,
    _ survey: FleetSurvey,
    upkeep: [Name: NodeUpkeep.Answer], now: Int
  ) {
    let store = StoreComparison(shown, of: deployment, survey)
    let nodes = store.nodes.map { node in
      NodeOverview(
        node, survey.answers[node.name],
        secrets: { SecretOverview(node, $0, keys: store.keys, deployment, now: now) },
        upkeep: upkeep[node.name], next: deployment.next)
    }
    report = nodes.reduce(into: store.report) { $0.merge($1.report) }
    report.merge(StoreOverview(store.nodes, of: deployment, survey).report)
    report.merge(LeaderCheck(deployment, survey).report)
    rows = nodes.map(\.cells)
    let source =
      deployment.flake.ownDirectory.map { "flake \($0)" }
      ?? Self.releases(of: shown, survey)
    text = "\(deployment.fleet.name.value): \(source)\n"
    var groups: [JSONValue] = []
    for group in shownGroups {
      let voters = Set(group.voters.map(\.value))
      let ready = deployment.nodes.count {
        voters.contains($0.name) && survey.isReady($0, in: group)
      }
      text += "  group \(group.name.value): \(ready) of \(voters.count) voters ready"
      text += ready < group.majority ? ", no majority\n" : "\n"
      if ready < voters.count, !report.hasErrors || ready < group.majority {
        report.add(
          Diagnostic(
            RolloutRules.unhealthy, "group \(group.name.value) has \(ready) of \(voters.count) voters ready",
            at: nil,
            help: "repair the other voters, or run `\(deployment.next.command(.deploy))` to install them",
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
    members = [.init("nodes", .array(nodes.map { .object($0.members) })), .init("groups", .array(groups))]
  }

  /// What the nodes run, which need not be what the checkout would build.
  private static func releases(of nodes: [DeploymentNode], _ survey: FleetSurvey) -> String {
    let answers: [NodeAnswer] = nodes.compactMap { survey[$0.name] }
    let versions: [String] = Set(answers.compactMap { $0.status?.release?.version }).sorted()
    guard !versions.isEmpty else { return answers.count == nodes.count ? "no release" : "release unknown" }
    return (versions.count == 1 ? "release " : "releases ") + RolloutTalk.printable(versions.abridged())
  }
}
