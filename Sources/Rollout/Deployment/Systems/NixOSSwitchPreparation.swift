internal import Bundles
internal import FleetAccess
internal import FleetModel
internal import NodeConnections

/// Tells a NixOS node what happens to its data in a switch, and which units wait for the tasks during that switch.
///
/// NixOS starts all units at once, so those that need the result of a task are skipped at first.
struct NixOSSwitchPreparation {
  let request: UpdateRequest

  private var node: FleetNode { request.step.node }
  private var switchTasks: [PlannedTask] { request.tasks.filter { $0.awaitedUnits != nil } }

  /// The options of `prepare_switch` in nixos-data.sh.
  var arguments: [String] {
    guard request.step.action == .install else { return [] }
    guard !switchTasks.isEmpty else { return dataArguments + ["--end-hold"] }
    let firstUnits = node.startingUnitFiles(ofServicesWithUnits: request.firstStageUnits)
    return dataArguments + delayedUnits.flatMap { ["--delay", $0] }
      + firstUnits.flatMap { ["--release", $0] }
  }

  private var dataArguments: [String] {
    let restoredNames = request.tasks.flatMap { $0.restore?.missingData ?? [] }
    let restorableNames = NixOSData.restorableNames(on: node.profile)
    let otherNames = (request.step.lackingData ?? []).filter { !restorableNames.contains($0) }
    // The node checks again, because the plan goes on if it cannot inspect the data.
    let requiredNames = request.context.options.dataChoice == nil ? restorableNames : []
    return requiredNames.flatMap { ["--require", $0] }
      + (restorableNames + otherNames).flatMap {
        [restoredNames.contains($0) ? "--restore" : "--accept", $0]
      }
  }

  /// The units of the services that a task prepares, and of those that depend on them or on a service that starts early.
  private var delayedUnits: [String] {
    let profile = node.profile
    var preparedServices: Set<Name> = []
    for planned in switchTasks {
      if let restore = planned.restore {
        preparedServices.formUnion(profile.owners(ofDirectories: restore.missingData))
        preparedServices.formUnion(restore.scope.databases.map(\.name.value))
      } else {
        preparedServices.formUnion(node.services.filter { $0.owns(planned.task) }.map(\.name))
      }
    }
    let delayedServices = profile.addingDependents(to: preparedServices)
    return profile.services.filter { delayedServices.contains($0.name.value) && !$0.isSSHServer }
      .flatMap { $0.startingUnitFiles + $0.timerUnits }
  }
}

extension FleetNode {
  /// Returns the unit files that must be free to start for these units to run.
  func startingUnitFiles(ofServicesWithUnits units: [String]) -> [String] {
    services.filter { $0.units.contains(where: units.contains) }.flatMap(\.profile.startingUnitFiles)
  }
}

extension FleetNode.Service {
  fileprivate func owns(_ task: NodeTask) -> Bool { tasks.contains { $0.name == task.name } }
}
