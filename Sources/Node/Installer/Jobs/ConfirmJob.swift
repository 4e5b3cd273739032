internal import Bundles
internal import InstallerCalls

/// `confirm`: keeps a release that was installed with `--confirm-within`.
struct ConfirmJob {
  let context: InstallerContext
  /// The beginning of the release's ID.
  let releaseID: String

  private var tree: NodeTree { context.tree }

  /// Confirms the active release under the lock, and throws if it is not the named one. It can be repeated.
  func run() throws(InstallerError) -> ExitCode {
    try ExclusiveAccess(context: context).runOnInstalledNode { () throws(InstallerError) in
      defer { context.releases.refillDiskReserve() }
      let release = try loadNamedRelease()
      if try PendingConfirmation.load(in: tree) != nil { try confirm(release) }
      context.console.log(.info, "\(release.title) is confirmed")
      return .done
    }
  }

  /// Returns the active release, and throws unless it is the one that the operator has named.
  private func loadNamedRelease() throws(InstallerError) -> InstalledRelease {
    if releaseID.utf8.count >= InstalledRelease.shortIDLength, let active = try context.releases.loadActive(),
      active.id.hasPrefix(releaseID)
    {
      return active
    }
    let activeID = try context.releases.loadActive()?.id ?? "none"
    throw InstallerError(
      .layout, "\(releaseID) is not the active release, which is \(activeID)",
      help: "run `imagegen-install status` and pass at least 12 digits of its digest")
  }

  /// Removes the pending confirmation and ends the transaction. After the first step the release stays, whatever fails.
  private func confirm(_ release: InstalledRelease) throws(InstallerError) {
    try PendingConfirmation.clear(in: tree)
    do throws(InstallerError) {
      try Recovery.recoverIfFailing(in: tree) { () throws(InstallerError) in
        try Recovery.finishConfirmedTransaction(in: tree)
      }
    } catch {
      context.console.log(
        .error, "\(release.title) is confirmed, but \(error.message): run `imagegen-install recover`")
    }
  }
}
