internal import Bundles
internal import InstallerCalls

/// The record of the units that a run is about to stop, start or reload.
///
/// If the run is interrupted, the next one brings them in line with the active release. A reboot does that too, and so the
/// record is in /run. Every property reads it anew.
struct UnsettledUnits {
  let context: InstallerContext

  /// The units that stop or restart.
  var restarts: [String] { entries.filter { $0.count == 1 }.map { $0[0] } }

  /// The units for which a reload is enough.
  var reloads: [String] { entries.filter { $0.count == 2 }.map { $0[0] } }

  var isEmpty: Bool { restarts.isEmpty && reloads.isEmpty }

  private var tree: NodeTree { context.tree }

  /// The words of each valid line: a unit's name, followed by `reload` if that is enough.
  private var entries: [[String]] {
    tree.readWords(in: NodePaths.unsettledUnits).filter { UnitText.isName($0.first ?? "") }
  }

  /// Records units that must still stop, restart or reload. A failure to write the record is only a warning.
  func add(restarts newRestarts: [String], reloads newReloads: [String] = []) {
    let lines = Set(restarts + newRestarts + (reloads + newReloads).map { $0 + " reload" })
    do throws(InstallerError) {
      try tree.writeVolatile(lines.sorted().map { $0 + "\n" }.joined(), to: NodePaths.unsettledUnits)
    } catch {
      context.console.log(.warning, error.message)
    }
  }

  /// Records the units that a coming switch changes, and the releases that the other units keep using.
  ///
  /// `editedPaths` are the files that were changed on the node and that the switch replaces.
  func recordSwitch(from old: InstalledRelease?, to new: InstalledRelease?, editedPaths: [String] = []) {
    guard let new else {
      return add(restarts: old?.managedUnits ?? [], reloads: old?.change(from: nil, in: tree).reloads ?? [])
    }
    let change = new.change(from: old, editedPaths: editedPaths, in: tree)
    let ending = change.stops + change.restarts
    let addedOrRemoved = Set(old?.unlistedUnits ?? []).symmetricDifference(new.unlistedUnits)
    add(restarts: ending + addedOrRemoved, reloads: change.reloads)
    guard let old else { return }
    do throws(InstallerError) {
      try ReleasesInUse(tree: tree).recordRunningServices(
        of: old, endingUnits: ending, using: context.serviceManager)
    } catch {
      context.console.log(.warning, error.message)
    }
  }

  /// Removes the record of pending restarts and reloads, once the units match the active release.
  func clear() {
    do throws(InstallerError) {
      if try tree.status(NodePaths.unsettledUnits) != nil { try tree.remove(NodePaths.unsettledUnits) }
    } catch {
      context.console.log(.warning, error.message)
    }
  }
}
