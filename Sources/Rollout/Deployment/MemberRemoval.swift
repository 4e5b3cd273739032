internal import Bundles
public import Diagnostics
public import Encodings
internal import FleetModel
internal import NodeConnections
internal import RolloutPlanning

/// The plan that takes a node out of its clusters, dead or alive: for good, or so that another machine can join in its place.
public struct MemberRemoval: Sendable {
  private let node: DeploymentNode
  private let survey: FleetSurvey
  /// Each with the ready voter that runs it.
  private var tasks: [(task: NodeTask, voter: DeploymentNode)] = []
  /// What speaks against it.
  public private(set) var report = Report()

  /// Asks the nodes, and plans the removal.
  public init(of node: DeploymentNode, from deployment: FleetDeployment) async throws(CommandFailure) {
    self.node = node
    let next = deployment.next
    let voters = deployment.nodes.filter { !$0.groups.isEmpty && $0.name != node.name }
    var survey = await FleetSurvey(voters + [node], deployment.shell)
    // Whatever else answers at the address of a dead node is left alone.
    if survey[node.name].map(node.identityFindings)?.hasErrors == true { survey.answers[node.name] = nil }
    self.survey = survey
    var asked = voters + [node]
    asked.read(asked.contents(of: deployment.secrets))
    report = try deployment.checkoutKeys().findings(asked, survey, next)
    guard !report.hasErrors else { return }
    if node.clusterServices.isEmpty {
      report = node.finding(
        RolloutRules.noRemoval, "is not a member of any cluster",
        help:
          "switch the machine off or stop its services, as they keep running; then delete its profile, and deploy the fleet"
      )
    }
    // Only silence means that the node is dead. Another key may be that of the machine that replaces it.
    switch survey.answers[node.name] {
    case nil, .success, .failure(.silent): break
    case .failure(let failure):
      let isOther = if case .otherHostKey = failure { true } else { false }
      report.merge(node.finding(failure, next, severity: isOther ? .warning : nil))
    }
    for group in deployment.groups
    where node.clusterServices.contains(where: { $0.name == group.service.value }) {
      let others = voters.filter { voter in group.voters.contains { $0.value == voter.name } }
      let ready = others.filter { survey.isReady($0, in: group) }
      guard 2 * ready.count > others.count,
        let voter = ready.first(where: { $0.name == group.leader.value }) ?? ready.first
      else {
        report.merge(
          node.finding(
            RolloutRules.majority,
            "cannot leave group \(group.name.value): only \(ready.count) of the other \(others.count) voters are ready",
            help: "run `\(next.command("status"))`, and repair the others first"))
        continue
      }
      report.merge(unknownVote(in: group, removed: deployment.removals.groups))
      let found = (voter.service(of: group)?.tasks ?? []).filter { $0.declared.trigger == .removeMember }
      tasks += found.map { ($0, voter) }
      guard found.isEmpty else { continue }
      // A service without a join step may take its members from its configuration alone.
      report.merge(
        node.finding(
          RolloutRules.noRemoval,
          "would stay in the member list of \(group.service.value), if the service keeps one",
          help: "add a task with `when: remove-member` to services/\(group.service.value).yaml",
          severity: node.service(of: group)?.joinUnit == nil ? .warning : nil))
    }
  }

  private var isAlive: Bool { survey[node.name]?.status?.release != nil }

  /// The node may have been deleted from `voters` already; its running release still names the group then.
  private var votingGroups: [Name] {
    let running = survey[node.name]?.status?.groups.filter(\.value.votes).keys.compactMap { Name($0) } ?? []
    return Set(node.groups.map(\.name.value) + running).sorted()
  }

  /// Warns if a group has lost a voter in the profiles, and nothing tells whether that is this node.
  private func unknownVote(in group: QuorumGroup, removed: [Name: [Name]]) -> Report {
    let name = group.name.value
    guard !isAlive, !votingGroups.contains(name), removed[node.name] == nil,
      let size = survey.sizes(of: [group], removed: removed)[name], size > group.voters.count
    else { return Report() }
    return node.finding(
      RolloutRules.majority,
      "is not in `voters` of group \(name), so later rollouts will still count \(size) voters",
      help: "if it voted there, add it to `voters` again until it is removed", severity: .warning)
  }

  /// The plan for people, after the fleet's name.
  public var text: String {
    guard !report.hasErrors else { return "\(node.name) cannot be removed now\n" }
    let last =
      isAlive
      ? "stops \(node.clusterUnits.joined(separator: ", ")) for good, and renames their state to *.removed-TIME"
      : "is not reached or has no release, and stays as it is; do not start its old system again"
    let lines = tasks.map { "\($0.voter.name) runs task \($0.task.name)" } + ["\(node.name) \(last)"]
    return "\(node.name) leaves its clusters\n" + lines.enumerated().map { "\($0 + 1). \($1)\n" }.joined()
  }

  /// The plan for programs.
  public var value: JSONValue {
    .object([
      "remove": .string(node.name.description), "tasks": .strings(tasks.map(\.task.name)),
      "stops": .strings(isAlive ? node.clusterUnits : []),
    ])
  }

  /// Removes the member, then stops it: until it is removed, its vote may be needed.
  public func carryOut(in deployment: FleetDeployment, talk: RolloutTalk)
    async throws(CommandFailure) -> Report
  {
    let changing = tasks.map(\.voter) + (isAlive ? [node] : [])
    let leases = try Leases(changing: changing, among: deployment.nodes, survey: survey, deployment.secrets)
    let context = try deployment.begin(DeploymentChoices(), talk: talk)
    let report = await leases.holding(context) {
      var report = Report()
      for (task, voter) in tasks where !report.hasErrors {
        report = await context.run(task, .init(member: node.name), on: voter)
      }
      guard isAlive, !report.hasErrors else { return report }
      context.tell(node, "stops its cluster services")
      return await node.attempt(context.next) { () async throws(ConnectionFailure) in
        let files = node.clusterServices.flatMap(\.memberFiles)
        return context.refusal(
          try await context.shell.retire(
            units: node.clusterUnits, paths: files, stopSeconds: node.stopSeconds, on: node.host), node,
          "cannot be stopped")
      }
    }
    if !report.hasErrors { try deployment.removals.add(node.name, votingIn: votingGroups) }
    return report
  }
}
