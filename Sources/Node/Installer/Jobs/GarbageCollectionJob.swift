internal import Bundles
internal import InstallerCalls

/// `gc`: deletes all releases but the active and the previous one.
struct GarbageCollectionJob {
  let context: InstallerContext

  /// Deletes the staged and unused releases and prints their paths, unless a confirmation is pending.
  func run() throws(InstallerError) -> ExitCode {
    guard try context.hasStateDirectory() else { return .done }
    return try ExclusiveAccess(context: context).run { outcome throws(InstallerError) in
      // No pointer names the release that an unconfirmed one would roll back to.
      guard outcome != .unconfirmed else {
        context.console.log(.warning, "nothing is removed before the active release is confirmed")
        return .done
      }
      try context.tree.remove(NodePaths.staged)
      let removedPaths = try ReleaseTransaction(context.tree).removeUnusedReleases(keepingEarlier: false)
      for path in removedPaths { context.console.printResult("removed /\(path)") }
      context.releases.refillDiskReserve()
      return .done
    }
  }
}
