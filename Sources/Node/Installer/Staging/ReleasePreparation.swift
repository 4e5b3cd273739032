internal import BundleReading
internal import Bundles
internal import InstallerCalls

/// Checks the node against a bundle and gets it ready for the release. `stage` and `install` both begin with this.
struct ReleasePreparation {
  enum Outcome {
    case ready(PreparedRelease)
    /// A check has failed, and its findings are already logged.
    case rejected(ExitCode)
  }

  let incoming: IncomingBundle
  let active: InstalledRelease?

  private var context: InstallerContext { incoming.context }
  private var tree: NodeTree { context.tree }
  private var bundle: OpenBundle { incoming.bundle }

  /// Installs missing packages, runs all checks and updates the node's records. It writes no file of the release.
  func run() throws(InstallerError) -> Outcome {
    context.releases.startCaching()
    defer { context.releases.stopCaching() }
    try context.releases.requireNoPendingConfirmation()
    try context.hostUnits.requireReadableRecords(mayReset: context.options.skips(.edit))
    let staged = try incoming.loadStagedRelease()
    let newSecrets = try incoming.loadSecrets(stagedRelease: staged)
    let checks = BundleChecks(incoming: incoming, newSecrets: newSecrets, isStaged: staged != nil)
    if let status = try PackageInstallation(incoming: incoming, checks: checks).run() {
      return .rejected(status)
    }
    let verdict = try checks.run()
    guard verdict.isAccepted else { return .rejected(verdict.status) }

    let secrets = try StagedSecret.collect(
      for: bundle.manifest, newValues: newSecrets, fallingBackTo: active, in: tree)
    try requireRenderableFiles(with: secrets)
    try DataRequirements(incoming: incoming).applyDataChoice()
    try context.hostUnits.recordUnits(takenOverBy: bundle.manifest)
    try recordDataDirectories()
    try markUnusedPackages()

    let release = try chooseRelease(staged: staged, secrets: secrets, skippedRules: verdict.skippedRules)
    return .ready(
      PreparedRelease(
        incoming: incoming, release: release, secrets: secrets, isStaged: release === staged,
        checkStatus: verdict.status))
  }

  /// Throws if one of the bundle's file templates cannot be rendered with these secrets.
  private func requireRenderableFiles(with secrets: [StagedSecret]) throws(InstallerError) {
    try RenderedFiles.validate(bundle.manifest, secrets: secrets, in: tree) { file throws(InstallerError) in
      try bundle.text(of: file, limit: FileRecipe.limit)
    }
  }

  /// Records which of the release's data directories do not belong to the host.
  private func recordDataDirectories() throws(InstallerError) {
    guard context.isRunningSystem else { return }
    let texts = try incoming.readDirectoryDeclarations()
    var record = try DataDirectories(tree, active: active, adopted: incoming.options.claimableDirectories)
    let directories = DataDirectory.all(of: bundle.manifest) { texts[$0] }
    try record.claim(directories, of: bundle.manifest, accounts: try Accounts(tree))
  }

  /// Lets `apt-get autoremove` take the packages that neither the bundle nor a kept release needs.
  private func markUnusedPackages() throws(InstallerError) {
    guard let packages = context.findPackageManager() else { return }
    packages.markPackagesAsAutomatic(
      notUsedBy: [bundle.manifest] + (try context.releases.loadHistory()).map { $0.manifest })
  }

  /// Returns the staged release if it is still up to date, and otherwise describes a new one.
  private func chooseRelease(
    staged: InstalledRelease?, secrets: [StagedSecret], skippedRules: [String]
  ) throws(InstallerError) -> InstalledRelease {
    let builder = ReleaseBuilder(incoming: incoming, secrets: secrets, skippedRules: skippedRules)
    if let staged {
      if try builder.canReuse(staged) { return staged }
      try incoming.verifyBeforeStaging()
    }
    let release = try builder.makeRelease()
    if context.isRunningSystem { try CreatedDirectories(tree: tree).recordMissingDirectories(for: release) }
    return release
  }
}
