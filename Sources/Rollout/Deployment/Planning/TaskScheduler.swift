internal import Bundles
internal import FleetAccess
internal import FleetModel
internal import NodeConnections
internal import RolloutPlanning

/// Decides where and when the tasks run that a rollout needs only once.
///
/// If a task must run between a service and one that requires it, their node starts in two parts: the early
/// services before the task, and all others after it.
struct TaskScheduler {
  /// A before-rollout task, such as a migration, with its service and the node that would run it.
  private struct InitialTask {
    let task: NodeTask
    let service: FleetNode.Service
    let node: FleetNode
  }

  private let plan: DeploymentPlan
  /// The steps in the order of execution.
  private let steps: [DeploymentStep]
  private let installSteps: [DeploymentStep]
  private let finalTasks: [DeploymentPlan.FinalTask]
  private let restoreTasks: [PlannedTask]
  /// The services of each node that read a secret that changes.
  private let secretReaders: [Name: Set<Name>]
  private var initialTasks: [InitialTask] = []
  /// The services of each node that start before its tasks.
  private var earlyServices: [Name: [FleetNode.Service]] = [:]
  /// The early services whose final task passes new secrets to them.
  private var servicesReceivingSecrets: Set<Name> = []

  /// Finds the tasks that are due in a plan, and the services that must start before them.
  init(plan: DeploymentPlan) {
    self.plan = plan
    steps = plan.schedule.waves.flatMap(plan.steps(in:))
    installSteps = steps.filter { $0.action == .install }
    finalTasks = plan.finalTasks()
    restoreTasks = plan.options.dataChoice == .restore ? installSteps.flatMap(PlannedRestore.tasks) : []
    secretReaders = plan.steps.mapValues { step in
      guard !step.isFirstRelease, !step.node.system.isWholeSystem else { return [] }
      return step.node.readers(ofSecrets: step.changedSecrets)
    }
    initialTasks = dueInitialTasks()
    markNewRequirementsAsEarly()
    markRequirementsWithNewSecretsAsEarly()
  }

  /// Returns all tasks with their timing, in the order in which tasks of the same timing run.
  ///
  /// Restores come first. After-rollout tasks precede before-rollout tasks, because they create the accounts
  /// that a migration needs.
  func scheduledTasks() -> [PlannedTask] {
    restoreTasks + finalTasks.map(plannedTask(forFinal:)) + initialTasks.map(plannedTask(forInitial:))
  }

  // MARK: Before-rollout tasks

  /// Returns the before-rollout tasks that have yet to run, each on the first node of its service.
  private func dueInitialTasks() -> [InitialTask] {
    var seenNames = completedInitialTaskNames()
    let restoredNodes = Set(restoreTasks.map(\.node.name))
    return installSteps.flatMap { step in
      // A backup may be older than the last migration.
      let isRestored = restoredNodes.contains(step.node.name) || step.isHeld
      return declaredInitialTasks(of: step.node).filter {
        seenNames.insert($0.task.name).inserted || isRestored
      }
    }
  }

  /// Returns the names of the before-rollout tasks that have already run for the same program, according to
  /// the confirmed release of any node.
  private func completedInitialTaskNames() -> Set<String> {
    var names: Set<String> = []
    for node in plan.nodes {
      let status = plan.snapshot?[node.name]?.status
      guard status?.release != nil, status?.unconfirmed == nil else { continue }
      // An installation starts a NixOS system without running its tasks, and gives it no sequence number.
      guard status?.release?.sequence != nil, status?.isHeld == false else { continue }
      names.formUnion(plan.steps[node.name]?.systemPreview?.unchangedTasks ?? [])
      let writtenPaths = plan.steps[node.name]?.effect.map { $0.added + $0.changed }
      for initial in declaredInitialTasks(of: node) {
        let isUnchanged =
          writtenPaths?.contains(initial.service.profile.stamp(of: initial.task.declaration)) == false
        if isUnchanged || node.release?.isActive(in: status) == true { names.insert(initial.task.name) }
      }
    }
    return names
  }

  /// Returns all before-rollout tasks of a node's services, whether or not they are due.
  private func declaredInitialTasks(of node: FleetNode) -> [InitialTask] {
    node.services.flatMap { service in
      service.tasks.filter { $0.declaration.trigger == .beforeRollout }
        .map { InitialTask(task: $0, service: service, node: node) }
    }
  }

  // MARK: Early services

  /// Schedules required services that do not run yet to start before their node's tasks, if a before-rollout task needs
  /// them, or if they are packages or containers that an after-rollout task sets up.
  private mutating func markNewRequirementsAsEarly() {
    for node in installSteps.map(\.node) {
      let migratingServices = initialTasks.filter { $0.node.name == node.name }.map(\.service.name)
      guard !migratingServices.isEmpty || finalTasks.contains(where: { $0.node.name == node.name }) else {
        continue
      }
      earlyServices[node.name] = node.services.flatMap { service in
        newRequirements(of: service, on: node).filter { requirement in
          let isPackaged = requirement.profile.existingUnit != nil || requirement.profile.container != nil
          return migratingServices.contains(service.name) || isPackaged && requirement.hasFinalTask
        }
      }
    }
  }

