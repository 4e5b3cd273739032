internal import Bundles
public import Diagnostics
public import Encodings
public import FleetAccess
internal import FleetModel
internal import NodeConnections
internal import RolloutPlanning
internal import SecretStore

/// The plan that removes a running or dead node from its clusters, either permanently or so that another
/// machine can join in its place.
public struct MemberRemoval: DecommissionPlan {
  private static let helpOnNixOS: String =
    "switch the machine off or install another system, as its services keep running; then delete its profile, and deploy the fleet"

  private let node: FleetNode
  private let snapshot: FleetSnapshot
  /// The `remove-member` tasks, each with the ready voter that runs it.
  private var tasks: [(task: NodeTask, voter: FleetNode)] = []
  /// The removal of the release from the host, or `nil` if the host keeps it.
  private var departure: HostDeparture?
  public private(set) var report: Report = .init()

  /// Whether the node has answered and runs a release.
  private var isAlive: Bool { snapshot[node.name]?.status?.release != nil }

  /// Whether the node has cluster services that have yet to stop.
  private var stopsClusterServices: Bool {
    isAlive && !node.clusterServices.isEmpty && snapshot[node.name]?.departure == nil
  }

  /// The groups that the node votes in. If it was already deleted from `voters`, its active release still
  /// names the group.
  private var votingGroups: [Name] {
    let reportedGroups = snapshot[node.name]?.status?.groups ?? [:]
    let reportedNames = reportedGroups.filter(\.value.votes).keys.compactMap { Name($0) }
    return Set(node.groups.map(\.name.value) + reportedNames).sorted()
  }

  // MARK: Planning

  /// Queries the node and the fleet's voters, and plans the removal.
  ///
  /// - Parameter discardedSecrets: The secrets whose values may be lost with the node's release.
  public init(of node: FleetNode, from fleet: ConnectedFleet, discarding discardedSecrets: [String])
    async throws
  {
    self.node = node
    let otherVoters = fleet.nodes.filter { !$0.groups.isEmpty && $0.name != node.name }
    var queriedNodes = otherVoters + [node]
    var snapshot = await FleetSnapshot(querying: queriedNodes, shell: fleet.shell)
    // Another machine that answers at the address of a dead node is left alone.
    let identityFindings = snapshot[node.name].map(node.identityFindings) ?? Report()
    if identityFindings.hasErrors { snapshot.answers[node.name] = nil }
    self.snapshot = snapshot
    queriedNodes.loadSecrets(from: queriedNodes.readContents(of: fleet.secrets))
    report = try CheckoutKeys(fleet.secrets).trustFindings(
      for: queriedNodes, snapshot: snapshot, suggestions: fleet.suggestions)
    guard !report.hasErrors else { return }

    if node.clusterServices.isEmpty { report.merge(identityFindings) }
    let nodeWithSecrets = queriedNodes[otherVoters.count]
    try await planDeparture(of: nodeWithSecrets, discarding: discardedSecrets, fleet: fleet)
    report.merge(connectionFindings(suggestions: fleet.suggestions))
    let removals = RemovalRecord(readingFrom: fleet)
    report.merge(removals.warnings)
    for group in fleet.groups where node.clusterServices.contains(where: { $0.name == group.service.value }) {
      let peers = otherVoters.filter { voter in group.voters.contains { $0.value == voter.name } }
      planRemoval(from: group, peers: peers, removals: removals, suggestions: fleet.suggestions)
    }
  }

  /// Reports a failed connection to the node, unless the node was silent. Only silence means that it is dead.
  private func connectionFindings(suggestions: CommandSuggestions) -> Report {
    guard let failure = snapshot.failure(of: node.name) else { return Report() }
    switch failure {
    case .silent:
      return Report()
    case .otherHostKey:
      // The key may belong to the machine that replaces the node.
      return node.finding(for: failure, suggestions: suggestions, severity: .warning)
    default:
      return node.finding(for: failure, suggestions: suggestions)
    }
  }

