internal import BundleReading
internal import Bundles
internal import InstallerCalls

/// Checks for files of the host in the release's way, edits to the active release, and unsafe installer directories.
final class FileChecks: NodeCheck {
  func run() throws(InstallerError) {
    try checkInstallerDirectories()
    reportForeignFiles(at: try checkNewPaths())
    checkPlaceholders()
    try checkForeignDropIns()
    if let active { checkForEdits(in: active) }
  }

  /// Checks that only root can write to the installer's directories and to the system directories above them.
  private func checkInstallerDirectories() throws(InstallerError) {
    for path in ["etc", "var", "var/lib", NodePaths.stateDirectory, NodePaths.releases] {
      guard let status = try tree.status(path) else { continue }
      if status.kind != .directory || status.mode & 0o022 != 0 || status.owner != 0 {
        addFinding(.ownFolder, "/\(path) must be a directory that only root can write to", subject: path)
      }
    }
  }

  // MARK: Files in the way

  /// Checks that the paths that the release adds can be created, and returns those that hold a file of the host.
  private func checkNewPaths() throws(InstallerError) -> [String] {
    let replacedDirectories = ReplacedDirectories(tree, of: active)
    var missingDirectories: Set<String> = []
    var visitedDirectories: Set<String> = []
    var reportedAncestors: Set<String> = []
    var occupiedPaths: [String] = []
    for path in newPaths() where !replacedDirectories.isBehindLink(path) {
      if path.hasPrefix(NodePaths.stateDirectory + "/"), Self.isReservedForInstaller(path) {
        addFinding(.ownFolder, "this path is reserved for the installer", subject: path)
        continue
      }
      let parent = NodePaths.parent(of: path)
      if missingDirectories.contains(parent) { continue }
      if visitedDirectories.insert(parent).inserted, let ancestor = try findNonDirectory(above: path) {
        missingDirectories.insert(parent)
        guard reportedAncestors.insert(ancestor).inserted else { continue }
        addFinding(
          .ownFolder, "the release needs a directory here, but this is a link or a file", subject: ancestor,
          help: "replace it with a directory")
        continue
      }
      guard let status = try tree.find(path) else {
        if try tree.status(parent) == nil { missingDirectories.insert(parent) }
        continue
      }
      if path == HostsFile.path, status.kind == .file {
        try checkHostsFile()
      } else if try !canTakeOver(path, status: status, replacedDirectories: replacedDirectories) {
        occupiedPaths.append(path)
      }
    }
    return occupiedPaths
  }

  /// Returns the paths of the release's links, rendered files and new secrets that the active release does not have.
  private func newPaths() -> [String] {
    let activeLinks = active?.links ?? [:]
    let activeRenderedFiles = active?.manifest.host.madeFiles ?? []
    let unknownTrees = bundle == nil ? manifest.trees : []
    let linkedPaths = manifest.linkedPaths(beside: inspection.treeLinks).filter { path in
      !unknownTrees.contains { $0.encloses(path) }
    }
    let paths = linkedPaths + manifest.host.madeFiles + inspection.newSecrets.keys.sorted()
    let takenPaths = activeRenderedFiles + (active?.manifest.baseline.replacedPaths ?? [])
    return paths.filter { activeLinks[$0] == nil && !takenPaths.contains($0) }
  }

  private static func isReservedForInstaller(_ path: String) -> Bool {
    NodePaths.reservedFiles.contains(path) || path == ConfirmationUnit.path || path == ConfirmationUnit.link
      || path.hasPrefix(NodePaths.sets) || path.hasPrefix(TrustStore.folder) || path == "etc/imagegen/node"
  }

  /// Returns the outermost ancestor of a path that exists but is not a directory.
  private func findNonDirectory(above path: String) throws(InstallerError) -> String? {
    for ancestor in NodePaths.ancestors(of: path) {
      guard let status = try tree.status(ancestor) else { return nil }
      if status.kind != .directory { return ancestor }
    }
    return nil
  }

  /// Returns whether a path holds the installer's own link or directory, or masks a unit that the release also masks.
  private func canTakeOver(
    _ path: String, status: NodeStatus, replacedDirectories: ReplacedDirectories
  ) throws(InstallerError) -> Bool {
    if status.kind == .link, try tree.link(path) == NodePaths.linkTarget(for: path) { return true }
    if status.kind == .directory, !manifest.host.madeFiles.contains(path),
      try replacedDirectories.isReplaceable(path)
    {
      return true
    }
    return try manifest.repeatsMask(at: path, in: tree)
  }

  /// Checks that /etc/hosts gives none of the release's names another address. This needs the bundle's contents.
  private func checkHostsFile() throws(InstallerError) {
    guard let text = inspection.texts[HostsFile.path],
      let line = try HostsFile(tree: tree).firstLine(contradicting: text, after: active)
    else { return }
    addFinding(
      .foreignFile, "this line gives a name of the release another address: \(line)", subject: HostsFile.path,
      help: "remove the line, or use --skip ND040 to make it a comment")
  }

