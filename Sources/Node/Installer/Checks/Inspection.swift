internal import BundleReading
internal import Bundles
internal import Digests
internal import InstallerCalls

/// One pass of the checks of whether a node can run a release: their shared input, their order, and their findings.
///
/// The checks write nothing, and all of them run, so that the operator learns every problem at once. With a root other than
/// `/`, the machine's ports, clock, peers and kernel are not the node's, and are not checked.
final class Inspection {
  /// The question that the checks answer.
  enum Purpose {
    /// Can the node install and run the release?
    case installation
    /// Does a NixOS system, which Nix has installed, have what the bundle describes?
    case nixOSComparison
  }

  /// The rules that installing a package may satisfy.
  private static let rulesFixedByPackages: [NodeRule] = [
    .loader, .library, .symbols, .command, .account, .kernel, .requiredUnit, .unitProgram, .environmentFile,
    .unitAccount,
  ]
  private static let textSizeLimit: Int = 1 << 20
  private static let configurationSizeLimit: Int = 16 << 10

  let purpose: Purpose
  let context: InstallerContext
  let options: InstallOptions
  let manifest: BundleManifest
  /// The release's contents, or `nil` if only its manifest is known.
  let bundle: OpenBundle?
  let active: InstalledRelease?
  /// The secrets that come with the release, by path.
  let newSecrets: [String: [UInt8]]
  /// Whether the release is already on the disk.
  let isStaged: Bool
  /// Whether the active release has the same manifest.
  let isAlreadyActive: Bool

  /// The violated rules.
  var findings: [InstallerError] = []
  /// The problems that the operator should know about, but that do not stop the release.
  var warnings: [InstallerError] = []
  /// The packages that the node has yet to install.
  private(set) var missingPackages: [String] = []
  /// The content of the bundle's units, environment files and small configuration files, by path.
  private(set) var texts: [String: [UInt8]] = [:]
  /// The release's `TreeLinks`, or none if only its manifest is known.
  private(set) var treeLinks: [String] = []
  private var cachedAccounts: Accounts?

  /// Prepares to check a bundle.
  init(
    of incoming: IncomingBundle, active: InstalledRelease?, newSecrets: [String: [UInt8]], isStaged: Bool,
    purpose: Purpose = .installation
  ) {
    self.purpose = purpose
    context = incoming.context
    options = incoming.options
    manifest = incoming.bundle.manifest
    bundle = incoming.bundle.isHead ? nil : incoming.bundle
    self.active = active
    self.newSecrets = newSecrets
    self.isStaged = isStaged
    isAlreadyActive = incoming.isSource(of: active)
  }

  /// Prepares to check new secrets for the active release.
  init(ofNewSecrets newSecrets: [String: [UInt8]], for active: InstalledRelease, in context: InstallerContext)
  {
    purpose = .installation
    self.context = context
    options = InstallOptions()
    manifest = active.manifest
    bundle = nil
    self.active = active
    self.newSecrets = newSecrets
    isStaged = true
    isAlreadyActive = true
  }

  /// Runs every check, and sorts the findings by rule. `keptBlobs` has the files that a partial bundle leaves out.
  func runAllChecks(keptBlobs: KeptBlobs) throws(InstallerError) {
    try readBundle()
    try WrittenFileCheck(inspection: self).run()
    missingPackages = try DistributionChecks(inspection: self).findMissingPackages()
    try IdentityChecks(inspection: self).run()
    try SystemdCheck(inspection: self).run()
    try DistributionChecks(inspection: self).run()
    try FeatureChecks(inspection: self).run()
    try CapacityChecks(inspection: self).run()
    if bundle != nil { try UnitChecks(inspection: self).run() }
    if bundle != nil || options.secretsDirectory != nil { try CertificateChecks(inspection: self).run() }
    try FileChecks(inspection: self).run()
    try BaselineChecks(inspection: self).run()
    try DataOwnerCheck(inspection: self).run()
    try StateAccessCheck(inspection: self).run()
    if context.isRunningSystem { try LiveChecks(inspection: self).run() }
    try checkCommandsAndPrograms(keptBlobs: keptBlobs)
    if !missingPackages.isEmpty { discardFindingsThatPackagesMayFix() }
    sortFindings()
  }

  /// Runs the checks of a NixOS system, and sorts the findings by rule. Those about the release's own files do not apply.
  func runNixOSChecks() throws(InstallerError) {
    try IdentityChecks(inspection: self).run()
    try SystemdCheck(inspection: self).run()
    try NixOSChecks(inspection: self).run()
    try FeatureChecks(inspection: self).run()
    try CapacityChecks(inspection: self).run()
    try CertificateChecks(inspection: self).run()
    if context.isRunningSystem { try LiveChecks(inspection: self).run() }
    sortFindings()
  }

  private func sortFindings() {
    findings.sort { left, right in
      (left.rule?.rawValue ?? "", left.subject ?? "") < (right.rule?.rawValue ?? "", right.subject ?? "")
    }
  }

  /// Returns a `PathTrust`, which tells whether anyone but root and the unit's user can put code at a path.
  func pathTrust(for unit: UnitSettings, in files: PlannedFileSystem) throws(InstallerError) -> PathTrust {
    let accounts = if let cachedAccounts { cachedAccounts } else { try Accounts(context.tree) }
    cachedAccounts = accounts
    return PathTrust(files: files, accounts: accounts, user: unit.user)
  }

  /// Loads the bundle's small text files into `texts`, and the link paths of its directory trees into `treeLinks`.
  private func readBundle() throws(InstallerError) {
    guard let bundle else { return }
    for file in manifest.files where file.fileClass != .program && file.fileClass != .data {
      // A configuration file matters only if it is small enough for a person to have filled it in.
      let limit = file.fileClass == .configuration ? Self.configurationSizeLimit : Self.textSizeLimit
      texts[file.path] = try bundle.text(of: file, limit: limit)
    }
    treeLinks = try TreeLinks.findPaths(for: bundle, in: context.tree, replacing: active) { texts[$0] }
  }

  /// Checks the command lines of the units, and that the node can load the release's programs.
  private func checkCommandsAndPrograms(keptBlobs: KeptBlobs) throws(InstallerError) {
    let runsAnything = manifest.files.contains {
      $0.fileClass == .program || $0.path.hasPrefix(NodePaths.unitDirectory)
    }
    guard let bundle, runsAnything else { return }
    let files = PlannedFileSystem(context.tree, bundle: bundle, active: active, treeLinks: treeLinks)
    let units = try CommandChecks(inspection: self).checkCommands(in: files)
    let reader = ProgramReader(files, bundle: bundle, keptBlobs: keptBlobs)
    try ProgramChecks(inspection: self).checkPrograms(of: units, reader: reader)
  }

  private func discardFindingsThatPackagesMayFix() {
    let isPremature = { (finding: InstallerError) in
      Self.rulesFixedByPackages.contains { $0 == finding.rule }
    }
    findings.removeAll(where: isPremature)
    warnings.removeAll(where: isPremature)
  }
}
