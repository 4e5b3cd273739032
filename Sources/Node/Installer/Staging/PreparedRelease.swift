internal import Bundles
internal import InstallerCalls

/// A release that has passed the checks, with all that is needed to write it to the disk.
struct PreparedRelease {
  let incoming: IncomingBundle
  let release: InstalledRelease
  let secrets: [StagedSecret]
  /// Whether `stage` has already written it.
  let isStaged: Bool
  /// The status for a successful run: `.done`, or `.waived` if violated rules were skipped.
  let checkStatus: ExitCode

  private var context: InstallerContext { incoming.context }

  /// Writes the release beside the active one, creates its accounts and unpacks its container images.
  func write() throws(InstallerError) {
    try ReleaseWriter(
      tree: context.tree, source: .bundle(incoming.bundle), release: release,
      keptBlobs: try context.releases.loadKeptBlobs(),
      secrets: secrets, createAccounts: createAccounts, confinement: context.confinement
    ).run()
    try context.containerImages.unpackImages(of: release)
    try adoptData()
  }

  /// Gives the directories of `--adopt` to their services.
  func adoptData() throws(InstallerError) {
    let paths = incoming.options.adoptedDirectories
    if !paths.isEmpty {
      try RestoreScript(context: context).transferOwnership(of: paths, toServicesOf: release)
    }
  }

  /// Creates the accounts that files of sysusers.d(5) declare, and then those of the release's people.
  private func createAccounts(declaredIn files: [String]) throws(InstallerError) {
    try createSystemAccounts(declaredIn: files)
    try People(context: context).createAccounts(of: release.manifest)
  }

  private func createSystemAccounts(declaredIn files: [String]) throws(InstallerError) {
    guard !files.isEmpty else { return }
    // Given a relative path, systemd-sysusers(8) would look for the file among the system's own.
    let prefix = context.isRunningSystem ? "/" : context.options.root + "/"
    let rootOption = context.isRunningSystem ? [] : ["--root=" + context.options.root]
    let result = context.tree.calls.run(
      ["systemd-sysusers"] + rootOption + files.map { prefix + $0 }, input: [], outputLimit: 4096,
      milliseconds: 60_000)
    guard result.status == 0 else {
      throw InstallerError(rule: .account, "systemd-sysusers exited with status \(result.status)")
    }
  }
}
