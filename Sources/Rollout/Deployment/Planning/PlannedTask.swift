internal import FleetAccess
internal import Bundles
internal import FleetModel
internal import NodeConnections
internal import RolloutPlanning

/// A task that runs once in a rollout, and its place there.
struct PlannedTask: Sendable {
  enum Timing: Hashable, Sendable {
    /// Before the first of these nodes changes.
    case before(Set<Name>)
    /// In the switch of its node: once these units run, and before the others start. An app shares that node with a database
    /// that is new, or gets a new password.
    case duringSwitch(afterUnits: [String])
    case afterRollout
  }

  let task: NodeTask
  let node: FleetNode
  let timing: Timing
  /// Whether it tells a service that ran before of new secrets, and so has to tell it of the old ones after a way back.
  var passesSecrets: Bool = false
  var restore: PlannedRestore?

  /// The units that it waits for in a switch.
  var awaitedUnits: [String]? { if case .duringSwitch(let units) = timing { units } else { nil } }

  /// Whether it runs in the release that is staged. Any other task belongs beside its running service, which a container's does
  /// only without a view of the release.
  var usesStagedRelease: Bool { task.declaration.trigger == .beforeRollout || restore != nil }

  /// Restores come first, and then the tasks after the rollout: they make the accounts that a migration needs.
  static func all(of plan: DeploymentPlan) -> [PlannedTask] {
    let steps: [DeploymentStep] = plan.schedule.waves.flatMap(\.nodes).compactMap { plan.steps[$0] }
    let changing: [DeploymentStep] = steps.filter { $0.action == .install }
    let due: [(task: NodeTask, service: FleetNode.Service, step: DeploymentStep)] = dueBeforeRollout(
      plan, changing)
    let owed = plan.finalTasks()
    let readers: [Name: Set<Name>] = plan.steps.mapValues {
      $0.isFirstRelease || $0.node.system.isWholeSystem ? [] : $0.node.readers(ofSecrets: $0.changedSecrets)
    }
    let rekeyed = { (step: DeploymentStep, service: FleetNode.Service) in
      step.rekeyedRequirements(of: service, readers: readers[step.node.name] ?? [])
        .filter { plan.singleNodeServices.contains($0.name) }
    }
    // A node starts in two parts if a task has to come between a service and one that requires it.
    var early: [Name: [FleetNode.Service]] = [:]
    for step in changing
    where due.contains(where: { $0.step.node.name == step.node.name })
      || owed.contains(where: { $0.node.name == step.node.name })
    {
      early[step.node.name] = step.node.services.flatMap { service in
        let migrates: Bool = due.contains {
          $0.step.node.name == step.node.name && $0.service.name == service.name
        }
        return step.newRequirements(of: service).filter { required in
          migrates
            || (required.profile.existingUnit != nil || required.profile.container != nil)
              && required.hasFinalTask
        }
      }
    }
    var told: Set<Name> = []
    for step in steps {
      for required in step.node.services.flatMap({ rekeyed(step, $0) })
      where owed.contains(where: { $0.service == required.name }) && told.insert(required.name).inserted {
        early[step.node.name, default: []].append(required)
      }
    }
    let restores: [PlannedTask] =
      plan.options.dataChoice == .restore ? changing.flatMap(PlannedRestore.tasks) : []
    let restoring = { (node: FleetNode) -> [String] in
      restores.last { $0.node.name == node.name }?.awaitedUnits ?? []
    }
    let within = { (node: FleetNode) in
      Timing.duringSwitch(
        afterUnits: Set((early[node.name] ?? []).flatMap(\.units) + restoring(node)).sorted())
    }
    let after: [PlannedTask] = owed.map { finalTask in
      let task = finalTask.task
      let service = finalTask.service
      let node = finalTask.node
      if early[node.name]?.contains(where: { $0.name == service }) == true
        || node.services(withUnits: restoring(node)).contains(service)
      {
        return PlannedTask(
          task: task, node: node, timing: within(node), passesSecrets: told.contains(service))
      }
      let tier: Int = plan.ordering.tiers[node.name] ?? 0
      let waiting: [Name] = steps.map(\.node).filter {
        $0.remoteDependencies.contains(service) && plan.ordering.tiers[$0.name] ?? 0 > tier
      }.map(\.name)
      return PlannedTask(
        task: task, node: node, timing: waiting.isEmpty ? .afterRollout : .before(Set(waiting)))
    }
    return restores + after
      + due.map { task, service, step in
        let nodes: [Name] = changing.map(\.node).drop { $0.name != step.node.name }
          .filter { $0.services.contains { $0.name == service.name } }.map(\.name)
        let waits: Bool =
          !step.newRequirements(of: service).isEmpty || !restoring(step.node).isEmpty
          || rekeyed(step, service).contains { told.contains($0.name) }
        return PlannedTask(
          task: task, node: step.node, timing: waits ? within(step.node) : .before(Set(nodes)))
      }
  }