  /// Adds a finding for each file that is in the release's way, unless it is an unedited file of a package.
  private func reportForeignFiles(at paths: [String]) {
    let secretPaths = Set(manifest.secrets.map { $0.path })
    let pristinePaths = context.findPackageManager()?.findPristineFiles(among: paths) ?? []
    for path in paths where !pristinePaths.contains(path) && !manifest.setsTimeZone(in: path) {
      addFinding(
        .foreignFile, "a file that does not come from a bundle is in the way", subject: path,
        help: secretPaths.contains(path)
          ? "remove the file, or drop --secrets to keep it"
          : "remove the file, or use --skip ND040 to set it aside")
    }
  }

  /// Checks that the host has no drop-in for a new unit. A drop-in for a unit of the active release counts as an edit.
  private func checkForeignDropIns() throws(InstallerError) {
    for path in try Attestation.findForeignDropIns(in: tree, for: manifest) where active?.links[path] == nil {
      let unit = UnitSettings.unitName(ofFile: path)
      let isInActiveRelease = active?.manifest.units.contains { $0.name == unit } ?? false
      guard !isInActiveRelease else { continue }
      addFinding(
        .foreignFile, "a drop-in that does not come from a bundle changes \(unit)", subject: path,
        help: "remove the drop-in, or use --skip ND040 to set it aside")
    }
  }

  // MARK: Edits

  /// Adds a finding for each change to a release since its installation, or for the error that prevents comparing it.
  private func checkForEdits(in release: InstalledRelease) {
    let attestation = Attestation(tree: tree, release: release, digests: context.digests)
    do throws(InstallerError) {
      for difference in try attestation.findDifferences() {
        addFinding(
          .edit, difference.reason, subject: difference.path,
          help: "restore the file, or use --skip ND041 to overwrite it")
      }
    } catch {
      addFinding(.edit, error.message, subject: error.path)
    }
  }

  // MARK: Placeholders

  /// Checks that no text file of the bundle, apart from documentation, has an unfilled placeholder.
  private func checkPlaceholders() {
    for path in inspection.texts.keys.sorted() where !Self.isDocumentation(path) {
      guard Self.hasPlaceholder(in: inspection.texts[path] ?? []) else { continue }
      addFinding(.missingContent, "a <PLACEHOLDER> was not filled in", subject: path)
    }
  }

  /// Returns whether a file's name marks it as documentation, in which a word in angle brackets is ordinary text.
  private static func isDocumentation(_ path: String) -> Bool {
    let name = BundleManifest.lowercased(NodePaths.lastComponent(of: path))
    if [".md", ".rst", ".html", ".htm"].contains(where: { name.hasSuffix($0) }) { return true }
    let endsInVersion = name.utf8.last.map(ASCII.isDigit) ?? false
    let isPlainText =
      endsInVersion || !name.utf8.contains(ASCII.dot)
      || [".txt", ".debian", ".source", ".lesser", ".lib"].contains { name.hasSuffix($0) }
    return isPlainText
      && ["readme", "license", "licence", "copying", "notice"].contains { name.hasPrefix($0) }
  }

  /// Returns whether a text has a placeholder such as `<API_KEY>`.
  ///
  /// Comments, binary files and elements with an end tag do not count.
  static func hasPlaceholder(in text: [UInt8]) -> Bool {
    guard !uppercaseTags(in: text[...]).isEmpty, !text.contains(0) else { return false }
    var tags: Set<String> = []
    for line in text.split(separator: ASCII.newline) where !isComment(line) {
      for tag in uppercaseTags(in: line) { tags.insert(tag) }
    }
    return tags.contains { !$0.hasPrefix("/") && !tags.contains("/" + $0) }
  }

  private static func isComment(_ line: ArraySlice<UInt8>) -> Bool {
    let trimmedLine = ByteMatcher.trimmingWhitespace(from: line)
    return ["#", ";", "//"].contains { trimmedLine.starts(with: $0.utf8) }
  }

  /// Returns the upper-case words of at least three characters in angle brackets. An end tag keeps its slash.
  private static func uppercaseTags(in text: ArraySlice<UInt8>) -> [String] {
    var tags: [String] = []
    var start: Int?
    for index in text.indices {
      switch text[index] {
      case UInt8(ascii: "<"):
        start = index + 1
      case ASCII.slash where start == index:
        break
      case UInt8(ascii: ">"):
        if let start, index - start > 2 { tags.append(String(decoding: text[start..<index], as: UTF8.self)) }
        start = nil
      case UInt8(ascii: "A")...UInt8(ascii: "Z"), UInt8(ascii: "_"), UInt8(ascii: "0")...UInt8(ascii: "9"):
        break
      default:
        start = nil
      }
    }
    return tags
  }
}
