internal import Diagnostics
internal import FleetAccess
internal import FleetModel
internal import Host
internal import NodeConnections
internal import RolloutPlanning

/// Runs the phases of one wave (a set of nodes that change together), in the order that `PhaseSequence` gives.
///
/// After Ctrl-C, the phases before `awaitQuorum` start no new work on the wave's nodes, and that phase stops the
/// rollout. A switch that has begun is finished.
struct WaveExecutor {
  enum Phase {
    case runDueTasks
    case announce
    case startBackgroundStaging
    case testTrialInstances
    case runBeforeUpdateTasks
    case recheckHealth
    case upgradePackages
    case awaitQuorum
    case handOverLeadership
    case switchNodes
    case rebootNodes
    case runAfterUpdateTasks
    case finishBackgroundStaging
  }

  private let rollout: ActiveRollout
  private let waves: [RolloutPlan.Wave]
  private let index: Int
  /// The tasks that run once in the rollout, and must precede this wave.
  private let dueTasks: [PlannedTask]
  private let findings: FindingCollector = .init()
  private var backgroundStaging: Task<Report, Never>?
  /// The tasks of the nodes whose before-update tasks have begun, and which therefore owe the after-update tasks.
  private var startedTasks: [UpdateTasks] = []

  /// The number of nodes that switch at once. It is high because nodes of one wave may wait for each other.
  private static let maxConcurrentSwitches: Int = 256

  private var plan: DeploymentPlan { rollout.plan }
  private var context: ExecutionContext { rollout.context }
  private var wave: RolloutPlan.Wave { waves[index] }
  private var finishedWaves: ArraySlice<RolloutPlan.Wave> { waves[..<index] }
  private var steps: [DeploymentStep] { plan.steps(in: wave) }
  private var nodes: [FleetNode] { steps.map(\.node) }

  init(rollout: ActiveRollout, waves: [RolloutPlan.Wave], index: Int, dueTasks: [PlannedTask]) {
    self.rollout = rollout
    self.waves = waves
    self.index = index
    self.dueTasks = dueTasks
  }

  /// Runs the wave's phases up to the first that fails, then all cleanup phases, and returns their findings.
  mutating func run() async -> Report {
    let sequence = PhaseSequence(for: plan.options)
    do throws(PhaseFailure) {
      for phase in sequence.wave { try await run(phase) }
    } catch {
      // The collector has the errors.
    }
    for phase in sequence.waveCleanup { try? await run(phase) }
    return findings.report
  }

  /// Runs one phase and collects its findings. Throws if the phase fails.
  private mutating func run(_ phase: Phase) async throws(PhaseFailure) {
    switch phase {
    case .runDueTasks: try findings.require(await rollout.runTasks(dueTasks))
    case .announce: announceWave()
    case .startBackgroundStaging: startBackgroundStaging()
    case .testTrialInstances: try await testTrialInstances()
    case .runBeforeUpdateTasks: try await runBeforeUpdateTasks()
    case .recheckHealth: try await requireCheckingQuorumOnFailure(rollout.recheckHealth(of: finishedWaves))
    case .upgradePackages: try await upgradePackages()
    case .awaitQuorum: try findings.require(await QuorumGate(rollout: rollout, nodes: nodes).wait())
    case .handOverLeadership: try await handOverLeadership()
    case .switchNodes: try await switchNodes()
    case .rebootNodes: try await rebootNodes()
    case .runAfterUpdateTasks: try await runAfterUpdateTasks()
    case .finishBackgroundStaging: try await finishBackgroundStaging()
    }
  }

  /// Logs which wave begins, unless it is the only one.
  private func announceWave() {
    if waves.count > 1 { context.progress.log("step \(index + 1) of \(waves.count): \(wave.nodes.abridged)") }
  }

  /// Starts copying large releases to the nodes that change later, if this is the first wave.
  private mutating func startBackgroundStaging() {
    guard index == 0 else { return }
    let staging = RolloutStaging(rollout: rollout)
    backgroundStaging = Task { await staging.stageDeferredNodes() }
  }

  /// Tests the staged release of services beside their running instances. It needs the tasks that prepare for the
  /// release, and the services of earlier waves must have the release already.
  private func testTrialInstances() async throws(PhaseFailure) {
    let trials = Dictionary(
      grouping: steps.flatMap { TrialInstance.instances(for: $0, options: plan.options) },
      by: \.step.node.name)
    let nodes = plan.nodes.filter { trials[$0.name] != nil }
    guard !nodes.isEmpty, !HostInterruption.isWanted else { return }
    let report = await rollout.runInterruptibly(before: nodes.first) {
      await rollout.forEachUpdate(of: nodes) { update throws(ConnectionFailure) in
        try await NodePreparation(update: update).testTrialInstances(trials[update.step.node.name] ?? [])
      }
    }
    try findings.require(report)
  }

