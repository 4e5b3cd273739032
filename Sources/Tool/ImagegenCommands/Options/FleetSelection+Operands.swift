internal import Diagnostics
internal import FleetModel
internal import Pipeline
internal import Profiles

extension FleetSelection {
  /// Loads the named nodes or fleets despite errors in their profiles. Returns nil if a name is unknown.
  static func lookUp(_ names: [String], in session: Session) -> FleetSelection? {
    try? FleetSelection(profiles: session.profiles, operands: names, takesFleets: true, reading: .salvaging)
  }

  /// Throws a usage error that names a command or an option if several fleets are selected.
  func requireOneFleet(for commandOrOption: String) throws {
    guard parts.count > 1 else { return }
    throw CommandFailure.usage(
      "\(commandOrOption) cannot be used with several fleets", help: "name one fleet at a time")
  }
}

extension FleetSelection.Part {
  var fleetName: String { context.fleet.name.value.description }

  /// The `--node` options that select the same nodes again. A whole fleet needs none.
  var nodeArguments: [String] { isByName ? nodes.flatMap { ["--node", "\($0)"] } : [] }
}
