internal import Diagnostics
internal import FleetAccess
internal import FleetModel
internal import NodeConnections
internal import RolloutPlanning
internal import SecretStore

/// The leases of a run: expiring locks on the nodes that change, and on the other voters of their quorum groups.
/// Without the latter, two operators who each update one node could stop two voters at once.
struct Leases: Sendable {
  private let nodes: [FleetNode]
  private let snapshot: FleetSnapshot
  private var prerequisites: [Name: NodePrerequisites] = [:]

  /// Selects the nodes to lease. Throws if this machine lacks what one of them needs, such as its installer.
  init(changing: [FleetNode], among candidates: [FleetNode], snapshot: FleetSnapshot, store: SecretFolder)
    throws
  {
    let changingNames = Set(changing.map(\.name))
    let voters = Set(changing.flatMap(\.groups).flatMap(\.voters).map(\.value))
    nodes = candidates.filter { node in
      guard let answer = snapshot[node.name] else { return false }
      return changingNames.contains(node.name) || (voters.contains(node.name) && answer.isSetUp)
    }
    self.snapshot = snapshot
    for (name, result) in NodePrerequisites.load(for: nodes, store: store).sorted(by: { $0.key < $1.key }) {
      prerequisites[name] = try result.get()
    }
  }

  /// Selects the nodes to lease for `remove` or `eject`. Other voters need a release, because a lease brings the
  /// installer, which must not return to a host that it has left.
  init(forDepartureChanging changing: [FleetNode], in fleet: ConnectedFleet, snapshot: FleetSnapshot) throws {
    let managedNodes = fleet.nodes.filter { node in
      snapshot[node.name]?.status?.release != nil || changing.contains { $0.name == node.name }
    }
    try self.init(changing: changing, among: managedNodes, snapshot: snapshot, store: fleet.secrets)
  }

  /// Acquires the leases, renews them while `work` runs, and releases them even after a failure.
  func whileHeld(context: ExecutionContext, _ work: () async -> Report) async -> Report {
    // No node gets an installer while one of the machines is not what its profile says.
    var identityReport = Report()
    for node in nodes { identityReport.merge(snapshot[node.name].map(node.identityFindings) ?? Report()) }
    guard !identityReport.hasErrors else { return identityReport }

    let report = await FindingCollector.collect { findings throws(PhaseFailure) in
      // One node comes first, so that of two runs that start together, one gets all leases.
      try findings.require(await acquireLeases(on: nodes.prefix(1), context: context))
      try findings.require(await acquireLeases(on: nodes.dropFirst(), context: context))
      let renewal = Task { await renewUntilCancelled(context: context) }
      let workReport = await work()
      renewal.cancel()
      await renewal.value
      try findings.require(workReport)
    }
    await releaseLeases(context: context)
    return report
  }

  /// Acquires the leases of the nodes concurrently, and returns the errors.
  private func acquireLeases(on nodes: ArraySlice<FleetNode>, context: ExecutionContext) async -> Report {
    await context.runOnEach(Array(nodes)) { node throws(ConnectionFailure) in
      try await context.progress.whileWaiting(on: node.name, for: "its lease") {
        () throws(ConnectionFailure) in
        try await acquireLease(on: node, context: context)
      }
    }
  }

  /// Gives the node the installer and keys that it lacks, locks it, and checks that it is unchanged since the plan.
  private func acquireLease(on node: FleetNode, context: ExecutionContext) async throws(ConnectionFailure)
    -> Report
  {
    guard let planned = snapshot[node.name], let prerequisites = prerequisites[node.name] else {
      return Report()
    }
    let report = try await prerequisites.install(on: node, answer: planned, context: context)
    guard !report.hasErrors else { return report }
    let (outcome, activeID) = try await context.shell.activeRelease(
      after: context.leaseCommand(for: node), on: node.host)
    guard outcome.isDone else { return context.leaseFindings(for: outcome, on: node) }
    // From here on, nothing else can change the node. One that has stated its identity needs no second query.
    let plannedID = planned.status?.release?.id
    if node.system.needsInstaller, planned.identity != nil, plannedID != nil, activeID == plannedID {
      return report
    }
    // An older installer did not name its fleet.
    let answer = try await context.shell.ask(node.host, node.shortQuery)
    guard answer.status?.release?.id == plannedID else {
      return node.finding(
        RolloutRules.held, message: "has changed since the plan was made",
        help: "run `\(context.suggestions.retry)`")
    }
    return node.identityFindings(for: answer)
  }

  /// Renews all leases at intervals until the task is cancelled. Failed renewals are ignored.
  private func renewUntilCancelled(context: ExecutionContext) async {
    while (try? await Task.sleep(for: .seconds(context.leaseSeconds / 4))) != nil {
      _ = await nodes.mapConcurrently { try? await context.renewLease(on: $0) }
    }
  }

  /// Releases all leases. The run's name is kept for the next run unless every node was reached.
  private func releaseLeases(context: ExecutionContext) async {
    let wasReached = await nodes.mapConcurrently { node in
      let command = NodeCommand.hold(
        context.runName.text, seconds: nil, hasInstaller: node.system.needsInstaller)
      return (try? await context.shell.run(command, on: node.host)) != nil
    }
    if wasReached.values.allSatisfy(\.self) { context.runName.removeFile() }
  }
}
