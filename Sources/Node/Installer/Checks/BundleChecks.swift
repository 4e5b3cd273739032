internal import BundleReading
internal import Bundles
internal import InstallerCalls

/// Runs all checks of a bundle against the node, and logs what they find.
struct BundleChecks {
  let incoming: IncomingBundle
  /// The secrets that come with the bundle, by path.
  let newSecrets: [String: [UInt8]]
  /// Whether the release is already on the disk.
  let isStaged: Bool

  private var context: InstallerContext { incoming.context }

  /// Runs the checks, logs their warnings and findings, and returns whether the node accepts the bundle.
  func run(warnsOfAbandonedData: Bool = true) throws(InstallerError) -> CheckVerdict {
    let active = try context.releases.loadActive()
    let inspection = makeInspection(active: active)
    try inspection.runAllChecks(keptBlobs: try loadOmittedBlobs())
    for warning in inspection.warnings { context.console.reportWarning(warning) }
    if !inspection.missingPackages.isEmpty {
      let packages = inspection.missingPackages.joined(separator: ", ")
      context.console.log(.info, "what \(packages) may bring is checked once it is installed")
    }
    if let active { warnIfSequenceIsReused(from: active) }
    if warnsOfAbandonedData { try AbandonedData(context: context, old: active).warn(ifAbandonedBy: incoming) }
    let findings =
      try inspection.findings + OneWayTaskCheck(incoming: incoming, active: active).check()
      + DataRequirements(incoming: incoming).check()
    return CheckVerdict.report(findings, in: context)
  }

  /// Compares a NixOS system with its bundle, logs the findings, and returns whether the node accepts the bundle.
  func runForNixOS() throws(InstallerError) -> CheckVerdict {
    let inspection = Inspection(
      of: incoming, active: try context.releases.loadActive(), newSecrets: newSecrets, isStaged: isStaged,
      purpose: .nixOSComparison)
    try inspection.runNixOSChecks()
    return CheckVerdict.report(inspection.findings, in: context)
  }

  /// Returns an inspection of the bundle in which no check has run yet.
  func makeInspection(active: InstalledRelease?) -> Inspection {
    Inspection(of: incoming, active: active, newSecrets: newSecrets, isStaged: isStaged)
  }

  /// Returns the contents that a partial bundle may leave out. For a whole bundle, it reads no earlier release.
  func loadOmittedBlobs() throws(InstallerError) -> KeptBlobs {
    guard incoming.options.isPartial else {
      return KeptBlobs(tree: context.tree, releases: [], digests: context.digests)
    }
    return try context.releases.loadKeptBlobs()
  }

  /// Warns if the bundle has the active release's sequence number, but other files.
  private func warnIfSequenceIsReused(from active: InstalledRelease) {
    let bundle = incoming.bundle
    guard active.manifest.sequence == bundle.manifest.sequence,
      active.manifest.content != bundle.manifest.content
    else { return }
    context.console.log(
      .warning,
      """
      the active release has sequence \(active.manifest.sequence) as well, but other files; \
      increase release.sequence in fleet.yaml for every change
      """)
  }
}
