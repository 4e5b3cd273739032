internal import BootRoots
internal import Diagnostics
internal import DiskGuard
internal import Encodings
internal import FleetModel
internal import Host
internal import NetbootEmission

/// What a root does about pending installations that are stored with fewer safeguards than a new one gets.
extension LocalRoot {
  /// Publishes a plan as the next generation, and adds that to the outcome. No order is written without an expiry
  /// unless an operator has chosen that.
  nonisolated(nonsending) func write(
    _ plan: BootPlan, over served: PublishedRoot.Served, why: String, in root: borrowing PublishedRoot,
    outcome: inout RootOutcome
  ) async throws(BootRootError) {
    var plan = plan
    outcome.notes += addMissingExpiries(to: &plan)
    let (number, warnings) = try await root.publish(plan, over: served, why: why)
    outcome.warnings += warnings
    outcome.record(number, over: served)
  }

  /// Gives a day to each order that lacks an expiry, and returns a note for those that whoever asks may know of.
  func addMissingExpiries(to plan: inout BootPlan) -> [String] {
    let machines = plan.addMissingExpiries(at: HostClock.secondsSince1970)
    return machines.filter { rights.covers($0.fleet) }.map { machine in
      "the pending installation of \(machine.identity) had no expiry, and now expires in a day; for another time, run "
        + "`\(imagegen: .bootArm, machine.identity, "--to", name)` with --expires"
    }
  }

  /// Returns a warning for each armed machine whose boot image would format an additional disk that has unknown data.
  ///
  /// - Parameter newFiles: Files that this program has just made, and that the store may not have yet.
  func findUncheckedDisks(in plan: BootPlan, ignoring newFiles: Set<StoredFile> = []) -> [String] {
    plan.machines.compactMap { machine in
      guard machine.order != nil, machine.disks.count > 1, rights.covers(machine.fleet),
        let overlay = machine.overlay, !newFiles.contains(overlay)
      else { return nil }
      let problem: String
      do throws(HostError) {
        let lines = try OverlayArchive.lines(
          in: HostFile.read(path + "/" + overlay.path, limit: overlay.size))
        if machine.diskGuard == .contents, lines.contains(DiskGuard.refusalOfUnrecognisedDisks) { return nil }
        problem =
          "its boot image lacks the check of additional disks, and formats one whose data it does not recognise"
      } catch {
        problem = "its boot image may lack the check of additional disks: \(error.message)"
      }
      let renewal = OfferedCommand(.publish, [machine.identity, "--to", name])
      return
        "\(machine.identity): \(problem); run `\(renewal)`, or `\(imagegen: .bootDisarm, machine.identity, "--to", name)`"
    }
  }
}