  /// Runs the before-update tasks, one node after the other.
  private mutating func runBeforeUpdateTasks() async throws(PhaseFailure) {
    for step in steps where !HostInterruption.isWanted {
      let tasks = UpdateTasks(step: step, plan: plan, context: context)
      startedTasks.append(tasks)
      try findings.require(await tasks.runBeforeUpdate())
    }
  }

  /// Upgrades the packages of the wave's nodes, without restarting their services.
  private func upgradePackages() async throws(PhaseFailure) {
    guard !HostInterruption.isWanted else { return }
    let report = await rollout.forEachUpdate(of: nodes) { update throws(ConnectionFailure) in
      try await NodePreparation(update: update).upgradePackages()
    }
    try await requireCheckingQuorumOnFailure(report)
  }

  /// Collects the findings, and throws if any is an error. Before it throws, it queries the voters once, so that the
  /// operator also learns if the error has left a group without a spare voter.
  private func requireCheckingQuorumOnFailure(_ report: Report) async throws(PhaseFailure) {
    var report = report
    if report.hasErrors { report.merge(await QuorumGate(rollout: rollout, nodes: nodes).checkOnce()) }
    try findings.require(report)
  }

  /// Makes each node of the wave that leads a service step down.
  private func handOverLeadership() async throws(PhaseFailure) {
    // If all voters change at once, none is left to take over.
    guard wave.interrupts.isEmpty else { return }
    let handover = LeaderHandover(plan: plan, context: context)
    let pendingNodes = Set(plan.steps.keys).subtracting(finishedWaves.flatMap(\.nodes))
    for step in steps {
      try findings.require(await handover.handOverServices(before: step, pendingNodes: pendingNodes))
    }
  }

  /// Activates the next release, or applies the other planned change, on all nodes of the wave concurrently.
  private func switchNodes() async throws(PhaseFailure) {
    let acknowledgement = Task { await acknowledgeInterruption() }
    let report = await rollout.forEachUpdate(of: nodes, maxConcurrent: Self.maxConcurrentSwitches) {
      update throws(ConnectionFailure) in
      let report = try await NodeSwitch(update: update).run()
      guard !report.hasErrors else { return report }
      await update.secretDelivery.recordCompletion(context: update.context)
      return report
    }
    acknowledgement.cancel()
    await acknowledgement.value
    try findings.require(report)
  }

  /// Waits for Ctrl-C, and logs that the switches finish first, as it would otherwise seem to be ignored. Returns early
  /// if it is cancelled.
  private func acknowledgeInterruption() async {
    while !HostInterruption.isWanted {
      guard (try? await Task.sleep(for: .milliseconds(100))) != nil else { return }
    }
    context.progress.log("stopping after \(wave.nodes.abridged); press Ctrl-C again to stop at once")
  }

  /// Reboots the nodes that are due, once their groups can spare them.
  private func rebootNodes() async throws(PhaseFailure) {
    let rebootingNodes = steps.filter(\.mayReboot).map(\.node)
    // Nodes that were down together have become voters, so they reboot one at a time.
    let batches = wave.kind == .update ? [rebootingNodes] : rebootingNodes.map { [$0] }
    for batch in batches {
      try findings.require(await QuorumGate(rollout: rollout, nodes: batch).wait())
      let report = await rollout.forEachUpdate(of: batch) { update throws(ConnectionFailure) in
        try await NodeReboot(update: update).rebootIfDue()
      }
      try findings.require(report)
    }
  }

  /// Runs the after-update tasks of each node whose update has begun, even if those of another node fail.
  private func runAfterUpdateTasks() async throws(PhaseFailure) {
    var report = Report()
    for tasks in startedTasks {
      report.merge(await tasks.runAfterUpdate(hasFailed: findings.report.hasErrors))
    }
    try findings.require(report)
  }

  /// Waits until later nodes have their releases. If the wave has failed, it cancels the copies and ignores errors.
  private func finishBackgroundStaging() async throws(PhaseFailure) {
    guard let backgroundStaging else { return }
    if findings.report.hasErrors {
      backgroundStaging.cancel()
      _ = await backgroundStaging.value
    } else {
      try findings.require(await backgroundStaging.value)
    }
  }
}
