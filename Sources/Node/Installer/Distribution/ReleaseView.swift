internal import Bundles
internal import InstallerCalls

/// Shows a staged (unpacked but inactive) release at its final paths, read-only and in a single mount namespace.
///
/// The node itself does not change, except that it gets the directories that the release needs.
struct ReleaseView {
  /// Contents to show instead of some of the release's files, each with the path at which the file is stored.
  private typealias Replacements = [(storedPath: String, content: [UInt8])]

  let tree: NodeTree
  let active: InstalledRelease?
  let staged: InstalledRelease
  /// The directory in which the overlay layers remain for a unit, which cannot join this namespace but can mount them too.
  ///
  /// Each layer has a link to the directory that it covers. A file below `files` replaces the release's file at that path.
  let persistentDirectory: String?

  private var layersDirectory: String { persistentDirectory.map { $0 + "/layers" } ?? "run/imagegen/view" }
  private var activeRenderedFiles: [String] { active?.manifest.host.madeFiles ?? [] }
  private var stagedRenderedFiles: [String] { staged.manifest.host.madeFiles }

  /// Mounts overlays in the caller's mount namespace, and changes them so that the staged release appears to be active.
  func enter() throws(InstallerError) {
    let (added, removed) = changedPaths()
    try requirePrivateMountNamespace()
    createServiceDirectories()
    var declaredDirectories = try DeclaredDirectories(tree)
    try declaredDirectories.createMissingDirectories(of: staged)
    let replacements = try readReplacements()
    let overlaidDirectories = directoriesToOverlay(
      for: added + removed + stagedRenderedFiles + (try changedReplacedPaths()) + [NodePaths.current],
      includingStoredRelease: !replacements.isEmpty)
    try mountOverlays(on: overlaidDirectories)
    var replacedPaths = try ReplacedPaths(tree)
    try replacedPaths.restore(exceptThoseOf: staged)
    try switchLinks(adding: added, removing: removed)
    try ReplacedPaths.update(in: tree, for: staged)
    if let active { try WrittenFileMove(in: tree, to: staged).linkFiles(of: active, isView: true) }
    try writeReplacements(replacements)
    try RenderedFiles(tree: tree, release: staged).render(stagedRenderedFiles)
    try mountHostsFile()
    // Anything that a task wrote to an overlay would be lost silently.
    for directory in overlaidDirectories { try mount(arguments: ["-o", "remount,bind,ro", "/" + directory]) }
    try exposeRestoreDirectories(below: overlaidDirectories)
  }

  /// Returns the links that the staged release adds, and the links and rendered files that it drops. Units are left out.
  private func changedPaths() -> (added: [String], removed: [String]) {
    let activeLinks = active?.links ?? [:]
    let stagedLinks = staged.links
    let added = stagedLinks.keys.filter { activeLinks[$0] == nil && !$0.hasPrefix(NodePaths.unitDirectory) }
    let activePaths = activeLinks.keys.filter { !$0.hasPrefix(NodePaths.unitDirectory) } + activeRenderedFiles
    let removed = activePaths.filter { stagedLinks[$0] == nil && !stagedRenderedFiles.contains($0) }
    return (added.sorted(), removed)
  }

  /// Returns the paths of the profile's links and absent files that the switch would change.
  private func changedReplacedPaths() throws(InstallerError) -> [String] {
    let next = staged.manifest.baseline.replacedPaths
    let present = active?.manifest.baseline.replacedPaths ?? []
    let changed = present.filter { !next.contains($0) } + next.filter { !present.contains($0) }
    return changed + (try ReplacedPaths.findDifferences(in: tree, from: staged))
  }

  /// Throws if the process shares the mount namespace of process 1.
  private func requirePrivateMountNamespace() throws(InstallerError) {
    let processID = try tree.link("proc/self") ?? "1"
    guard try tree.link("proc/\(processID)/ns/mnt") != tree.link("proc/1/ns/mnt") else {
      throw InstallerError(
        .notPermitted, "a view needs a mount namespace of its own",
        help: "run it in a shell of `unshare --mount`")
    }
  }

  /// Creates the release's tmpfiles.d(5) directories with their owners, before the view would create them for root.
  ///
  /// Failures are ignored, because the switch reports them.
  private func createServiceDirectories() {
    let files = staged.manifest.temporaryFiles.map { "/" + NodePaths.stored($0, in: staged.id) }
    guard !files.isEmpty else { return }
    _ = tree.calls.run(
      ["systemd-tmpfiles", "--create"] + files, input: [], outputLimit: 0, milliseconds: 60_000)
  }

  /// Reads the files in `DIR/files` of `view --layers DIR`, which are shown instead of the release's own.
  private func readReplacements() throws(InstallerError) -> Replacements {
    guard let persistentDirectory else { return [] }
    var replacements: Replacements = []
    for file in staged.manifest.files {
      let path = "\(persistentDirectory)/files/\(file.path)"
      guard try tree.find(path)?.kind == .file else { continue }
      let content = try tree.read(path, limit: BundleFormat.memberLimit) ?? []
      replacements.append((NodePaths.stored(file.path, in: staged.id), content))
    }
    return replacements
  }

