internal import Bundles
internal import Diagnostics
internal import FleetModel
internal import Host
internal import NodeConnections
internal import RolloutPlanning
internal import SecretStore

/// Carries out a plan: all nodes are staged, at the latest during the first wave, and wave follows wave. The first failure
/// ends the run.
struct DeploymentRun: Sendable {
  private let plan: DeploymentPlan
  private let context: RunContext
  private var switches: [Name: NodeSwitch] = [:]
  private var deliveries: [Name: SecretDelivery] = [:]

  init(_ plan: DeploymentPlan, _ context: RunContext) {
    self.plan = plan
    self.context = context
    for wave in plan.rollout.waves {
      for step in wave.nodes.compactMap({ plan.steps[$0] }) {
        let delivery = SecretDelivery(step)
        deliveries[step.node.name] = delivery
        let isWithoutMajority =
          wave.kind == .repair || !wave.interrupts.isEmpty
          || step.node.groups.contains { plan.order.sizes[$0.name.value] ?? .max < $0.voters.count }
        let interlude = plan.tasks.filter { $0.units != nil && $0.node.name == step.node.name }
        var order = UpdateOrder(
          step: step, secrets: delivery.archive, isWithoutMajority: isWithoutMajority, context: context,
          firstUnits: interlude.first?.units ?? [])
        order.moving = plan.moves.unitOrder(on: step.node.name)
        switches[step.node.name] = NodeSwitch(
          step: step, updater: step.node.system.updater(for: order), watch: UnitWatch(step, context),
          context: context, interlude: interlude)
      }
    }
  }

  func carryOut() async -> Report {
    let nodes = plan.nodes.filter { switches[$0.name] != nil }
    let later = stagedLater
    var report = await prepare(nodes, stagingLater: later)
    if !report.hasErrors { report.merge(await keepSecrets(of: nodes)) }
    let handover = Handover(plan: plan, context: context)
    var (waves, tasks, postponed) = (plan.rollout.waves, plan.tasks, Set<[Name]>())
    for index in waves.indices where !report.hasErrors {
      while !postponed.contains(waves[index].nodes),
        let place = await handover.laterPlace(of: waves[index], among: Array(waves[(index + 1)...]))
      {
        context.talk.tell("\(waves[index].nodes.abridged) leads now, and changes later")
        postponed.insert(waves[index].nodes)
        waves.insert(waves.remove(at: index), at: index + place)
      }
      let wave = waves[index]
      report.merge(await run(tasks.take(before: wave)))
      guard !report.hasErrors else { break }
      if waves.count > 1 { context.talk.tell("step \(index + 1) of \(waves.count): \(wave.nodes.abridged)") }
      let staging = Task { index == 0 ? await stage(nodes.filter { later.contains($0.name) }) : Report() }
      report.merge(await change(wave, after: waves[..<index]))
      if report.hasErrors { staging.cancel() }
      let staged = await staging.value
      if !report.hasErrors { report.merge(staged) }
    }
    if !report.hasErrors { report.merge(await relapses(in: waves.dropLast())) }
    if !report.hasErrors { report.merge(await run(tasks.filter { $0.units == nil })) }
    return report
  }

  private func prepare(_ nodes: [DeploymentNode], stagingLater later: Set<Name>) async -> Report {
    let first: DeploymentNode? =
      plan.rollout.waves.first?.nodes.first.flatMap { plan.steps[$0]?.node } ?? nodes.first
    return await interruptibly(before: first) {
      await context.each(nodes, width: Self.copies) { node throws(ConnectionFailure) in
        guard let change = switches[node.name], !HostInterruption.isWanted else { return Report() }
        let staged = later.contains(node.name) ? Report() : try await change.stage()
        if !staged.hasErrors { try await change.watch.begin() }
        return staged
      }
    }
  }

  /// After the tasks that prepare for the release, and when the services of earlier waves have it.
  private func tryTwins(of wave: RolloutPlan.Wave) async -> Report {
    let trials: [TwinTrial] = wave.nodes.compactMap { plan.steps[$0] }.flatMap {
      TwinTrial.all(of: $0, plan.choices)
    }
    let nodes: [DeploymentNode] = plan.nodes.filter { node in
      trials.contains { $0.step.node.name == node.name }
    }
    guard !nodes.isEmpty, !HostInterruption.isWanted else { return Report() }
    return await interruptibly(before: nodes.first) {
      await context.each(nodes) { node throws(ConnectionFailure) in
        var report: Report = Report()
        for trial in trials where trial.step.node.name == node.name && !report.hasErrors {
          report = try await context.hold(node)
          if !report.hasErrors { report = try await trial.run(context) }
        }
        return report
      }
    }
  }

