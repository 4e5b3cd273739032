public import FleetAccess
internal import Bundles
public import Diagnostics
public import Encodings
internal import FleetModel
internal import NodeConnections
internal import RolloutPlanning
internal import SecretStore

/// The plan that takes a node out of its clusters, dead or alive: for good, or so that another machine can join in its place.
public struct MemberRemoval: DecommissionPlan {
  /// How far it goes.
  public enum Scope: Sendable {
    case clusters
    /// The release leaves the host too. The values of these secrets may be lost with it.
    case host(discarding: [String])
  }

  private let node: FleetNode
  private let snapshot: FleetSnapshot
  /// Each with the ready voter that runs it.
  private var tasks: [(task: NodeTask, voter: FleetNode)] = []
  /// `nil` if the host keeps its release.
  private var departure: HostDeparture?
  /// What speaks against it.
  public private(set) var report = Report()

  /// Asks the nodes, and plans the removal.
  public init(of node: FleetNode, from fleet: ConnectedFleet, scope: Scope)
    async throws
  {
    self.node = node
    let suggestions = fleet.suggestions
    let voters = fleet.nodes.filter { !$0.groups.isEmpty && $0.name != node.name }
    var snapshot = await FleetSnapshot(querying: voters + [node], shell: fleet.shell)
    // Whatever else answers at the address of a dead node is left alone.
    let stranger: Report = snapshot[node.name].map(node.identityFindings) ?? Report()
    if stranger.hasErrors { snapshot.answers[node.name] = nil }
    self.snapshot = snapshot
    var asked = voters + [node]
    asked.loadSecrets(from: asked.readContents(of: fleet.secrets))
    report = try CheckoutKeys(fleet.secrets).trustFindings(
      for: asked, snapshot: snapshot, suggestions: suggestions)
    guard !report.hasErrors else { return }
    switch scope {
    case .clusters where node.clusterServices.isEmpty:
      report = node.finding(
        RolloutRules.noRemoval, message: "is not a member of any cluster",
        help: node.system.isWholeSystem
          ? Self.helpOnNixOS
          : "run `\(suggestions.removeCommand(for: "\(node.name)"))` to stop its services and take its release off"
      )
    case .clusters: break
    case .host(let discarded):
      if node.clusterServices.isEmpty { report.merge(stranger) }
      try await planDeparture(of: asked[voters.count], discarding: discarded, fleet: fleet)
    }
    // Only silence means that the node is dead. Another key may be that of the machine that replaces it.
    switch snapshot.answers[node.name] {
    case nil, .success, .failure(.silent): break
    case .failure(let failure):
      let isOther = if case .otherHostKey = failure { true } else { false }
      report.merge(node.finding(for: failure, suggestions: suggestions, severity: isOther ? .warning : nil))
    }
    let removals = RemovalRecord(readingFrom: fleet)
    report.merge(removals.warnings)
    for group in fleet.groups
    where node.clusterServices.contains(where: { $0.name == group.service.value }) {
      let others = voters.filter { voter in group.voters.contains { $0.value == voter.name } }
      let ready = others.filter { snapshot.isReady($0, in: group) }
      guard 2 * ready.count > others.count,
        let voter = ready.first(where: { $0.name == group.leader.value }) ?? ready.first
      else {
        report.merge(
          node.finding(
            RolloutRules.majority,
            message:
              "cannot leave group \(group.name.value): only \(ready.count) of the other \(others.count) voters are ready",
            help: "run `\(suggestions.command(.status))`, and repair the others first"))
        continue
      }
      report.merge(unknownVote(in: group, removed: removals.groups))
      let found = (voter.service(of: group)?.tasks ?? []).filter { $0.declaration.trigger == .removeMember }
      tasks += found.map { ($0, voter) }
      guard found.isEmpty else { continue }
      // A service without a join step may take its members from its configuration alone.
      report.merge(
        node.finding(
          RolloutRules.noRemoval,
          message: "would stay in the member list of \(group.service.value), if the service keeps one",
          help: "add a task with `when: remove-member` to services/\(group.service.value).yaml",
          severity: node.service(of: group)?.joinUnit == nil ? .warning : nil))
    }
  }

  private static let helpOnNixOS: String =
    "switch the machine off or install another system, as its services keep running; then delete its profile, and deploy the fleet"

