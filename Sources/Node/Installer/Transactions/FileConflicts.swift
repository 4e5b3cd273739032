internal import Bundles
internal import InstallerCalls

/// Finds the files on the node that have to be renamed before a switch. A *foreign* file comes from no release.
struct FileConflicts {
  let context: InstallerContext
  let old: InstalledRelease?
  let new: InstalledRelease

  private var tree: NodeTree { context.tree }
  /// The paths at which the old release has a link of its profile, or nothing. They are free by the time of the switch.
  private var replacedPaths: [String] { old?.manifest.baseline.replacedPaths ?? [] }

  /// Returns the paths of the host's files and local edits that are in the new release's way.
  /// There are none unless a rule against them is skipped.
  func findForeignFiles() throws(InstallerError) -> Set<String> {
    guard context.options.skips(.foreignFile) || context.options.skips(.edit) else { return [] }
    // The files of the active release are not foreign: they go with it.
    let activeLinks = try InstalledRelease.load(at: NodePaths.current, in: tree)?.links ?? [:]
    var foreign = Set(
      try Attestation.findForeignDropIns(in: tree, for: new.manifest).filter { activeLinks[$0] == nil })
    for (path, target) in new.links.sorted(by: { $0.key < $1.key }) {
      guard let status = try tree.find(path) else { continue }
      if status.kind == .link, try tree.link(path) == target { continue }
      foreign.insert(path)
    }
    let activeRendered =
      try InstalledRelease.load(at: NodePaths.current, in: tree)?.manifest.host.madeFiles ?? []
    for path in new.manifest.host.madeFiles where activeLinks[path] == nil && !activeRendered.contains(path) {
      if try tree.find(path) != nil { foreign.insert(path) }
    }
    if HostsFile.isIncluded(in: new.manifest), try HostsFile(tree: tree).isForeignLink() {
      foreign.insert(HostsFile.path)
    }
    // A link that enables a foreign unit looks like the release's own, and has to return with that unit.
    for (path, unit) in new.enablingLinks
    where activeLinks[path] == nil && foreign.contains(String(unit.dropFirst())) {
      if try tree.status(NodePaths.parent(of: path)) != nil, try tree.status(path) != nil {
        foreign.insert(path)
      }
    }
    return foreign.subtracting(replacedPaths)
  }

  /// Returns the paths at which the host has got its own files back, and that a rollback's release needs again.
  ///
  /// The operator had already agreed that this release renames them to `PATH.before-imagegen`.
  func findReturnedHostFiles() throws(InstallerError) -> [String] {
    let oldPaths = old?.paths ?? []
    let newPaths = new.paths
    var returned: [String] = []
    for path in try SetAsideFiles(tree).hostFilePaths
    where !oldPaths.contains(path) && !replacedPaths.contains(path) {
      let isInTheWay = newPaths.contains(path) || (new.owns(dropIn: path) && old?.owns(dropIn: path) != true)
      if isInTheWay, try tree.find(path) != nil { returned.append(path) }
    }
    return returned
  }

  /// Returns the dot-file path, by original path, of each file that is renamed without the operator's consent.
  ///
  /// These are rendered files that the new release lacks, `ReplacedDirectories`, masks that the release repeats, and
  /// unchanged files of packages.
  func findFilesToHide() throws(InstallerError) -> [String: String] {
    let oldLinks = old?.links ?? [:]
    let oldRendered = old?.manifest.host.madeFiles ?? []
    let newRendered = new.manifest.host.madeFiles
    var hiddenNames: [String: String] = [:]
    for path in oldRendered where !newRendered.contains(path) {
      if try tree.find(path)?.kind == .file { hiddenNames[path] = ObsoleteFiles.parkedPath(for: path) }
    }
    for path in try ReplacedDirectories(tree, of: old).findPathsToPark(for: new) {
      hiddenNames[path] = ObsoleteFiles.parkedPath(for: path)
    }
    for path in new.manifest.host.masks.map({ NodePaths.unitDirectory + $0 }) where oldLinks[path] == nil {
      if try new.manifest.repeatsMask(at: path, in: tree) {
        hiddenNames[path] = ObsoleteFiles.packageBackupPath(for: path)
      }
    }
    // The host's file returns just before the switch, and has to make way again.
    for path in try ReplacedPaths(tree).hiddenPaths where new.paths.contains(path) {
      hiddenNames[path] = ObsoleteFiles.packageBackupPath(for: path)
    }
    var occupied: [String] = []
    for path in new.linkedFiles + newRendered
    where oldLinks[path] == nil && !oldRendered.contains(path) && hiddenNames[path] == nil
      && !replacedPaths.contains(path)
    {
      if try tree.find(path) != nil { occupied.append(path) }
    }
    let pristinePaths = context.findPackageManager()?.findPristineFiles(among: occupied) ?? []
    for path in occupied where pristinePaths.contains(path) || new.manifest.setsTimeZone(in: path) {
      hiddenNames[path] = ObsoleteFiles.packageBackupPath(for: path)
    }
    return hiddenNames
  }
}