  /// For work that changes nothing that runs: Ctrl-C cuts the connections, which a node survives at any moment.
  private func interruptibly(before first: DeploymentNode?, _ work: () async -> Report) async -> Report {
    let report: Report = await HostInterruption.endingChildren { await work() }
    guard HostInterruption.isWanted, let first else { return report }
    for node in plan.nodes { await context.shell.disconnect(node.host) }
    return interruption(before: first)
  }

  /// A switch is finished in spite of Ctrl-C, which would otherwise seem to be lost. Returns when it is cancelled.
  private func answerInterruption(while wave: RolloutPlan.Wave) async {
    while !HostInterruption.isWanted {
      guard (try? await Task.sleep(for: .milliseconds(100))) != nil else { return }
    }
    context.talk.tell("stopping after \(wave.nodes.abridged); press Ctrl-C again to stop at once")
  }

  private var resume: String {
    plan.choices.goal == .release && plan.steps.values.allSatisfy { $0.action == .install }
      ? context.next.command(.deploy, "--resume", "--yes") : context.next.again
  }

  private func interruption(before node: DeploymentNode) -> Report {
    node.finding(
      RolloutRules.interrupted, "was next when the rollout was interrupted",
      help: "run `\(resume)` to continue")
  }

  /// One after the other, up to the first that fails.
  private func run(_ tasks: [PlannedTask]) async -> Report {
    for planned in tasks {
      // After Ctrl-C, the wave says where the run has stopped.
      guard !HostInterruption.isWanted || !planned.usesStagedRelease else { break }
      let step: DeploymentStep? = planned.usesStagedRelease ? plan.steps[planned.node.name] : nil
      let report = await context.run(
        planned, release: step?.target,
        suspicion: step.map { SecretDelivery($0).suspicion(context.next) } ?? "")
      guard !report.hasErrors else { return report }
    }
    return Report()
  }

  /// How many nodes get their release at a time.
  private static let copies = 16

  /// Nodes of later waves whose copy takes a while, and which have accepted the manifest. A refusal of the contents then
  /// comes after the first wave, so this is not for quorum groups or new nodes, which should not be left half changed.
  private var stagedLater: Set<Name> {
    guard plan.steps.values.allSatisfy({ $0.node.groups.isEmpty && !$0.isFirst }) else { return [] }
    // Nor for what has to succeed on every node before any switches.
    let isChecked = plan.steps.values.contains { step in
      step.effect?.packages.isEmpty == false || step.node.services.contains { $0.validation != nil }
    }
    guard !isChecked, !plan.tasks.contains(where: \.usesStagedRelease) else { return [] }
    return Set(plan.rollout.waves.dropFirst().flatMap(\.nodes)).filter {
      plan.steps[$0]?.preview?.plan != nil && switches[$0]?.updater.stagedBytes ?? 0 > 1 << 20
    }
  }

  /// Begins no further copy once the run is about to end.
  private func stage(_ nodes: [DeploymentNode]) async -> Report {
    await context.each(nodes, width: Self.copies) { node throws(ConnectionFailure) in
      guard !Task.isCancelled, !HostInterruption.isWanted else { return Report() }
      return try await switches[node.name]?.stage() ?? Report()
    }
  }

  /// Every value that the run replaces, on a node or in the store, has a copy on the nodes first.
  private func keepSecrets(of nodes: [DeploymentNode]) async -> Report {
    var report = await context.each(nodes) { node throws(ConnectionFailure) in
      try await deliveries[node.name]?.announce(context) ?? Report()
    }
    guard !report.hasErrors else { return report }
    do throws(SecretError) { try plan.storeRestoredSecrets() } catch {
      report.add(Diagnostic(RolloutRules.secrets, error.message, at: nil, help: error.help))
    }
    return report
  }

  /// A release may fail only after its confirmation. Nothing of the kind holds up a rollback.
  private func relapses(in waves: ArraySlice<RolloutPlan.Wave>) async -> Report {
    guard plan.choices.goal != .rollback, !HostInterruption.isWanted else { return Report() }
    let done = waves.flatMap(\.nodes).compactMap { plan.steps[$0] }.filter { !$0.isFirst }
    return Report(await FleetSurvey.each(done.map(\.node)) { await switches[$0.name]?.relapse() ?? Report() })
  }