  /// Schedules required services to start before their node's tasks if an after-rollout task gives them new secrets,
  /// such as a database's password.
  private mutating func markRequirementsWithNewSecretsAsEarly() {
    for node in steps.map(\.node) {
      let requirements = node.services.flatMap { requirementsWithNewSecrets(of: $0, on: node) }
      for requirement in requirements where finalTasks.contains(where: { $0.service == requirement.name }) {
        guard servicesReceivingSecrets.insert(requirement.name).inserted else { continue }
        earlyServices[node.name, default: []].append(requirement)
      }
    }
  }

  /// Returns the services of a node that a service requires, and that the node does not run yet.
  private func newRequirements(of service: FleetNode.Service, on node: FleetNode) -> [FleetNode.Service] {
    guard let answer = plan.steps[node.name]?.answer else { return [] }
    let runningUnits = Set((answer.status?.services.map(\.unit) ?? []) + answer.unmanagedUnits)
      .subtracting(answer.status?.heldUnits ?? [])
    return node.requirements(of: service).filter { !$0.units.allSatisfy(runningUnits.contains) }
  }

  /// Returns the running single-node services that a service requires, that get new secrets together with it,
  /// and that have a final task to apply them.
  ///
  /// A service that itself depends on such a task is left out, because it cannot become ready before the
  /// task.
  private func requirementsWithNewSecrets(of service: FleetNode.Service, on node: FleetNode) -> [FleetNode
    .Service]
  {
    guard let step = plan.steps[node.name], let readers = secretReaders[node.name],
      readers.contains(service.name)
    else { return [] }
    let getsSecretsFromTask = { (requirement: FleetNode.Service) -> Bool in
      readers.contains(requirement.name) && requirement.hasFinalTask && step.runs(requirement)
    }
    return node.requirements(of: service).filter { requirement in
      getsSecretsFromTask(requirement) && plan.singleNodeServices.contains(requirement.name)
        && !node.requirements(of: requirement).contains(where: getsSecretsFromTask)
    }
  }

  // MARK: Timing

  /// Returns an after-rollout task with its timing: during the switch if its service starts early, otherwise
  /// before the later nodes that require the service, or else at the end.
  private func plannedTask(forFinal finalTask: DeploymentPlan.FinalTask) -> PlannedTask {
    let node = finalTask.node
    let service = finalTask.service
    let startsEarly = earlyServices[node.name]?.contains { $0.name == service } == true
    if startsEarly || node.services(withUnits: unitsNeededForRestore(on: node)).contains(service) {
      return PlannedTask(
        task: finalTask.task, node: node, timing: timingDuringSwitch(of: node),
        passesSecrets: servicesReceivingSecrets.contains(service))
    }
    let tiers = plan.ordering.tiers
    let dependentNodes = steps.map(\.node).filter { other in
      other.remoteDependencies.contains(service)
        && tiers[other.name, default: 0] > tiers[node.name, default: 0]
    }.map(\.name)
    return PlannedTask(
      task: finalTask.task, node: node,
      timing: dependentNodes.isEmpty ? .afterRollout : .before(Set(dependentNodes)))
  }

  /// Returns a before-rollout task with its timing: during the switch if it needs an early service or a
  /// restore, and otherwise before the nodes of its service change.
  private func plannedTask(forInitial initialTask: InitialTask) -> PlannedTask {
    let node = initialTask.node
    let service = initialTask.service
    let followsRestore = restoreTasks.contains { $0.node.name == node.name && $0.awaitedUnits != nil }
    let needsEarlyServices =
      !newRequirements(of: service, on: node).isEmpty || followsRestore
      || requirementsWithNewSecrets(of: service, on: node).contains {
        servicesReceivingSecrets.contains($0.name)
      }
    if needsEarlyServices || plan.steps[node.name]?.needsSwitch(beforeMigrating: service) == true {
      return PlannedTask(task: initialTask.task, node: node, timing: timingDuringSwitch(of: node))
    }
    let remainingNodes = installSteps.map(\.node).drop { $0.name != node.name }
    let serviceNodes = remainingNodes.filter { other in other.services.contains { $0.name == service.name } }
    return PlannedTask(task: initialTask.task, node: node, timing: .before(Set(serviceNodes.map(\.name))))
  }

  /// Returns the timing of a task that runs once a node has started the units that its tasks and restores need.
  private func timingDuringSwitch(of node: FleetNode) -> PlannedTask.Timing {
    let earlyUnits = earlyServices[node.name, default: []].flatMap(\.units)
    return .duringSwitch(afterUnits: Set(earlyUnits + unitsNeededForRestore(on: node)).sorted())
  }

  /// Returns the units that must run while a node's data is restored. The last restore task lists them all.
  private func unitsNeededForRestore(on node: FleetNode) -> [String] {
    restoreTasks.last { $0.node.name == node.name }?.awaitedUnits ?? []
  }
}

extension FleetNode {
  /// Returns the services of this node that a service requires, directly or indirectly.
  fileprivate func requirements(of service: Service) -> [Service] {
    profile.requirements(of: service.name).flatMap { name in services.filter { $0.name == name } }
  }
}

extension FleetNode.Service {
  fileprivate var hasFinalTask: Bool { tasks.contains { $0.declaration.trigger == .afterRollout } }
}
