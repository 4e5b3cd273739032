internal import Bundles
public import Diagnostics
internal import FleetAccess
internal import FleetModel
internal import NodeConnections
internal import RolloutPlanning

/// The steps of a rollout and their order. A step is the change to one node, and a wave is a set of nodes that change
/// together. The operator sees this value, and the same value is then executed.
public struct DeploymentPlan: Sendable {
  /// An after-rollout task of a service, and the node that runs it.
  struct FinalTask {
    let task: NodeTask
    let service: Name
    let node: FleetNode
  }

  @Indirect private(set) var options: DeploymentOptions
  /// The selected nodes and all voters.
  let nodes: [FleetNode]
  /// The nodes' state. It is `nil` if they were not queried; each then counts as ready, with an earlier
  /// release.
  let snapshot: FleetSnapshot?
  /// The step of each node that changes.
  let steps: [Name: DeploymentStep]
  /// This checkout's last rollout, unless another one has changed the nodes since.
  let previousRollout: RunRecord?
  @Indirect private(set) var checkout: Checkout
  /// The options that decided the schedule.
  @Indirect private(set) var ordering: RolloutPlan.Choices
  /// The waves in which the nodes change.
  @Indirect private(set) var schedule: RolloutPlan
  @Indirect private(set) var moves: FleetMoves
  /// The services that one node of the fleet runs alone.
  let singleNodeServices: Set<Name>
  /// Whether nodes require each other's services, so that the schedule cannot follow `requires`.
  let hasDependencyCycle: Bool
  /// The tasks that run once in the rollout, in order.
  var tasks: [PlannedTask] = []
  /// The keys to replace before and after the steps.
  let keyHandover: KeyHandover
  let removedSecrets: [Name: RemovedSecrets]
  @Indirect private(set) var dataChanges: DataChanges
  /// The findings of the checks. A plan with errors must not be executed.
  public internal(set) var report: Report = .init()

  /// The steps in the order of `nodes`, which is not the order of execution.
  var orderedSteps: [DeploymentStep] { nodes.compactMap { steps[$0.name] } }

  /// The selected nodes that need no change, sorted by name.
  var unchangedNodes: [Name] { options.nodes.filter { steps[$0] == nil }.sorted() }

  /// Whether the plan runs any after-rollout task.
  var hasFinalTasks: Bool { tasks.contains { $0.task.declaration.trigger == .afterRollout } }

  /// Returns the after-rollout tasks that can run, each with the node that runs it.
  func finalTasks() -> [FinalTask] {
    let postponedTaskNames = Set(outdatedNodes.flatMap(\.tasks).map(\.name))
    return dueFinalTasks().filter { !postponedTaskNames.contains($0.task.name) }
  }

  /// The final tasks that would be due, each with the nodes that it waits for. An offline plan cannot tell.
  var postponedTasks: [(task: NodeTask, nodes: [Name])] {
    let outdatedNodes = outdatedNodes
    guard snapshot != nil, !outdatedNodes.isEmpty else { return [] }
    return dueFinalTasks().map { finalTask in
      (
        finalTask.task,
        outdatedNodes.filter { $0.tasks.contains { $0.name == finalTask.task.name } }.map(\.name)
      )
    }.filter { !$0.nodes.isEmpty }
  }

  /// The nodes that still lack the built release afterwards. A final task may need it on every node of its
  /// service.
  private var outdatedNodes: [FleetNode] {
    let installingNodes = options.goal == .release ? options.nodes : []
    return nodes.filter {
      !installingNodes.contains($0.name) && $0.release?.isActive(in: snapshot?[$0.name]?.status) != true
    }
  }

  /// Returns the after-rollout tasks that are due, including those that must wait for outdated nodes.
  ///
  /// A rollout that stopped still owes them. They also follow new secrets, because a database learns its
  /// password from such a task.
  private func dueFinalTasks() -> [FinalTask] {
    guard options.goal == .release || options.goal == .secrets else { return [] }
    let unfinishedNodes = Set(
      previousRollout?.isComplete == false ? previousRollout?.nodes.map(\.name) ?? [] : [])
    var seenTaskNames: Set<String> = []
    return nodes.flatMap { node in
      let step = steps[node.name]
      let owesTasks =
        step?.action == .install
        || options.goal == .release && unfinishedNodes.contains(node.name.description)
        || snapshot?[node.name]?.history.owesTasks == true
      let servicesWithNewSecrets = node.services(
        withUnits: node.restartedUnits(forSecrets: step?.changedSecrets ?? []))
      return node.services.filter { owesTasks || servicesWithNewSecrets.contains($0.name) }.flatMap {
        service in
        service.tasks.filter {
          $0.declaration.trigger == .afterRollout && seenTaskNames.insert($0.name).inserted
        }.map {
          FinalTask(task: $0, service: service.name, node: node)
        }
      }
    }
  }

