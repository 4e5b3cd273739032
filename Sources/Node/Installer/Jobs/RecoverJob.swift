internal import Bundles
internal import InstallerCalls

/// `recover`: finishes or undoes an interrupted run, and starts the services that should be running.
struct RecoverJob {
  let context: InstallerContext
  let activationOptions: ActivationOptions

  func run() throws(InstallerError) -> ExitCode {
    guard try context.hasStateDirectory() else { return .done }
    // Taking the lock recovers the files.
    return try ExclusiveAccess(context: context, ignoresLease: true).run { outcome throws(InstallerError) in
      try recoverUnits(after: outcome)
    }
  }

  /// Starts the units that an interrupted run has left and, on the running system, those that ended for another reason.
  private func recoverUnits(after outcome: RecoveryOutcome) throws(InstallerError) -> ExitCode {
    let activation = Activation(context: context, options: activationOptions)
    let release = try context.releases.loadActive()
    let wasInterrupted = outcome == .undone || outcome == .finished || !context.unsettledUnits.isEmpty
    if wasInterrupted {
      let hasNewRelease = outcome == .finished || outcome == .unconfirmed
      return activation.ensureRunning(release, successStatus: hasNewRelease ? .recoveredNew : .recoveredOld)
    }
    guard context.isRunningSystem, context.options.managesUnits,
      !IdleUnits(context: context).find(in: release).isEmpty
    else { return .done }
    return activation.ensureRunning(release)
  }
}