  /// - Parameter node: With its secrets read.
  private mutating func planDeparture(
    of node: FleetNode, discarding: [String], fleet: ConnectedFleet
  )
    async throws
  {
    let suggestions: CommandSuggestions = fleet.suggestions
    let severity: Severity? = node.clusterServices.isEmpty ? nil : .warning
    guard !node.system.isWholeSystem else {
      return report.merge(
        node.finding(
          DepartureRules.hostStays,
          message: "runs NixOS, where the release is the whole system and cannot be taken off",
          help: Self.helpOnNixOS, severity: severity))
    }
    guard let answer = snapshot[node.name] else {
      if case .failure(let failure) = snapshot.answers[node.name], failure.isSilence, severity == nil {
        report.merge(
          node.finding(
            RolloutRules.silentNode, message: failure.message,
            help: "start it, then run `\(suggestions.retry)`"))
      }
      let secrets: [String] = node.secrets.files.filter { $0.stored?.isPrivate == true }.names
      return report.merge(
        node.finding(
          DepartureRules.hostStays,
          message: "is not reached, and keeps its release, its services and its logins"
            + (secrets.isEmpty ? "" : ", with the secrets \(secrets.joined(separator: ", "))"),
          help:
            "if it returns, run `\(suggestions.removeCommand(for: "\(node.name)"))` again; if not, erase its disks or replace those secrets",
          severity: .warning))
    }
    departure = try await HostDeparture(.remove, node: node, answer: answer, in: fleet)
    report.merge(departure?.report ?? Report())
    // The operator has answered this before the first change.
    guard answer.departure == nil, answer.status?.release != nil else { return }
    report.merge(
      LastCopyCheck(node: node, answer: answer, fleet: fleet).report(discarding: discarding))
  }

  private var isAlive: Bool { snapshot[node.name]?.status?.release != nil }

  /// Whether its cluster services have yet to stop.
  private var retires: Bool {
    isAlive && !node.clusterServices.isEmpty && snapshot[node.name]?.departure == nil
  }

  public var isEmpty: Bool { node.clusterServices.isEmpty && departure?.plan == nil }

  public func summary(suggestions: CommandSuggestions) -> String {
    "removed \(node.name); delete it from the profiles or replace its machine, then run `\(suggestions.command(.deploy))`"
  }

  /// The node may have been deleted from `voters` already; its running release still names the group then.
  private var votingGroups: [Name] {
    let running = snapshot[node.name]?.status?.groups.filter(\.value.votes).keys.compactMap { Name($0) } ?? []
    return Set(node.groups.map(\.name.value) + running).sorted()
  }

  /// Warns if a group has lost a voter in the profiles, and nothing tells whether that is this node.
  private func unknownVote(in group: QuorumGroup, removed: [Name: [Name]]) -> Report {
    let name = group.name.value
    guard !isAlive, !votingGroups.contains(name), removed[node.name] == nil,
      let size = snapshot.groupSizes(of: [group], removed: removed)[name], size > group.voters.count
    else { return Report() }
    return node.finding(
      RolloutRules.majority,
      message: "is not in `voters` of group \(name), so later rollouts will still count \(size) voters",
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
  public var json: JSONValue {
    .object([
      "remove": .string(node.name.description), "tasks": .strings(tasks.map(\.task.name)),
      "stops": .strings(retires ? node.clusterUnits : []), "host": departure?.plan?.json,
    ])
  }

  /// Removes the member, then stops it: until it is removed, its vote may be needed.
  public func execute(with deployer: Deployer, progress: ProgressLog)
    async throws -> Report
  {
    let changing = tasks.map(\.voter) + (isAlive || departure?.plan != nil ? [node] : [])
    let leases = try Leases(forDepartureChanging: changing, in: deployer.fleet, snapshot: snapshot)
    let context = try deployer.beginRun(options: DeploymentOptions(), progress: progress)
    var hasLeftClusters = false
    let report = await leases.whileHeld(context: context) {
      await FindingCollector.collect { findings throws(PhaseFailure) in
        for (task, voter) in tasks {
          try findings.require(await context.runTask(task, invocation: .init(member: node.name), on: voter))
        }
        if retires { try findings.require(await retire(context)) }
        hasLeftClusters = !node.clusterServices.isEmpty
        if let departure { try findings.require(await departure.execute(context: context)) }
      }
    }
    if hasLeftClusters {
      try RemovalRecord(readingFrom: deployer.fleet).storeRemoval(of: node.name, from: votingGroups)
    }
    return report
  }

  private func retire(_ context: ExecutionContext) async -> Report {
    context.log("stops its cluster services", on: node)
    return await node.reportingConnectionFailure(suggestions: context.suggestions) {
      () async throws(ConnectionFailure) in
      let files = node.clusterServices.flatMap(\.memberFiles)
      return context.findings(
        for: try await context.shell.retire(
          units: node.clusterUnits, paths: files, stopSeconds: node.stopSeconds, on: node.host), on: node,
        message: "cannot be stopped")
    }
  }
}