  /// Returns the sorted parent directories of the paths, and optionally the staged release's own, without nested ones.
  private func directoriesToOverlay(for paths: [String], includingStoredRelease: Bool) -> [String] {
    var directories = Set(paths.map { NodePaths.parent(of: $0) })
    if includingStoredRelease { directories.insert(NodePaths.release(staged.id)) }
    let outermost = directories.filter { !NodePaths.ancestors(of: $0).contains(where: directories.contains) }
    return outermost.sorted()
  }

  /// Mounts a writable overlay on each directory, creating it if necessary. Each layer is named after its directory's index.
  private func mountOverlays(on directories: [String]) throws(InstallerError) {
    for directory in directories + [layersDirectory] { try tree.makeDirectories(directory) }
    if persistentDirectory == nil {
      try mount(arguments: ["-t", "tmpfs", "-o", "mode=700", "none", "/" + layersDirectory])
    }
    for (index, directory) in directories.enumerated() {
      try mountOverlay(on: directory, layer: "\(layersDirectory)/\(index)")
    }
  }

  /// Mounts a writable overlay on a directory. The changes are stored below the path `layer`.
  private func mountOverlay(on directory: String, layer: String) throws(InstallerError) {
    for name in ["lower", "upper", "work"] { try tree.makeDirectories(layer + "/" + name) }
    try tree.makeLink("/" + directory, at: layer + "/folder")
    if let status = try tree.status(directory) {
      try tree.inFolder(layer + "/upper") { upper throws(InstallerError) in
        _ = tree.calls.changeOwner(upper, status.owner, status.group)
        _ = tree.calls.changeMode(upper, status.mode)
      }
    }
    // The directory is bound first, because a name with a comma cannot appear in mount options.
    try mount(arguments: ["--bind", "/" + directory, "/\(layer)/lower"])
    var options = "lowerdir=/\(layer)/lower,upperdir=/\(layer)/upper,workdir=/\(layer)/work"
    // In a user namespace, the kernel needs `userxattr` to record that a directory has replaced a link.
    let isInUserNamespace = tree.readWords(in: "proc/1/uid_map").contains { $0.last != "\(UInt32.max)" }
    if isInUserNamespace { options += ",userxattr" }
    try mount(arguments: ["-t", "overlay", "-o", options, "none", "/" + directory])
  }

  /// Changes the overlays as a switch to the staged release would: updates the links, and brings back the host's files.
  private func switchLinks(adding added: [String], removing removed: [String]) throws(InstallerError) {
    for path in removed where try tree.hasDirectories(above: path) { try tree.remove(path) }
    let addedRenderedFiles = stagedRenderedFiles.filter { !activeRenderedFiles.contains($0) }
    for path in added + addedRenderedFiles + [NodePaths.current] {
      try tree.makeDirectories(NodePaths.parent(of: path))
      try tree.removeTree(path)
    }
    let targets = staged.links
    for path in added { try tree.makeLink(targets[path] ?? "", at: path) }
    for (path, setAsidePath) in try ObsoleteFiles(tree, of: active, replacedBy: staged).findReturningFiles()
    where removed.contains(path) {
      try tree.rename(setAsidePath, to: path)
    }
    try tree.makeLink("sets/" + staged.id, at: NodePaths.current)
  }

  /// Overwrites stored files of the release in the overlay, keeping their modes and owners.
  private func writeReplacements(_ replacements: Replacements) throws(InstallerError) {
    for (path, content) in replacements {
      guard let status = try tree.status(path) else {
        throw InstallerError(failedTo: "replace", path: path, errno: .missing)
      }
      try tree.replace(path, with: content, mode: status.mode, owner: (status.owner, status.group))
    }
  }

  /// Mounts a copy with the staged release's entries over /etc/hosts, if that file would change.
  private func mountHostsFile() throws(InstallerError) {
    guard try tree.resolved(HostsFile.path) != nil,
      let content = try HostsFile(tree: tree).updatedContent(for: staged)
    else { return }
    let copyPath = layersDirectory + "/hosts"
    try tree.replace(copyPath, with: content, mode: 0o644, owner: (0, 0))
    try mount(arguments: ["--bind", "-o", "ro", "/" + copyPath, "/" + HostsFile.path])
  }

  /// Mounts the real directories of unfinished restores over the overlays, so that the restored data reaches the disk.
  private func exposeRestoreDirectories(below overlaidDirectories: [String]) throws(InstallerError) {
    for path in try RestoreRecord(tree).unfinishedRestores(for: staged).flatMap({ $0.directories }) {
      guard let index = overlaidDirectories.firstIndex(where: { (path + "/").hasPrefix($0 + "/") }) else {
        continue
      }
      let realPath: String =
        "\(layersDirectory)/\(index)/lower" + path.dropFirst(overlaidDirectories[index].count)
      if try tree.find(realPath) != nil { try mount(arguments: ["--bind", "/" + realPath, "/" + path]) }
    }
  }

  /// Runs mount(8), and throws if it fails.
  private func mount(arguments: [String]) throws(InstallerError) {
    let status = tree.calls.run(["mount"] + arguments, input: [], outputLimit: 0, milliseconds: 30_000).status
    guard status == 0 else {
      throw InstallerError(
        .missingFeature,
        "cannot show the staged release: mount \(arguments.joined(separator: " ")) exited with status \(status)",
        help: "use a kernel with overlayfs")
    }
  }
}