  /// Each for the first node of its service, unless a node has had it for this program already.
  private static func dueBeforeRollout(_ plan: DeploymentPlan, _ changing: [DeploymentStep])
    -> [(task: NodeTask, service: FleetNode.Service, step: DeploymentStep)]
  {
    let tasks = { (node: FleetNode) in
      node.services.flatMap { service in
        service.tasks.filter { $0.declaration.trigger == .beforeRollout }.map { (task: $0, service: service) }
      }
    }
    var seen: Set<String> = []
    for node in plan.nodes {
      let status: NodeStatus? = plan.snapshot?[node.name]?.status
      guard status?.release != nil, status?.unconfirmed == nil else { continue }
      let effect: ReleasePlan? = plan.steps[node.name]?.effect
      for (task, service) in tasks(node) {
        let isKept: Bool =
          effect.map { !($0.added + $0.changed).contains(service.profile.stamp(of: task.declaration)) }
          ?? false
        if isKept || node.release?.isActive(in: status) == true { seen.insert(task.name) }
      }
    }
    return changing.flatMap { step in
      // A backup may be older than the last migration.
      let isRestored: Bool = plan.options.dataChoice == .restore && !PlannedRestore.tasks(of: step).isEmpty
      return tasks(step.node).filter { seen.insert($0.task.name).inserted || isRestored }.map {
        ($0.task, $0.service, step)
      }
    }
  }
}

extension DeploymentStep {
  /// The requirements of a service that do not run on its node yet.
  fileprivate func newRequirements(of service: FleetNode.Service) -> [FleetNode.Service] {
    guard let answer else { return [] }
    let running: [String] = (answer.status?.services.map(\.unit) ?? []) + answer.unmanagedUnits
    return node.requirements(of: service).filter { !$0.units.allSatisfy(running.contains) }
  }

  /// The running requirements of a service that get new secrets together with it, and have a task to take them in. One
  /// that depends on such a task itself cannot become ready before it, and is left out.
  ///
  /// - Parameter readers: The services that read the new secrets.
  fileprivate func rekeyedRequirements(of service: FleetNode.Service, readers: Set<Name>)
    -> [FleetNode.Service]
  {
    guard readers.contains(service.name) else { return [] }
    let isRekeyed = { (other: FleetNode.Service) -> Bool in
      readers.contains(other.name) && other.hasFinalTask && runs(other)
    }
    return node.requirements(of: service).filter {
      isRekeyed($0) && !node.requirements(of: $0).contains(where: isRekeyed)
    }
  }
}

extension FleetNode {
  /// Its services that a service requires, also through others.
  fileprivate func requirements(of service: Service) -> [Service] {
    profile.requirements(of: service.name).flatMap { name in services.filter { $0.name == name } }
  }
}

extension FleetNode.Service {
  fileprivate var hasFinalTask: Bool { tasks.contains { $0.declaration.trigger == .afterRollout } }
}

extension [PlannedTask] {
  /// Removes and returns those that have to run before a wave.
  mutating func removeTasks(dueBefore wave: RolloutPlan.Wave) -> [PlannedTask] {
    let isDue = { (planned: PlannedTask) -> Bool in
      if case .before(let nodes) = planned.timing {
        wave.nodes.contains(where: nodes.contains)
      } else {
        false
      }
    }
    defer { removeAll(where: isDue) }
    return filter(isDue)
  }
}
