internal import BundleReading
internal import Bundles
internal import InstallerCalls

/// `check`: finds out whether this node can run a bundle, and writes nothing.
struct CheckJob {
  let context: InstallerContext
  let options: InstallOptions

  /// Opens the bundle, runs all checks on it, and returns the exit status.
  func run() throws(InstallerError) -> ExitCode {
    try IncomingBundle.open(options, in: context) { incoming throws(InstallerError) in
      try check(incoming, warnsOfAbandonedData: true)
    }
  }

  /// Verifies an open bundle, runs all checks, logs their findings, and returns the exit status.
  func check(_ incoming: IncomingBundle, warnsOfAbandonedData: Bool) throws(InstallerError) -> ExitCode {
    if !incoming.bundle.isHead { try incoming.bundle.verifyContent() }
    let staged = try incoming.loadStagedRelease()
    let checks = BundleChecks(
      incoming: incoming, newSecrets: try incoming.loadSecrets(stagedRelease: staged), isStaged: staged != nil
    )
    let verdict =
      incoming.bundle.manifest.isForNixOS
      ? try checks.runForNixOS() : try checks.run(warnsOfAbandonedData: warnsOfAbandonedData)
    if verdict.isAccepted { context.console.printResult("this node can run the bundle") }
    return verdict.status
  }
}
