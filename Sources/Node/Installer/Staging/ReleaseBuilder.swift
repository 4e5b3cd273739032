internal import BundleReading
internal import Bundles
internal import Digests
internal import InstallerCalls

/// Describes the release that a bundle becomes on this node, including the parts that only the node knows.
struct ReleaseBuilder {
  private typealias HostChanges = BundleManifest.HostChanges

  let incoming: IncomingBundle
  let secrets: [StagedSecret]
  let skippedRules: [String]

  private var context: InstallerContext { incoming.context }
  private var tree: NodeTree { context.tree }
  private var bundle: OpenBundle { incoming.bundle }

  /// Returns the description of a new release under an unused ID. It writes nothing.
  func makeRelease() throws(InstallerError) -> InstalledRelease {
    InstalledRelease(
      id: try context.releases.findUnusedID(for: bundle.digest.description),
      manifest: bundle.manifest,
      secrets: secrets.map { $0.secret.path },
      unitFiles: try readUnitFiles(),
      skippedRules: skippedRules,
      earlierIDs: try context.releases.loadHistory().kept(beside: bundle.manifest).map { $0.id },
      distributionLinks: try findDistributionLinks(),
      generatedFiles: try generateFiles(),
      treeLinks: try findTreeLinks())
  }

  /// Returns whether a staged release is intact and equal to the one that would be written now.
  func canReuse(_ staged: InstalledRelease) throws(InstallerError) -> Bool {
    guard staged.skippedRules == skippedRules,
      try staged.distributionLinks == findDistributionLinks(),
      try staged.generatedFiles == generateFiles(),
      try staged.treeLinks == findTreeLinks(),
      staged.secrets.sorted() == secrets.map({ $0.secret.path }).sorted()
    else { return false }
    for expected in secrets {
      guard try staged.readSecret(at: expected.secret.path, in: tree) == expected.bytes else { return false }
    }
    return try ReleaseIntegrity(of: staged, in: context).findDamage().isEmpty
  }

  /// Returns the contents of the bundle's unit files by path, and throws if one is too large.
  private func readUnitFiles() throws(InstallerError) -> [String: [UInt8]] {
    var texts: [String: [UInt8]] = [:]
    for file in bundle.manifest.files where UnitText.isUnit(file.path) {
      guard let text = try bundle.text(of: file, limit: UnitText.limit) else {
        throw InstallerError(.limit, "a unit file exceeds \(UnitText.limit) bytes", subject: file.path)
      }
      texts[file.path] = text
    }
    return texts
  }

  /// Returns the paths that need symbolic links into the directories that the bundle ships whole.
  private func findTreeLinks() throws(InstallerError) -> [String] {
    guard !bundle.manifest.trees.isEmpty else { return [] }
    let texts = try incoming.readDirectoryDeclarations()
    let active = try context.releases.loadActive()
    return try TreeLinks.findPaths(for: bundle, in: tree, replacing: active) { texts[$0] }
  }

  /// Returns the targets, by path, of the links that enable the distribution's units for the release and its packages.
  ///
  /// A link that the host has made itself remains the host's.
  private func findDistributionLinks() throws(InstallerError) -> [String: String] {
    var links = context.findPackageManager()?.enablingLinks(of: bundle.manifest.host.packages) ?? [:]
    let existingUnits = bundle.manifest.units.filter { $0.isExisting }.map { $0.name }
    guard !links.isEmpty || !existingUnits.isEmpty else { return [:] }
    let activeLinks = try context.releases.loadActive()?.links ?? [:]
    let shippedFiles = try readUnitFiles().filter {
      existingUnits.contains(NodePaths.lastComponent(of: $0.key))
    }
    let index = try UnitIndex(tree, texts: shippedFiles, links: [:], excluding: Set(activeLinks.keys))
    for unit in existingUnits {
      let path = NodePaths.unitDirectory + "multi-user.target.wants/" + unit
      if bundle.manifest.host.quadletUnits.contains(unit) { links[path] = "/run/systemd/generator/" + unit }
      if links[path] == nil { links[path] = index.path(of: unit).map { "/" + $0 } }
    }
    for path in links.keys.sorted() {
      if let target = activeLinks[path] {
        links[path] = target
      } else if try tree.find(path) != nil {
        links[path] = nil
      }
      if bundle.manifest.host.masks.contains(NodePaths.lastComponent(of: path)) { links[path] = nil }
    }
    return links
  }

  /// Returns the files that depend on the node, by path: the kernel settings under a name that is read last, and the
  /// exemptions from automatic upgrades.
  private func generateFiles() throws(InstallerError) -> [String: [UInt8]] {
    var files: [String: [UInt8]] = [:]
    if let file = bundle.manifest.files.first(where: { $0.path == HostChanges.kernelSettings }) {
      let path = try KernelSettings(tree: tree).overridingFilePath(for: bundle.manifest.kernelSettings)
      files[path] = try bundle.text(of: file, limit: UnitText.limit)
    }
    let exemptions = try findPackagesOfExistingUnits().map { HostChanges.exemption(of: $0) + "\n" }
    if !exemptions.isEmpty { files[HostChanges.unitHolds] = Array(exemptions.joined().utf8) }
    return files
  }

  /// Returns the packages whose upgrade may restart a unit that the release uses but does not ship.
  private func findPackagesOfExistingUnits() throws(InstallerError) -> [String] {
    let units = bundle.manifest.units
      .filter { $0.isExisting && HostChanges.awaitsUpgrade($0.name) }
      .map { $0.name }
    guard let packages = context.findPackageManager(), !units.isEmpty else { return [] }
    let activeLinks = try context.releases.loadActive()?.links ?? [:]
    let index = try UnitIndex(tree, texts: [:], links: [:], excluding: Set(activeLinks.keys))
    // systemd also generates units from init scripts.
    let initScripts: [String] = units.map { "etc/init.d/" + $0.dropLast(".service".utf8.count) }
    return try packages.findPackages(restartingUnitsAt: units.compactMap { index.path(of: $0) } + initScripts)
  }
}
