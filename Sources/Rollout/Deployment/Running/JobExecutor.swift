internal import Diagnostics
internal import FleetAccess
internal import FleetModel
internal import NodeConnections

/// Runs the outermost phases of a job: the rollout, and the changes of keys and secrets around it.
struct JobExecutor {
  enum Phase {
    case replaceReleaseKeys
    case trustNewAuthorities
    case replanWithNewKeys
    case rollOut
    case dropOldAuthorities
    case replaceHostKeys
    case deleteRemovedSecrets
  }

  private var plan: DeploymentPlan
  private let deployer: Deployer
  private let progress: ProgressLog
  private let findings: FindingCollector = .init()
  private var upgrades: UpgradeLog = .init()

  init(plan: DeploymentPlan, deployer: Deployer, progress: ProgressLog) {
    self.plan = plan
    self.deployer = deployer
    self.progress = progress
  }

  /// Runs the job's phases up to the first that fails. The summary is valid only if the report has no errors.
  mutating func run() async throws -> (report: Report, summary: String) {
    do {
      for phase in PhaseSequence(for: plan.options).job { try await run(phase) }
    } catch is PhaseFailure {
      // The collector has the errors.
    }
    return (
      findings.report, PlanText(plan, suggestions: deployer.fleet.suggestions).summary(upgrades: upgrades)
    )
  }

  /// Runs one phase and collects its findings. Throws if the phase fails.
  private mutating func run(_ phase: Phase) async throws {
    let maintenance = KeyMaintenance(plan: plan, deployer: deployer, progress: progress, findings: findings)
    switch phase {
    case .replaceReleaseKeys: try await maintenance.replaceReleaseKeys()
    case .trustNewAuthorities: try await trustNewAuthorities()
    case .replanWithNewKeys: try await replanWithNewKeys()
    case .rollOut: if plan.hasRollout { try await rollOut(plan) }
    case .dropOldAuthorities: try await dropOldAuthorities()
    case .replaceHostKeys: try await maintenance.replaceHostKeys()
    case .deleteRemovedSecrets: try await maintenance.deleteRemovedSecrets()
    }
  }

  /// Makes the nodes trust a new CA beside the old one, before any of them gets a certificate from it.
  private mutating func trustNewAuthorities() async throws {
    guard !plan.keyHandover.nodesAwaitingTrust.isEmpty else { return }
    progress.log("the nodes learn to trust the new CA")
    try await rollOutSecrets(sendsOnlyTrustFiles: true)
  }

  /// Plans the same release again if the earlier phases have given the nodes other keys.
  private mutating func replanWithNewKeys() async throws {
    guard !plan.extraSteps.before.isEmpty else { return }
    plan = try await deployer.plan(plan.options, isOffline: false, progress: progress)
    try findings.require(plan.report.errors)
  }

  /// Removes an old CA from the nodes, once all of them have certificates from the new one.
  private mutating func dropOldAuthorities() async throws {
    guard plan.keyHandover.leavesPreviousAuthorities else { return }
    progress.log("the nodes drop the old CA")
    try await rollOutSecrets(sendsOnlyTrustFiles: false)
  }

  /// Plans and runs an extra rollout that changes only the secrets, or only the files of trusted CAs.
  private mutating func rollOutSecrets(sendsOnlyTrustFiles: Bool) async throws {
    var options = plan.options
    options.goal = .secrets
    options.isResuming = false
    options.rebootPolicy = .never
    options.secrets = SecretOptions()
    options.secrets.sendsOnlyTrustFiles = sendsOnlyTrustFiles
    let secretsPlan = try await deployer.plan(options, isOffline: false, progress: progress)
    try findings.require(secretsPlan.report.errors)
    if !secretsPlan.steps.isEmpty { try await rollOut(secretsPlan) }
  }

  /// Runs the rollout of a plan under the nodes' leases, and records it in the checkout and in the nodes' history.
  private mutating func rollOut(_ plan: DeploymentPlan) async throws {
    let recorder = RolloutRecorder(plan: plan, fleet: deployer.fleet)
    let leases = try Leases(
      changing: plan.steps.values.map(\.node), among: plan.nodes, snapshot: plan.snapshot ?? FleetSnapshot(),
      store: deployer.fleet.secrets)
    var context = try deployer.beginRun(options: plan.options, progress: progress)
    context.historyRunID = recorder.run.id
    context.firstUpdatedNode = plan.firstUpdatedNode(in: deployer.fleet.model)
    upgrades = context.upgrades
    let history = HistoryWriter(plan: plan, run: recorder.run, context: context)
    var executor = RolloutExecutor(rollout: ActiveRollout(plan: plan, context: context))

    try recorder.recordStart()
    let report = await leases.whileHeld(context: context) {
      await history.recordPlan()
      let report = await executor.run()
      await history.recordResult(report)
      return report
    }
    try findings.require(report)
    try recorder.recordSuccess()
  }
}
