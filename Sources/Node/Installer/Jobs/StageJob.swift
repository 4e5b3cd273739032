internal import BundleReading
internal import Bundles
internal import Encodings
internal import InstallerCalls

/// `stage`: checks and writes a release, but does not switch to it.
struct StageJob {
  let context: InstallerContext
  let options: InstallOptions

  /// Stages the bundle under the lock, unless it is already staged or active, and prints the ID of its release.
  func run() throws(InstallerError) -> ExitCode {
    try IncomingBundle.openAndLockNode(options, in: context) { incoming throws(InstallerError) in
      // A bundle that was damaged on its way is not worth an installation of packages.
      try incoming.bundle.verifyContent()
      let active = try context.releases.loadActive()
      if let active, try incoming.isAlreadyInstalled(as: active) {
        try DataRequirements(incoming: incoming).applyDataChoice()
        printResult(releaseID: active.id, hasChanged: false)
        return .done
      }
      switch try ReleasePreparation(incoming: incoming, active: active).run() {
      case .rejected(let status):
        return status
      case .ready(let prepared):
        if prepared.isStaged { try prepared.adoptData() } else { try stage(prepared, beside: active) }
        printResult(releaseID: prepared.release.id, hasChanged: !prepared.isStaged)
        return prepared.checkStatus
      }
    }
  }

  /// Writes a release in a transaction of its own, and points `staged` at it.
  private func stage(_ prepared: PreparedRelease, beside active: InstalledRelease?) throws(InstallerError) {
    let transaction = ReleaseTransaction(context.tree)
    do throws(InstallerError) {
      try transaction.log.begin([
        .begin(oldID: active?.id ?? TransactionLog.noRelease, newID: prepared.release.id, stagesRelease: true)
      ])
      try transaction.removeStagedPointer()
      try prepared.write()
      try transaction.finishStaging(releaseID: prepared.release.id)
    } catch {
      let checkpoint = Checkpoint(activeRelease: active, in: context)
      throw checkpoint.rollBack(after: error, releasingUnitHolds: options.dataChoice == .restore)
    }
    // A rollout shows the warnings of this step, and not those of a switch that succeeds.
    if context.options.skips(.edit) {
      try UnlistedTrees(context: context).save(borrowingListsFrom: prepared.release, isDryRun: true)
    }
  }

  private func printResult(releaseID: String, hasChanged: Bool) {
    if context.options.isJSON {
      context.console.printResult(
        JSONValue.object(["staged": .string(releaseID), "changed": .bool(hasChanged)]))
    } else {
      let line = hasChanged ? "staged \(releaseID)" : "nothing to stage: \(releaseID) is on this node"
      context.console.printResult(Array(line.utf8))
    }
  }
}
