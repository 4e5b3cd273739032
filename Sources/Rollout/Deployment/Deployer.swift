public import Diagnostics
public import FleetAccess
internal import FleetModel
internal import Host

/// Plans and executes changes to the nodes of a fleet. Start reading the module here.
///
/// `PlanChecker` lists the checks before a rollout, and `PhaseSequence` lists the phases of each kind of job.
public struct Deployer: Sendable {
  @Indirect public private(set) var fleet: ConnectedFleet
  let flake: FleetFlake
  let runName: RunName

  public init(fleet: ConnectedFleet) {
    flake = FleetFlake(FleetFlake.Origin(of: fleet))
    runName = RunName(in: fleet.recordDirectory)
    self.fleet = fleet
  }

  /// Plans a rollout in three stages: gathers the facts, computes the plan from them, and checks it.
  ///
  /// - Parameter isOffline: Whether to plan without querying the nodes or Nix.
  public func plan(_ options: DeploymentOptions, isOffline: Bool, progress: ProgressLog) async throws
    -> DeploymentPlan
  {
    var gatherer = try FactGatherer(deployer: self, options: options, progress: progress)
    try await gatherer.gatherNodeState(isOffline: isOffline)
    let changesSystems = gatherer.facts.steps.values.contains(where: \.changesSystem)
    // Nothing is built or copied for a plan that is refused anyway.
    if changesSystems, !makeCheckedPlan(from: gatherer.facts).report.hasErrors {
      await gatherer.gatherSystemPreviews()
    }
    await gatherer.gatherDataChanges()
    return makeCheckedPlan(from: gatherer.facts)
  }

  /// Executes a plan. The summary is valid only if the report has no errors.
  public func execute(_ plan: DeploymentPlan, progress: ProgressLog) async throws -> (
    report: Report, summary: String
  ) {
    var executor = JobExecutor(plan: plan, deployer: self, progress: progress)
    return try await executor.run()
  }

  /// Marks a stopped rollout as complete if this empty plan shows that the nodes have finished it by
  /// themselves.
  public func completeStoppedRollout(given plan: DeploymentPlan) throws {
    guard plan.updatesAllNodes(of: fleet.model), var record = plan.previousRollout, !record.isComplete else {
      return
    }
    record.isComplete = true
    try record.write(to: fleet.recordDirectory)
  }

  /// Stores the name under which this run locks nodes, and returns the context for changing them. From here on, Ctrl-C
  /// ends the run only between steps.
  func beginRun(options: DeploymentOptions, progress: ProgressLog) throws -> ExecutionContext {
    try runName.claim()
    try IgnoreFile.ignoreContent(of: fleet.recordDirectory)
    try HostInterruption.hold()
    return ExecutionContext(
      shell: fleet.shell, suggestions: fleet.suggestions, runName: runName, options: options,
      progress: progress)
  }

  /// Computes the plan from the facts, and stores the findings of all checks in it.
  private func makeCheckedPlan(from facts: PlanFacts) -> DeploymentPlan {
    var plan = Planner(facts).makePlan()
    plan.report = PlanChecker(plan: plan, facts: facts).run()
    return plan
  }
}
