internal import Building
internal import Diagnostics
internal import FleetModel
internal import Pipeline
internal import Profiles
internal import SecretStore

/// Writes the flake.lock of a fleet that has none, as Nix does, so that a commit can record what its nodes get.
struct MissingLocks {
  let session: Session
  let consent: ConsentOptions

  /// Loads the selected fleets, and loads them again if that has led to a new lock. A dry run writes nothing.
  func writeAndReload(using load: () throws -> FleetSelection) throws -> FleetSelection {
    let selection = try load()
    guard !consent.isDryRun, !selection.report.hasErrors else { return selection }
    var hasWritten = false
    for part in selection.parts where needsLock(part) {
      // The build reports whatever keeps these two from succeeding.
      let exposed = PrivateInputs.report(
        on: part.context.fleet, secrets: session.secrets.path, out: session.out)
      guard !exposed.hasErrors, let outcome = try InputPinning(part.context, moving: []).run().value else {
        continue
      }
      for path in outcome.written {
        session.tell("wrote \(path); commit it, so that every checkout gets the same system")
      }
      hasWritten = true
    }
    return hasWritten ? try load() : selection
  }

  private func needsLock(_ part: FleetSelection.Part) -> Bool {
    let fleet = part.context.fleet
    return !fleet.hasOwnFlake && fleet.lock == nil && fleet.flakeInputs.contains { $0.pin == nil }
      && part.nodes.contains { part.context.entry($0)?.isNixOS == true }
  }
}
