internal import Diagnostics
internal import FleetAccess
internal import FleetModel
internal import NodeConnections
internal import RolloutPlanning
internal import SecretStore

/// Runs the phases of a rollout, in the order that `PhaseSequence` gives.
struct RolloutExecutor {
  enum Phase {
    case stageNodes
    case backUpSecrets
    case updateWaves
    case recheckHealth
    case runFinalTasks
  }

  private let rollout: ActiveRollout
  private let findings: FindingCollector = .init()
  /// The waves in their actual order, which changes when another node becomes a leader.
  private var waves: [RolloutPlan.Wave]
  private var postponedWaves: Set<[Name]> = []
  private var pendingTasks: [PlannedTask]

  init(rollout: ActiveRollout) {
    self.rollout = rollout
    waves = rollout.plan.schedule.waves
    pendingTasks = rollout.plan.tasks
  }

  /// Runs the phases up to the first that fails, and returns their findings.
  mutating func run() async -> Report {
    let context = rollout.context
    context.oneWayLog.expect(rollout.plan.tasks)
    do throws(PhaseFailure) {
      for phase in PhaseSequence(for: rollout.plan.options).rollout { try await run(phase) }
      return findings.report
    } catch {
      // The collector has the errors.
      var report = findings.report
      report.merge(context.oneWayLog.warnings(for: rollout.plan, suggestions: context.suggestions))
      return report
    }
  }

  /// Runs one phase and collects its findings. Throws if the phase fails.
  private mutating func run(_ phase: Phase) async throws(PhaseFailure) {
    switch phase {
    case .stageNodes: try findings.require(await RolloutStaging(rollout: rollout).stageBeforeFirstWave())
    case .backUpSecrets: try await backUpSecrets()
    case .updateWaves: try await updateWaves()
    case .recheckHealth: try findings.require(await rollout.recheckHealth(of: waves.dropLast()))
    case .runFinalTasks:
      try findings.require(await rollout.runTasks(pendingTasks.filter { $0.awaitedUnits == nil }))
    }
  }

  /// Has the nodes keep a copy of each secret that the run replaces, and only then writes the values that `secrets
  /// restore` brings back to the secret store.
  private func backUpSecrets() async throws(PhaseFailure) {
    let report = await rollout.forEachUpdate(of: rollout.nodes) { update throws(ConnectionFailure) in
      try await update.secretDelivery.backUpSecrets(context: update.context)
    }
    try findings.require(report)
    do throws(SecretError) {
      try rollout.plan.storeRestoredSecrets()
    } catch {
      try findings.require(Report(Diagnostic(RolloutRules.secrets, error.message, at: nil, help: error.help)))
    }
  }

  /// Updates one wave (a set of nodes that change together) after the other, and stops at the first that fails.
  private mutating func updateWaves() async throws(PhaseFailure) {
    for index in waves.indices {
      await postponeLeaders(at: index)
      let dueTasks = pendingTasks.removeTasks(dueBefore: waves[index])
      var executor = WaveExecutor(rollout: rollout, waves: waves, index: index, dueTasks: dueTasks)
      try findings.require(await executor.run())
    }
  }

  /// Moves the wave at `index` behind a service's other nodes if it has that service's leader. It moves at most once.
  private mutating func postponeLeaders(at index: Int) async {
    let handover = LeaderHandover(plan: rollout.plan, context: rollout.context)
    while !postponedWaves.contains(waves[index].nodes),
      let distance = await handover.postponement(of: waves[index], among: Array(waves[(index + 1)...]))
    {
      let wave = waves.remove(at: index)
      rollout.context.progress.log("\(wave.nodes.abridged) leads now, and changes later")
      postponedWaves.insert(wave.nodes)
      waves.insert(wave, at: index + distance)
    }
  }
}
