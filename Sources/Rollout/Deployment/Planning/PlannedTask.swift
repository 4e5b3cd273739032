internal import FleetAccess
internal import FleetModel
internal import RolloutPlanning

/// A task that runs once in a rollout, with the node and the time at which it runs.
struct PlannedTask: Sendable {
  enum Timing: Hashable, Sendable {
    /// The task runs before the first of these nodes changes.
    case before(Set<Name>)
    /// The task runs while its node switches, after these units have started and before the others do. An app
    /// needs this if it shares a node with a database that is new or gets a new password.
    case duringSwitch(afterUnits: [String])
    /// The task runs after all nodes have changed.
    case afterRollout
  }

  let task: NodeTask
  let node: FleetNode
  let timing: Timing
  /// Whether the task passes new secrets to a running service, and so must pass the old ones after a
  /// rollback.
  var passesSecrets: Bool = false
  var restore: PlannedRestore?

  /// The units that must start before the task, or `nil` if it does not run during a switch.
  var awaitedUnits: [String]? { if case .duringSwitch(let units) = timing { units } else { nil } }

  /// Whether the task runs in the staged release.
  ///
  /// Any other task must run beside its running service, which a container's task does only if it has no view
  /// of the staged release.
  var usesStagedRelease: Bool { task.declaration.usesNextRelease }

  /// Returns whether the task must run before a node of the wave changes.
  fileprivate func isDue(before wave: RolloutPlan.Wave) -> Bool {
    guard case .before(let nodes) = timing else { return false }
    return wave.nodes.contains(where: nodes.contains)
  }
}

extension [PlannedTask] {
  /// Removes and returns the tasks that must run before a wave.
  mutating func removeTasks(dueBefore wave: RolloutPlan.Wave) -> [PlannedTask] {
    let dueTasks = filter { $0.isDue(before: wave) }
    removeAll { $0.isDue(before: wave) }
    return dueTasks
  }
}
