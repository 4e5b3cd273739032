internal import Bundles
internal import InstallerCalls

/// `upgrade`: upgrades the node's packages. It restarts nothing: a rollout runs `restart` once a service can be spared.
struct UpgradeJob {
  let context: InstallerContext

  /// Upgrades the packages under the lock, prints the result, and validates the release's sources for apt.
  func run() throws(InstallerError) -> ExitCode {
    try ExclusiveAccess(context: context).runOnInstalledNode { () throws(InstallerError) in
      guard let packages = context.findPackageManager() else {
        throw InstallerError(rule: .package, "upgrade needs a running system with apt")
      }
      try context.releases.requireNoPendingConfirmation()
      printResult(try packages.upgrade())
      if let release = try context.releases.loadActive() {
        try packages.validateSources(readSources(of: release))
      }
      return .done
    }
  }

  /// Returns a release's source files for apt.
  private func readSources(of release: InstalledRelease) -> NodePackages.Sources {
    release.manifest.files.filter { $0.fileClass == .repository }.map { file in
      (
        NodePaths.lastComponent(of: file.path),
        release.readFileIfPossible(at: file.path, in: context.tree) ?? []
      )
    }
  }

  private func printResult(_ result: UpgradeResult) {
    let console = context.console
    if context.options.isJSON { return console.printResult(result.json) }
    if result.upgraded.isEmpty { console.printResult("no package was upgraded") }
    for package in result.upgraded { console.printResult("upgraded " + package.text) }
    for package in result.keptBack { console.printResult("kept back " + package.text) }
    for address in result.unread { console.printResult("could not reach " + address) }
  }
}
