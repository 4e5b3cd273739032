internal import Bundles
internal import Diagnostics
internal import Digests
internal import FleetAccess
internal import FleetModel
internal import NodeConnections

extension DeploymentStep {
  /// The digits of a program's digest that the node's history keeps.
  private static let programDigestLength: Int = 16

  /// The before-rollout tasks and the programs of the release that the node's profile describes.
  var newTaskStamps: TaskStamps {
    var digests: [String: String] = [:]
    var oneWayTasks: [String] = []
    var programs: [String: String] = [:]
    for service in node.services {
      programs[service.name.description] = service.profile.programDigest.map {
        String($0.description.prefix(Self.programDigestLength))
      }
      for task in service.tasks where task.declaration.trigger == .beforeRollout {
        digests[task.name] = service.profile.inputDigest(of: task.declaration).description
        if task.declaration.isOneWay { oneWayTasks.append(task.name) }
      }
    }
    return TaskStamps(
      sequence: targetRelease?.sequence ?? 0, digests: digests, oneWayTasks: oneWayTasks, programs: programs)
  }

  /// The holds that keep the node's present release from starting the services whose one-way tasks it predates.
  ///
  /// They include the services' scheduled jobs, which run the same programs.
  var neededOneWayHolds: [OneWayHold] {
    guard changesRelease, let release = currentRelease, answer?.status?.unconfirmed == nil else { return [] }
    return node.services.flatMap { service -> [OneWayHold] in
      guard let task = service.tasks.first(where: { $0.declaration.isOneWay && changes($0, of: service) })
      else {
        return []
      }
      let jobs = service.profile.tasks.filter { $0.schedule != nil }.map {
        service.profile.unitName(of: $0) + ".service"
      }
      let digest = service.profile.inputDigest(of: task.declaration).description
      return (service.units.filter { $0.hasSuffix(".service") } + jobs).map {
        OneWayHold(unit: $0, task: task.name, taskDigest: digest, release: release.digest)
      }
    }
  }

  /// The units that an earlier failure has left held, and that this step does not start.
  var unitsStayingHeld: [String] {
    let units = answer?.activeOneWayHolds.map(\.unit) ?? []
    switch action {
    case .install, .rollback: return []
    case .restart(let restarted): return units.contains(where: restarted.contains) ? [] : units
    case .secrets, .reboot, .upgrade, .tasks: return units
    }
  }

  /// Returns the one-way tasks that have changed the node's data since the programs of its next release were last in use.
  ///
  /// - Parameter newlyRestored: The history of a backup that was restored after the plan was made.
  func bypassedOneWayTasks(afterRestoring newlyRestored: RestoredHistory? = nil) -> [String] {
    guard changesRelease, let answer else { return [] }
    let stamps = newTaskStamps
    let restored = newlyRestored ?? answer.restoredHistory
    let history = answer.history.taskStamps + restored.taskStamps
    // The holds in a backup end with the first release that uses its data.
    let hasUnusedBackup = newlyRestored != nil || currentRelease == nil
    // Only a NixOS node itself knows whether a package of a task differs.
    let isEarlierSystem =
      stamps.sequence < currentRelease?.sequence ?? 0
      || answer.status?.keptSystems.contains { $0.digest == targetDigest } == true
    let barringHolds = (answer.activeOneWayHolds + (hasUnusedBackup ? restored.holds : [])).filter { hold in
      stamps.digests[hold.task] != hold.taskDigest
        && (isEarlierSystem || stamps.isBarred(by: hold, after: history))
    }
    let tasks =
      (bundlePreview?.plan?.bypassedTasks ?? []) + stamps.oneWayTasks(bypassedAfter: history)
      + (isEarlierSystem ? systemPreview?.oneWayTasks ?? [] : []) + barringHolds.map(\.task)
    // A service that has left the node starts no program there.
    return tasks.filter { task in node.services.contains { task.hasPrefix("\($0.name).") } }
  }

  /// Returns whether the node's present release lacks a before-rollout task, or has it with other inputs.
  private func changes(_ task: NodeTask, of service: FleetNode.Service) -> Bool {
    if let systemPreview { return !systemPreview.unchangedTasks.contains(task.name) }
    let writtenPaths = effect.map { $0.added + $0.changed }
    return writtenPaths?.contains(service.profile.stamp(of: task.declaration)) ?? true
  }
}
