internal import BundleReading
internal import Bundles
internal import Digests
internal import InstallerCalls

/// Installs the packages that a bundle needs and the node lacks.
struct PackageInstallation {
  let incoming: IncomingBundle
  let checks: BundleChecks

  private var context: InstallerContext { incoming.context }
  private var bundle: OpenBundle { incoming.bundle }
  private var repositoryFiles: [BundleManifest.File] {
    bundle.manifest.files.filter { $0.fileClass == .repository }
  }

  /// Installs the missing packages and returns `nil`.
  ///
  /// If a check rejects the release anyway, it installs nothing, logs the findings, and returns the exit status.
  func run() throws(InstallerError) -> ExitCode? {
    guard let packages = context.findPackageManager() else { return nil }
    let active = try context.releases.loadActive()
    let inspection = checks.makeInspection(active: active)
    let missing = try DistributionChecks(inspection: inspection).findMissingPackages()
    let sources = try readSources()
    try packages.validateSources(sources)
    guard !missing.isEmpty || hasNewRepository(since: active) || packages.hasInterruptedInstallation else {
      return nil
    }

    try inspection.runAllChecks(keptBlobs: try checks.loadOmittedBlobs())
    let data = DataRequirements(incoming: incoming)
    let findings = try inspection.findings + data.check()
    guard findings.allSatisfy({ context.options.skips($0.rule) }) else {
      return CheckVerdict.report(findings, in: context).status
    }
    try data.applyDataChoice()
    try install(missing, from: sources, using: packages)
    return nil
  }

  /// Returns whether a bundle that is not yet unpacked on the node has an apt source that the active release lacks.
  private func hasNewRepository(since active: InstalledRelease?) -> Bool {
    guard !checks.isStaged else { return false }
    let activeFiles = active?.manifest.files ?? []
    return repositoryFiles.contains { file in !activeFiles.contains { $0.digest == file.digest } }
  }

  /// Returns the bundle's source files for apt.
  private func readSources() throws(InstallerError) -> NodePackages.Sources {
    var sources: NodePackages.Sources = []
    for file in repositoryFiles {
      sources.append(
        (NodePaths.lastComponent(of: file.path), try bundle.text(of: file, limit: UnitText.limit) ?? []))
    }
    return sources
  }

  /// Runs apt, and throws if a package is still missing afterwards.
  private func install(
    _ names: [String], from sources: NodePackages.Sources, using packages: NodePackages
  ) throws(InstallerError) {
    if !names.isEmpty { context.console.log(.info, "installing " + names.joined(separator: ", ")) }
    try packages.install(names, for: bundle.manifest, sources: sources)
    for unit in packages.unstoppedUnits {
      context.console.log(
        .warning,
        "\(unit) of a new package refuses to stop; if the release does not need it, reboot the node",
        about: unit)
    }
    try packages.validateSources(sources)
    if let name = try packages.findMissing(among: names).first {
      throw InstallerError(
        rule: .package, "apt has not installed \(name)",
        help: "name the package itself, not one that it provides")
    }
  }
}