  /// Whether the plan is recorded as the last rollout, because it begins or finishes the rollout of a
  /// release.
  ///
  /// New secrets and reboots are not recorded, so that they do not hide the release that can be rolled back.
  var isRecorded: Bool {
    steps.values.contains { $0.action == .install }
      || options.goal == .release && hasFinalTasks
        && (previousRollout?.isComplete == false || !steps.values.contains { $0.action == .secrets })
  }

  /// Returns the before-update tasks that are due for a new release, or for an event that they name, such as a reboot.
  /// A service that is down has nothing to save, and a node without a release lacks the programs.
  func tasks(before step: DeploymentStep) -> [NodeTask] {
    guard step.answer?.isUnmanaged != true else { return [] }
    let isUpdate = step.action == .install && step.currentRelease?.digest != step.targetDigest
    return step.node.services.filter { isAvailable($0, before: step) }.flatMap(\.tasks).filter { task in
      task.declaration.trigger == .beforeUpdate
        && (isUpdate || !task.declaration.otherSteps.isDisjoint(with: step.taskTriggers))
    }
  }

  /// Returns whether a service is installed and not down before the step. An offline plan assumes that it is.
  private func isAvailable(_ service: FleetNode.Service, before step: DeploymentStep) -> Bool {
    guard let snapshot else { return true }
    if let group = step.node.groups.first(where: { $0.service.value == service.name }) {
      return [.ready, .doubtful].contains(snapshot.serviceState(of: group, on: step.node))
    }
    guard !step.isFirstRelease, let status = step.answer?.status else { return false }
    return !status.down.contains(where: service.units.contains)
      && (status.services.isEmpty || status.services.contains { service.units.contains($0.unit) })
  }

  /// Returns whether every node of the fleet has the built release once the plan is executed.
  func updatesAllNodes(of fleet: Fleet) -> Bool {
    options.goal == .release && snapshot != nil && options.nodes.count == fleet.roster.count
  }

  /// Returns the node that changes first and alone, if all others of the fleet are still to follow.
  func firstUpdatedNode(in fleet: Fleet) -> Name? {
    guard steps.values.count(where: \.changesRelease) == fleet.roster.count,
      let firstWave = schedule.waves.first, firstWave.nodes.count == 1
    else { return nil }
    return firstWave.nodes.first
  }

  /// Whether there is nothing to do.
  public var isEmpty: Bool { !hasRollout && extraSteps.before.isEmpty && extraSteps.after.isEmpty }

  /// Whether the plan changes a node or runs a final task, rather than only replacing keys or deleting
  /// secrets.
  var hasRollout: Bool { !steps.isEmpty || hasFinalTasks }

  /// The lines that describe the work on keys and secrets before and after the rollout.
  var extraSteps: (before: [String], after: [String]) {
    let deletions = removedSecrets.filter { !$0.value.deletableNames.isEmpty }.sorted { $0.key < $1.key }
      .grouped(by: \.value.deletableNames).map { group in
        "then: \(group.map(\.key).abridged): deletes \(group[0].value.deletableNames.joined(separator: ", ")), which no kept release needs"
      }
    return (keyHandover.linesBeforeSteps, keyHandover.linesAfterSteps + deletions)
  }

  /// Returns the names of the services whose new release the step first tests in a temporary second instance.
  func trialServices(of step: DeploymentStep) -> [String] {
    TrialInstance.instances(for: step, options: options).map(\.service.name.value.description)
  }

  /// Returns the steps of the nodes in a wave.
  func steps(in wave: RolloutPlan.Wave) -> [DeploymentStep] { wave.nodes.compactMap { steps[$0] } }

  /// Returns the commit that a step's release comes from. An earlier build does not come from the commit that
  /// is checked out.
  func commit(of step: DeploymentStep) -> NodeChange.Commit? {
    guard options.isResuming || options.goal != .release else { return checkout.commit }
    return step.answer?.history.changes.last { $0.action == .deploy && $0.to.isSame(as: step.targetRelease) }?
      .commit
  }
}
