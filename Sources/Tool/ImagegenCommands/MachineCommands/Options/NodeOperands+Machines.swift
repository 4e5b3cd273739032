internal import Pipeline
internal import Profiles

extension NodeOperands {
  /// Loads the fleets of these nodes from the session's project.
  func loadFleets(in session: Session, reading: ProfileReading = .strict) throws -> FleetSelection {
    try select(in: session.profiles, places: session.places, reading: reading)
  }

  /// Returns the arguments that select the same nodes again. If none were typed, it names the fleet, for `--yes`.
  func repeatedArguments(for part: FleetSelection.Part) -> [String] {
    isImplied ? [part.fleetName] : words
  }
}