  /// Adds the tasks that remove the node from a group. They run on a ready peer, preferably the leader.
  ///
  /// Adds a finding instead if no majority of the peers is ready, or if the service has no such task.
  private mutating func planRemoval(
    from group: QuorumGroup, peers: [FleetNode], removals: RemovalRecord, suggestions: CommandSuggestions
  ) {
    let readyPeers = peers.filter { snapshot.isReady($0, in: group) }
    guard 2 * readyPeers.count > peers.count,
      let voter = readyPeers.first(where: { $0.name == group.leader.value }) ?? readyPeers.first
    else {
      report.merge(
        node.finding(
          RolloutRules.majority,
          message:
            "cannot leave group \(group.name.value): only \(readyPeers.count) of the other \(peers.count) voters are ready",
          help: "run `\(suggestions.command(.status))`, and repair the others first"))
      return
    }
    report.merge(unknownVoterFindings(in: group, removals: removals))
    let removalTasks = (voter.service(of: group)?.tasks ?? []).filter {
      $0.declaration.trigger == .removeMember
    }
    tasks += removalTasks.map { ($0, voter) }
    guard removalTasks.isEmpty else { return }
    // A service without a join step may take its members from its configuration alone.
    report.merge(
      node.finding(
        RolloutRules.noRemoval,
        message: "would stay in the member list of \(group.service.value), if the service keeps one",
        help: "add a task with `when: remove-member` to services/\(group.service.value).yaml",
        severity: node.service(of: group)?.joinUnit == nil ? .warning : nil))
  }

  /// Warns if a group has lost a voter in the profiles, and it is unknown whether that voter is this node.
  private func unknownVoterFindings(in group: QuorumGroup, removals: RemovalRecord) -> Report {
    let name = group.name.value
    guard !isAlive, !votingGroups.contains(name), removals.groups[node.name] == nil,
      let size = snapshot.groupSizes(of: [group], removed: removals.groups)[name], size > group.voters.count
    else { return Report() }
    return node.finding(
      RolloutRules.majority,
      message: "is not in `voters` of group \(name), so later rollouts will still count \(size) voters",
      help: "if it voted there, add it to `voters` again until it is removed", severity: .warning)
  }

  /// Plans to remove the release from the host, and adds findings if that is impossible or would lose a secret.
  ///
  /// The secrets of `node` must be loaded.
  private mutating func planDeparture(
    of node: FleetNode, discarding discardedSecrets: [String], fleet: ConnectedFleet
  ) async throws {
    guard !node.system.isWholeSystem else {
      report.merge(
        node.finding(
          DepartureRules.hostStays,
          message: "runs NixOS, where the release is the whole system and cannot be taken off",
          help: Self.helpOnNixOS, severity: node.clusterServices.isEmpty ? nil : .warning))
      return
    }
    guard let answer = snapshot[node.name] else {
      report.merge(unreachableHostFindings(for: node, suggestions: fleet.suggestions))
      return
    }
    let departure = try await HostDeparture(.remove, node: node, answer: answer, in: fleet)
    self.departure = departure
    report.merge(departure.report)
    // If a departure was interrupted, the operator has decided about the secrets before its first change.
    guard answer.departure == nil, answer.status?.release != nil else { return }
    report.merge(LastCopyCheck(node: node, answer: answer, fleet: fleet).report(discarding: discardedSecrets))
  }

  /// Warns that an unreachable host keeps its release and secrets. A silent node without a cluster to leave
  /// also gets an error.
  private func unreachableHostFindings(for node: FleetNode, suggestions: CommandSuggestions) -> Report {
    var findings = Report()
    if let failure = snapshot.failure(of: node.name), failure.isSilence, node.clusterServices.isEmpty {
      findings.merge(
        node.finding(
          RolloutRules.silentNode, message: failure.message, help: "start it, then run `\(suggestions.retry)`"
        ))
    }
    let secrets = node.secrets.files.filter { $0.stored?.isPrivate == true }.names
    let command = suggestions.removeCommand(for: node.name.description)
    findings.merge(
      node.finding(
        DepartureRules.hostStays,
        message: "is not reached, and keeps its release, its services and its logins"
          + (secrets.isEmpty ? "" : ", with the secrets \(secrets.joined(separator: ", "))"),
        help: "if it returns, run `\(command)` again; if not, erase its disks or replace those secrets",
        severity: .warning))
    return findings
  }

