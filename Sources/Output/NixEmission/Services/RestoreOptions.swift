internal import Diagnostics
internal import FleetModel
internal import SystemdUnits

/// The options of `restore-hold.nix` for one node.
struct RestoreOptions {
  private let hold: RestoreHold
  private let node: Node
  /// The first-boot steps that belong to no service, and would fail while services wait.
  private let nodeSteps: [String]
  private let unitNames: Set<String>

  /// Returns `nil` for a node that has nothing to restore.
  init?(_ services: NodeServices, units: [UnitFile]) {
    guard let hold = RestoreHold(of: services.node) else { return nil }
    self.hold = hold
    node = services.node
    let serviceUnits = services.node.services.flatMap(\.startingUnitFiles)
    nodeSteps = services.steps.filter { !serviceUnits.contains($0) }
    unitNames = Set(units.map(\.name) + services.node.existingUnits)
  }

  var options: NixSet {
    // A backup of the empty node must not run either, so every timer waits.
    let heldUnits =
      hold.heldServices.flatMap(\.startingUnitFiles) + node.services.flatMap(\.timerUnits) + nodeSteps
    let lists = [
      ("heldUnits", heldUnits), ("databases", hold.databases.map(\.unitFileName)),
      ("runningUnits", hold.runningServices.flatMap(\.startingUnitFiles)),
    ]
    var set = NixSet()
    for (option, units) in lists {
      set.add(option, list: units.filter(unitNames.contains).map { Sourced($0, node.name.origin) })
    }
    return set
  }
}
