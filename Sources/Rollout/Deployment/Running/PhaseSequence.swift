/// The phases of each kind of job, in order. A phase that fails stops the job.
///
/// The lists are nested: the job's `rollOut` runs `rollout`, whose `updateWaves` runs `wave` for each wave of nodes.
/// To add a phase, add a case to its executor's `Phase`, and list it here.
struct PhaseSequence {
  /// The outermost phases: the rollout, and the changes of keys and secrets around it.
  let job: [JobExecutor.Phase]
  /// The phases under the nodes' leases. History is written and the leases are released even if one fails.
  let rollout: [RolloutExecutor.Phase]
  /// The phases that update one wave of nodes.
  let wave: [WaveExecutor.Phase]
  /// The phases that end every wave, even one that has failed.
  let waveCleanup: [WaveExecutor.Phase] = [.runAfterUpdateTasks, .finishBackgroundStaging]

  private static let rolloutWithKeyChanges: [JobExecutor.Phase] = [
    .replaceReleaseKeys, .trustNewAuthorities, .replanWithNewKeys, .rollOut, .dropOldAuthorities,
    .replaceHostKeys, .deleteRemovedSecrets,
  ]

  init(for options: DeploymentOptions) {
    switch options.goal {
    case .release where !options.startsUnits:
      job = [.rollOut]
      rollout = [.stageNodes, .updateWaves]
      wave = [.announce, .startBackgroundStaging, .switchNodes]
    case .release:
      job = Self.rolloutWithKeyChanges
      rollout = [.stageNodes, .backUpSecrets, .updateWaves, .recheckHealth, .runFinalTasks]
      wave = [
        .runDueTasks, .announce, .startBackgroundStaging, .testTrialInstances, .runBeforeUpdateTasks,
        .recheckHealth, .awaitQuorum, .handOverLeadership, .switchNodes, .rebootNodes,
      ]
    case .secrets:
      job = Self.rolloutWithKeyChanges
      rollout = [.stageNodes, .backUpSecrets, .updateWaves, .recheckHealth, .runFinalTasks]
      wave = [
        .runDueTasks, .announce, .runBeforeUpdateTasks, .recheckHealth, .awaitQuorum, .handOverLeadership,
        .switchNodes, .rebootNodes,
      ]
    case .rollback:
      // A node that fails after its own switch must not hold up a rollback, so health is not checked again.
      job = [.rollOut]
      rollout = [.stageNodes, .backUpSecrets, .updateWaves]
      wave = [
        .announce, .runBeforeUpdateTasks, .awaitQuorum, .handOverLeadership, .switchNodes, .rebootNodes,
      ]
    case .upgrade:
      job = [.rollOut]
      rollout = [.stageNodes, .backUpSecrets, .updateWaves, .recheckHealth]
      wave = [
        .announce, .runBeforeUpdateTasks, .recheckHealth, .upgradePackages, .awaitQuorum, .handOverLeadership,
        .switchNodes, .rebootNodes,
      ]
    case .restart:
      job = [.rollOut]
      rollout = [.stageNodes, .backUpSecrets, .updateWaves, .recheckHealth]
      wave = [
        .announce, .runBeforeUpdateTasks, .recheckHealth, .awaitQuorum, .handOverLeadership, .switchNodes,
        .rebootNodes,
      ]
    }
  }
}