  // MARK: Describing the plan

  public var isEmpty: Bool { node.clusterServices.isEmpty && departure?.plan == nil }

  public var text: String {
    guard !report.hasErrors else { return "\(node.name) cannot be removed now\n" }
    guard !isEmpty else { return "nothing to do: imagegen is not on \(node.name)\n" }
    var steps = tasks.map { "\($0.voter.name) runs task \($0.task.name)" }
    if stopsClusterServices {
      let units = node.clusterUnits.joined(separator: ", ")
      steps.append("\(node.name) stops \(units) for good, and renames their state to *.removed-TIME")
    }
    if departure?.plan != nil {
      steps.append("\(node.name) loses its releases, its secrets, its release keys and imagegen-install")
    } else if !stopsClusterServices {
      steps.append(
        "\(node.name) is not reached or has no release, and stays as it is; do not start its old system again"
      )
    }
    let heading = "\(node.name) leaves \(departure?.plan == nil ? "its clusters" : "the fleet")\n"
    let stepLines = steps.enumerated().map { index, step in "\(index + 1). \(step)\n" }
    return heading + stepLines.joined() + (departure?.details ?? "")
  }

  public var json: JSONValue {
    .object([
      "remove": .string(node.name.description),
      "tasks": .strings(tasks.map(\.task.name)),
      "stops": .strings(stopsClusterServices ? node.clusterUnits : []),
      "host": departure?.plan?.json,
    ])
  }

  /// Returns the line that says that the node was removed, and what the operator should do next.
  public func summary(suggestions: CommandSuggestions) -> String {
    "removed \(node.name); delete it from the profiles or replace its machine, then run `\(suggestions.command(.deploy))`"
  }

  // MARK: Executing the plan

  /// Removes the node from its clusters, stops its cluster services, and removes its release if that is planned.
  ///
  /// The services stop only after the removal, because the node's vote may be needed until then.
  public func execute(with deployer: Deployer, progress: ProgressLog) async throws -> Report {
    var changingNodes = tasks.map(\.voter)
    if isAlive || departure?.plan != nil { changingNodes.append(node) }
    let leases = try Leases(forDepartureChanging: changingNodes, in: deployer.fleet, snapshot: snapshot)
    let context = try deployer.beginRun(options: DeploymentOptions(), progress: progress)
    var hasLeftClusters = false
    let report = await leases.whileHeld(context: context) {
      await FindingCollector.collect { findings throws(PhaseFailure) in
        for (task, voter) in tasks {
          try findings.require(await context.runTask(task, invocation: .init(member: node.name), on: voter))
        }
        if stopsClusterServices { try findings.require(await stopClusterServices(context: context)) }
        hasLeftClusters = !node.clusterServices.isEmpty
        if let departure { try findings.require(await departure.execute(context: context)) }
      }
    }
    if hasLeftClusters {
      try RemovalRecord(readingFrom: deployer.fleet).storeRemoval(of: node.name, from: votingGroups)
    }
    return report
  }

  /// Stops the node's cluster services permanently, and renames their membership data to `*.removed-TIME`.
  private func stopClusterServices(context: ExecutionContext) async -> Report {
    context.log("stops its cluster services", on: node)
    return await node.reportingConnectionFailure(suggestions: context.suggestions) {
      () async throws(ConnectionFailure) in
      let paths = node.clusterServices.flatMap(\.memberFiles)
      let outcome = try await context.shell.retire(
        units: node.clusterUnits, paths: paths, stopSeconds: node.stopSeconds, on: node.host)
      return context.findings(for: outcome, on: node, message: "cannot be stopped")
    }
  }
}