  private func change(_ wave: RolloutPlan.Wave, after earlier: ArraySlice<RolloutPlan.Wave>) async -> Report {
    var (report, begun): (Report, [UpdateTasks]) = (await tryTwins(of: wave), [])
    for step in wave.nodes.compactMap({ plan.steps[$0] })
    where !HostInterruption.isWanted && !report.hasErrors {
      let tasks: UpdateTasks = UpdateTasks(step: step, plan: plan, context: context)
      begun.append(tasks)
      report.merge(await tasks.before())
    }
    if !report.hasErrors { report.merge(await switchNodes(of: wave, after: earlier)) }
    let hasFailed: Bool = report.hasErrors
    for tasks in begun { report.merge(await tasks.after(hasFailed: hasFailed)) }
    return report
  }

  private func switchNodes(of wave: RolloutPlan.Wave, after earlier: ArraySlice<RolloutPlan.Wave>) async
    -> Report
  {
    let steps = wave.nodes.compactMap { plan.steps[$0] }
    let nodes = steps.map(\.node)
    var report = await relapses(in: earlier)
    if !report.hasErrors, !HostInterruption.isWanted, plan.choices.goal == .upgrade {
      report.merge(
        await context.each(nodes) { node throws(ConnectionFailure) in
          try await switches[node.name]?.upgrade() ?? Report()
        })
    }
    report.merge(await gate(nodes, waits: !report.hasErrors))
    let unchanged = Set(plan.steps.keys).subtracting(earlier.flatMap(\.nodes))
    // Where all voters change at once, nobody is left to take over.
    for step in steps where !report.hasErrors && wave.interrupts.isEmpty {
      report.merge(await Handover(plan: plan, context: context).stepDown(step, unchanged: unchanged))
    }
    guard !report.hasErrors else { return report }
    // Nodes of one wave may wait for each other, so none waits for its turn.
    let answer: Task<Void, Never> = Task { await answerInterruption(while: wave) }
    report.merge(
      await context.each(nodes, width: 256) { node throws(ConnectionFailure) in
        let report = try await switches[node.name]?.run() ?? Report()
        if !report.hasErrors { await deliveries[node.name]?.settle(context) }
        return report
      })
    answer.cancel()
    await answer.value
    let rebooting = steps.filter(\.mayReboot).map(\.node)
    // Nodes that were down together are voters now.
    for part in wave.kind == .update ? [rebooting] : rebooting.map({ [$0] }) where !report.hasErrors {
      report.merge(await gate(part))
      guard !report.hasErrors else { break }
      report.merge(
        await context.each(part) { node throws(ConnectionFailure) in
          try await switches[node.name]?.reboot() ?? Report()
        })
    }
    return report
  }

  private func refusal(
    toSpare nodes: [DeploymentNode], in groups: [QuorumGroup], asking voters: [DeploymentNode]
  )
    async -> RolloutPlan.Refusal?
  {
    let survey = await FleetSurvey(voters, context.shell)
    // A voter that has started since the plan has made its group larger.
    var order = plan.order
    for group in groups {
      let installed = survey.installedVoters(of: group)
      order.sizes[group.name.value] = order.sizes[group.name.value].map { max($0, installed) }
    }
    return RolloutPlan.refusal(
      toSpare: Set(nodes.map(\.name)), among: voters.map { survey.state(of: $0, step: plan.steps[$0.name]) },
      groups: groups, choices: order)
  }

  /// Waits until the nodes' groups can spare them: what the plan found may have changed since.
  private func gate(_ nodes: [DeploymentNode], waits: Bool = true) async -> Report {
    guard let first = nodes.first else { return Report() }
    let groups = nodes.flatMap { plan.steps[$0.name]?.restartingGroups ?? [] }
    let voters = Set(groups.flatMap(\.voters).map(\.value))
    // The plan does without the voters that were silent, and each question would wait for them again.
    let asked = plan.nodes.filter { voters.contains($0.name) && plan.survey?[$0.name] != nil }
    var refusal: RolloutPlan.Refusal?
    let deadline = Deadline(seconds: waits ? context.choices.confirmation(of: first) / 2 : 0)
    _ = await context.talk.waiting(first.name, for: "the other voters") {
      await deadline.poll(isEager: true) { () -> Bool? in
        refusal = await self.refusal(toSpare: nodes, in: groups, asking: asked)
        return refusal == nil || HostInterruption.isWanted ? true : nil
      }
    }
    guard !HostInterruption.isWanted else { return interruption(before: first) }
    guard let refusal else { return Report() }
    let down = refusal.down.listed
    return (plan.steps[refusal.node]?.node ?? first).finding(
      RolloutRules.majority,
      "cannot be spared by group \(refusal.group) now" + (down.isEmpty ? "" : "; not ready: \(down)"),
      help: (down.isEmpty ? "" : "repair \(down), then ") + "run `\(resume)`")
  }
}
