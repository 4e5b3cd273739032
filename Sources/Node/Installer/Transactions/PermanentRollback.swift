internal import Bundles
internal import InstallerCalls

/// The end of a rollback that is never undone, whatever becomes of the restored release's services.
struct PermanentRollback {
  let activation: Activation
  let abandoned: InstalledRelease
  let restored: InstalledRelease?

  /// Starts the restored release's units, calls `cleanUp` to remove the abandoned one, and returns the exit status.
  func finish(change: ReleaseChange?, cleanUp: () throws(InstallerError) -> Void) -> ExitCode {
    let context = activation.context
    let title = restored?.title ?? "no release"
    var status = ExitCode.done
    do throws(InstallerError) {
      if context.options.managesUnits {
        try activation.rollBackUnits(from: abandoned, to: restored, change: change)
      }
    } catch {
      context.console.reportActivationError(error)
      context.console.log(.error, "\(title) is installed again, but its services do not run")
      status = .unhealthy
    }
    do throws(InstallerError) {
      try Recovery.recoverIfFailing(in: context.tree, cleanUp: cleanUp)
    } catch {
      context.console.log(
        .error, "\(title) is installed again, but \(error.message): run `imagegen-install recover`")
    }
    context.console.logRollback(from: abandoned, to: restored)
    return status
  }
}

extension Console {
  /// Logs that a rollback has ended, and which release is active.
  func logRollback(from abandoned: InstalledRelease, to restored: InstalledRelease?) {
    if let restored {
      log(.warning, "rolled back to " + restored.title)
    } else {
      log(.warning, "removed " + abandoned.title + "; no release was installed before")
    }
  }
}
