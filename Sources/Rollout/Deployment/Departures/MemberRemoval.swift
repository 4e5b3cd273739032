internal import Bundles
public import Diagnostics
public import Encodings
internal import FleetModel
internal import NodeConnections
internal import RolloutPlanning
internal import SecretStore

/// The plan that takes a node out of its clusters, dead or alive: for good, or so that another machine can join in its place.
public struct MemberRemoval: FinalPlan {
  /// How far it goes.
  public enum Scope: Sendable {
    case clusters
    /// The release leaves the host too. The values of these secrets may be lost with it.
    case host(discarding: [String])
  }

  private let node: DeploymentNode
  private let survey: FleetSurvey
  /// Each with the ready voter that runs it.
  private var tasks: [(task: NodeTask, voter: DeploymentNode)] = []
  /// `nil` if the host keeps its release.
  private var departure: HostDeparture?
  /// What speaks against it.
  public private(set) var report = Report()

  /// Asks the nodes, and plans the removal.
  public init(of node: DeploymentNode, from deployment: FleetDeployment, _ scope: Scope)
    async throws(CommandFailure)
  {
    self.node = node
    let next = deployment.next
    let voters = deployment.nodes.filter { !$0.groups.isEmpty && $0.name != node.name }
    var survey = await FleetSurvey(voters + [node], deployment.shell)
    // Whatever else answers at the address of a dead node is left alone.
    let stranger: Report = survey[node.name].map(node.identityFindings) ?? Report()
    if stranger.hasErrors { survey.answers[node.name] = nil }
    self.survey = survey
    var asked = voters + [node]
    asked.read(asked.contents(of: deployment.secrets))
    report = try deployment.checkoutKeys().findings(asked, survey, next)
    guard !report.hasErrors else { return }
    switch scope {
    case .clusters where node.clusterServices.isEmpty:
      report = node.finding(
        RolloutRules.noRemoval, "is not a member of any cluster",
        help: node.system.isWholeSystem
          ? Self.helpOnNixOS
          : "run `\(next.remove("\(node.name)"))` to stop its services and take its release off")
    case .clusters: break
    case .host(let discarded):
      if node.clusterServices.isEmpty { report.merge(stranger) }
      try await planDeparture(of: asked[voters.count], discarding: discarded, deployment)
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
            help: "run `\(next.command(.status))`, and repair the others first"))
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

  private static let helpOnNixOS: String =
    "switch the machine off or install another system, as its services keep running; then delete its profile, and deploy the fleet"

  /// - Parameter node: With its secrets read.
  private mutating func planDeparture(
    of node: DeploymentNode, discarding: [String], _ deployment: FleetDeployment
  )
    async throws(CommandFailure)
  {
    let next: NextCommands = deployment.next
    let severity: Severity? = node.clusterServices.isEmpty ? nil : .warning
    guard !node.system.isWholeSystem else {
      return report.merge(
        node.finding(
          DepartureRules.hostStays,
          "runs NixOS, where the release is the whole system and cannot be taken off",
          help: Self.helpOnNixOS, severity: severity))
    }
    guard let answer = survey[node.name] else {
      if case .failure(let failure) = survey.answers[node.name], failure.isSilence, severity == nil {
        report.merge(
          node.finding(RolloutRules.silentNode, failure.message, help: "start it, then run `\(next.again)`"))
      }
      let secrets: [String] = node.secrets.files.filter { $0.stored?.isPrivate == true }.names
      return report.merge(
        node.finding(
          DepartureRules.hostStays,
          "is not reached, and keeps its release, its services and its logins"
            + (secrets.isEmpty ? "" : ", with the secrets \(secrets.joined(separator: ", "))"),
          help:
            "if it returns, run `\(next.remove("\(node.name)"))` again; if not, erase its disks or replace those secrets",
          severity: .warning))
    }
    departure = try await HostDeparture(.remove, node, answer, in: deployment)
    report.merge(departure?.report ?? Report())
    // The operator has answered this before the first change.
    guard answer.departure == nil, answer.status?.release != nil else { return }
    report.merge(
      LastCopyCheck(node: node, answer: answer, deployment: deployment).report(discarding: discarding))
  }

  private var isAlive: Bool { survey[node.name]?.status?.release != nil }

  /// Whether its cluster services have yet to stop.
  private var retires: Bool {
    isAlive && !node.clusterServices.isEmpty && survey[node.name]?.departure == nil
  }

  public var isEmpty: Bool { node.clusterServices.isEmpty && departure?.plan == nil }

  public func summary(_ next: NextCommands) -> String {
    "removed \(node.name); delete it from the profiles or replace its machine, then run `\(next.command(.deploy))`"
  }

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
    guard !isEmpty else { return "nothing to do: imagegen is not on \(node.name)\n" }
    var lines: [String] = tasks.map { "\($0.voter.name) runs task \($0.task.name)" }
    if retires {
      lines.append(
        "\(node.name) stops \(node.clusterUnits.joined(separator: ", ")) for good, and renames their state to *.removed-TIME"
      )
    }
    if departure?.plan != nil {
      lines.append("\(node.name) loses its releases, its secrets, its release keys and imagegen-install")
    } else if !retires {
      lines.append(
        "\(node.name) is not reached or has no release, and stays as it is; do not start its old system again"
      )
    }
    return "\(node.name) leaves \(departure?.plan == nil ? "its clusters" : "the fleet")\n"
      + lines.enumerated().map { "\($0 + 1). \($1)\n" }.joined() + (departure?.details ?? "")
  }

  /// The plan for programs.
  public var value: JSONValue {
    .object([
      "remove": .string(node.name.description), "tasks": .strings(tasks.map(\.task.name)),
      "stops": .strings(retires ? node.clusterUnits : []), "host": departure?.plan?.json,
    ])
  }

  /// Removes the member, then stops it: until it is removed, its vote may be needed.
  public func carryOut(in deployment: FleetDeployment, talk: RolloutTalk)
    async throws(CommandFailure) -> Report
  {
    let changing = tasks.map(\.voter) + (isAlive || departure?.plan != nil ? [node] : [])
    let leases = try Leases(
      changing: changing, among: deployment.managedNodes(survey, with: changing), survey: survey,
      deployment.secrets)
    let context = try deployment.begin(DeploymentChoices(), talk: talk)
    var hasLeftClusters: Bool = false
    let report = await leases.holding(context) {
      var report = Report()
      for (task, voter) in tasks where !report.hasErrors {
        report = await context.run(task, .init(member: node.name), on: voter)
      }
      if retires, !report.hasErrors { report = await retire(context) }
      hasLeftClusters = !report.hasErrors && !node.clusterServices.isEmpty
      guard let departure, !report.hasErrors else { return report }
      return await departure.carryOut(context)
    }
    if hasLeftClusters { try deployment.removals.add(node.name, votingIn: votingGroups) }
    return report
  }

  private func retire(_ context: RunContext) async -> Report {
    context.tell(node, "stops its cluster services")
    return await node.attempt(context.next) { () async throws(ConnectionFailure) in
      let files = node.clusterServices.flatMap(\.memberFiles)
      return context.refusal(
        try await context.shell.retire(
          units: node.clusterUnits, paths: files, stopSeconds: node.stopSeconds, on: node.host), node,
        "cannot be stopped")
    }
  }
}
