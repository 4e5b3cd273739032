internal import Bundles
internal import Diagnostics
internal import FleetAccess
internal import FleetModel
internal import Host
internal import NodeConnections
internal import RolloutPlanning

/// Avoids failovers: the elected leader of a service changes last, and hands its leadership over first.
///
/// Leaders change during a rollout, so the nodes are queried before each step.
struct LeaderHandover: Sendable {
  let plan: DeploymentPlan
  let context: ExecutionContext

  /// Returns how many of the later waves should run before `wave`, because one of its nodes leads a service
  /// that they also run. Returns `nil` if the wave keeps its position.
  func postponement(of wave: RolloutPlan.Wave, among laterWaves: [RolloutPlan.Wave]) async -> Int? {
    guard wave.kind == .update, !laterWaves.isEmpty else { return nil }
    var ledServices: Set<Name> = []
    for step in plan.steps(in: wave) where step.node.name != plan.options.canary {
      // A node that does not answer may be the leader.
      ledServices.formUnion(
        (try? await fetchLedServices(interruptedBy: step)) ?? servicesWithLeaders(interruptedBy: step))
    }
    let independentWaves = laterWaves.prefix { laterWave in
      !plan.ordering.precedences.contains { $0.puts(wave.nodes, before: laterWave.nodes) }
    }
    let lastPeerIndex = independentWaves.lastIndex { laterWave in
      guard laterWave.kind == .update, tier(of: laterWave) == tier(of: wave) else { return false }
      return plan.steps(in: laterWave).contains { step in
        step.node.services.contains { ledServices.contains($0.name) }
      }
    }
    return lastPeerIndex.map { $0 + 1 }
  }

  /// Makes another node the leader of each service that this node leads and the step interrupts. Stops at an error.
  ///
  /// - Parameter pendingNodes: The nodes that have yet to change, and are the last choice for a successor.
  func handOverServices(before step: DeploymentStep, pendingNodes: Set<Name>) async -> Report {
    let node = step.node
    guard node.tasks.contains(where: { $0.declaration.trigger == .stepDown }) else { return Report() }
    var ledServices: Set<Name>
    do throws(ConnectionFailure) {
      ledServices = try await fetchLedServices(interruptedBy: step)
    } catch {
      return node.finding(for: error, suggestions: context.suggestions)
    }
    // An upgrade restarts only outdated services. If the node cannot list them, any service may restart.
    if step.action == .upgrade, plan.options.rebootPolicy == .never,
      let upkeep = try? await context.shell.upkeep(node.upkeepQuery, on: node.host)
    {
      let restartedUnits = node.restartedUnits(forServices: node.services(withUnits: upkeep.outdated))
      ledServices.formIntersection(node.services(withUnits: restartedUnits))
    }
    for service in node.services where ledServices.contains(service.name) {
      let report = await handOver(service, from: node, pendingNodes: pendingNodes)
      guard !report.hasErrors else { return report }
    }
    return Report()
  }

  /// Runs a service's step-down tasks on its leader, and waits for the next leader. If no other node is
  /// ready to take over, it only logs that.
  private func handOver(_ service: FleetNode.Service, from node: FleetNode, pendingNodes: Set<Name>)
    async -> Report
  {
    let tasks = service.tasks.filter { $0.declaration.trigger == .stepDown }
    guard !tasks.isEmpty else { return Report() }
    let candidates = await fetchSuccessorCandidates(for: service, replacing: node)
    // A node that has already changed will not have to hand over again.
    guard let successor = candidates.first(where: { !pendingNodes.contains($0) }) ?? candidates.first else {
      context.log("leads \(service.name), and no other node is ready to take over", on: node)
      return Report()
    }
    for task in tasks {
      let report = await context.runTask(
        task, invocation: .init(member: node.name, successor: successor), on: node)
      guard !report.hasErrors else { return report }
    }
    let timeout = context.options.confirmationTimeout(for: node)
    guard let leader = await awaitNewLeader(of: service, replacing: node, timeout: timeout) else {
      return node.finding(
        StackRules.handover, message: "has not handed \(service.name) over after \(timeout) s",
        help:
          "run `\(context.suggestions.command(.status))`, fix the task or the cause, then run `\(context.suggestions.retry)`"
      )
    }
    context.log("has handed \(service.name) over to \(leader)", on: node)
    return Report()
  }

  /// Queries the nodes of a service, and returns those that are ready to take over from `leader`. In a
  /// quorum group, only voters qualify.
  private func fetchSuccessorCandidates(for service: FleetNode.Service, replacing leader: FleetNode)
    async -> [Name]
  {
    let peers = reachableNodes(running: service)
    let voters = leader.groups.first { $0.service.value == service.name }?.voters.map(\.value)
    let snapshot = await FleetSnapshot(querying: peers, shell: context.shell)
    return peers.map(\.name).filter { peer in
      peer != leader.name && voters?.contains(peer) != false
        && status(of: service, on: peer, in: snapshot)?.isReady == true
    }
  }

  /// Waits until `node` is a ready follower and another node leads the service. Returns the new leader, or
  /// `nil` after `timeout` seconds.
  private func awaitNewLeader(of service: FleetNode.Service, replacing node: FleetNode, timeout: Int)
    async -> Name?
  {
    let peers = reachableNodes(running: service)
    return await context.progress.whileWaiting(on: node.name, for: "another leader of \(service.name)") {
      await Deadline(seconds: timeout).poll(isEager: true) { () -> Name? in
        let snapshot = await FleetSnapshot(querying: peers, shell: context.shell)
        // A restart in the middle of its demotion could leave the node behind the new leader.
        guard let ownStatus = status(of: service, on: node.name, in: snapshot), ownStatus.leads == false,
          ownStatus.isReady
        else { return nil }
        return peers.map(\.name).first { status(of: service, on: $0, in: snapshot)?.leads == true }
      }
    }
  }

  /// Queries the step's node, and returns the services that it leads and that the step interrupts.
  private func fetchLedServices(interruptedBy step: DeploymentStep) async throws(ConnectionFailure) -> Set<
    Name
  > {
    let services = servicesWithLeaders(interruptedBy: step)
    guard !services.isEmpty else { return [] }
    let status = try await context.shell.ask(step.node.host, step.node.shortQuery).status
    return services.intersection(step.node.services(ledIn: status))
  }

  /// Returns the services that the step interrupts and whose profile has a check for the leader.
  private func servicesWithLeaders(interruptedBy step: DeploymentStep) -> Set<Name> {
    guard !step.isFirstRelease else { return [] }
    let services = step.node.services.filter { $0.profile.health.leader != nil }
    return Set(services.map(\.name)).filter { step.interrupts(any: [$0]) }
  }

  /// Returns the nodes of a service that answered when the plan was made.
  private func reachableNodes(running service: FleetNode.Service) -> [FleetNode] {
    plan.nodes.filter { node in
      plan.snapshot?[node.name] != nil && node.services.contains { $0.name == service.name }
    }
  }

  /// Returns the status that a node has reported for a service, or `nil` if it has reported none.
  private func status(of service: FleetNode.Service, on node: Name, in snapshot: FleetSnapshot)
    -> InstallerStatus.Service?
  {
    snapshot[node]?.status?.services.first { service.units.contains($0.unit) }
  }

  /// Returns the level of the wave's first node in the order of service dependencies.
  private func tier(of wave: RolloutPlan.Wave) -> Int? {
    wave.nodes.first.flatMap { plan.ordering.tiers[$0] }
  }
}
