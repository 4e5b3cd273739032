internal import FleetAccess
internal import Bundles
internal import Diagnostics
internal import FleetModel
internal import Host
internal import NodeConnections
internal import RolloutPlanning

/// Spares services their failovers: the elected leader changes last, and hands over first. Leaders change during a rollout,
/// so the nodes are asked before each step.
struct LeaderHandover: Sendable {
  let plan: DeploymentPlan
  let context: ExecutionContext

  /// Where among the waves that are still to come this one belongs instead, because one of its nodes leads.
  func postponement(of wave: RolloutPlan.Wave, among later: [RolloutPlan.Wave]) async -> Int? {
    guard wave.kind == .update, !later.isEmpty else { return nil }
    var led: Set<Name> = []
    for step in wave.nodes.compactMap({ plan.steps[$0] }) where step.node.name != plan.options.canary {
      // A node that cannot say may be the leader.
      led.formUnion((try? await ledServices(of: step)) ?? checkedServices(of: step))
    }
    let tier = { (wave: RolloutPlan.Wave) -> Int? in wave.nodes.first.flatMap { plan.ordering.tiers[$0] } }
    let passable: ArraySlice<RolloutPlan.Wave> = later.prefix { other in
      !plan.ordering.precedences.contains { $0.puts(wave.nodes, before: other.nodes) }
    }
    return passable.lastIndex { other in
      other.kind == .update && tier(other) == tier(wave)
        && other.nodes.compactMap { plan.steps[$0] }.contains {
          $0.node.services.contains { led.contains($0.name) }
        }
    }.map { $0 + 1 }
  }

  /// Runs the step-down tasks of what the node leads, and waits for the next leader.
  ///
  /// - Parameter unchanged: Nodes that still have their change before them.
  func handOverServices(before step: DeploymentStep, pendingNodes unchanged: Set<Name>) async -> Report {
    let node: FleetNode = step.node
    guard node.tasks.contains(where: { $0.declaration.trigger == .stepDown }) else { return Report() }
    var led: Set<Name>
    do throws(ConnectionFailure) { led = try await ledServices(of: step) } catch {
      return node.finding(for: error, suggestions: context.suggestions)
    }
    // Without an answer, any of them may restart.
    if step.action == .upgrade, plan.options.rebootPolicy == .never,
      let upkeep = try? await context.shell.upkeep(node.upkeepQuery, on: node.host)
    {
      led.formIntersection(
        node.services(withUnits: node.restartedUnits(forServices: node.services(withUnits: upkeep.outdated))))
    }
    for service in node.services where led.contains(service.name) {
      let report: Report = await stepDown(node, in: service, unchanged: unchanged)
      guard !report.hasErrors else { return report }
    }
    return Report()
  }

  private func stepDown(_ node: FleetNode, in service: FleetNode.Service, unchanged: Set<Name>)
    async -> Report
  {
    let tasks: [NodeTask] = service.tasks.filter { $0.declaration.trigger == .stepDown }
    guard !tasks.isEmpty else { return Report() }
    let peers: [FleetNode] = plan.nodes.filter {
      plan.snapshot?[$0.name] != nil && $0.services.contains { $0.name == service.name }
    }
    let voters: [Name]? = node.groups.first { $0.service.value == service.name }?.voters.map(\.value)
    let state = { (snapshot: FleetSnapshot, name: Name) -> InstallerStatus.Service? in
      snapshot[name]?.status?.services.first { service.units.contains($0.unit) }
    }
    let snapshot: FleetSnapshot = await FleetSnapshot(querying: peers, shell: context.shell)
    let ready: [Name] = peers.map(\.name).filter {
      $0 != node.name && voters?.contains($0) != false && state(snapshot, $0)?.isReady == true
    }
    // One that is done would not have to hand over again.
    guard let successor = ready.first(where: { !unchanged.contains($0) }) ?? ready.first else {
      context.log("leads \(service.name), and no other node is ready to take over", on: node)
      return Report()
    }
    for task in tasks {
      let report: Report = await context.runTask(
        task, invocation: .init(member: node.name, successor: successor), on: node)
      guard !report.hasErrors else { return report }
    }
    let seconds: Int = context.options.confirmationTimeout(for: node)
    let leader: Name? = await context.progress.whileWaiting(
      on: node.name, for: "another leader of \(service.name)"
    ) {
      await Deadline(seconds: seconds).poll(isEager: true) { () -> Name? in
        let now: FleetSnapshot = await FleetSnapshot(querying: peers, shell: context.shell)
        // A restart in the middle of its demotion could leave it behind the new leader.
        guard let own = state(now, node.name), own.leads == false, own.isReady else { return nil }
        return peers.map(\.name).first { state(now, $0)?.leads == true }
      }
    }
    guard let leader else {
      return node.finding(
        StackRules.handover, message: "has not handed \(service.name) over after \(seconds) s",
        help:
          "run `\(context.suggestions.command(.status))`, fix the task or the cause, then run `\(context.suggestions.retry)`"
      )
    }
    context.log("has handed \(service.name) over to \(leader)", on: node)
    return Report()
  }

  /// Those with a check for their leader that its step interrupts.
  private func checkedServices(of step: DeploymentStep) -> Set<Name> {
    guard !step.isFirstRelease else { return [] }
    return Set(step.node.services.filter { $0.profile.health.leader != nil }.map(\.name)).filter {
      step.interrupts(any: [$0])
    }
  }

  /// Those of them that it leads now.
  private func ledServices(of step: DeploymentStep) async throws(ConnectionFailure) -> Set<Name> {
    let checked: Set<Name> = checkedServices(of: step)
    guard !checked.isEmpty else { return [] }
    let status: NodeStatus? = try await context.shell.ask(step.node.host, step.node.shortQuery).status
    return checked.intersection(step.node.services(ledIn: status))
  }
}
