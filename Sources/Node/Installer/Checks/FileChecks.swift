internal import BundleReading
internal import Bundles
internal import InstallerCalls

/// Checks that no foreign file is in the way, the active release is unedited, and the installer's directories are its own.
final class FileChecks: NodeCheck {
  func run() throws(InstallerError) {
    for path in ["etc", "var", "var/lib", NodePaths.stateDirectory, NodePaths.releases] {
      guard let status = try tree.status(path) else { continue }
      if status.kind != .directory || status.mode & 0o022 != 0 || status.owner != 0 {
        addFinding(.ownFolder, "/\(path) must be a directory that only root can write to", subject: path)
      }
    }
    let known = active?.links ?? [:]
    let secrets = Set(manifest.secrets.map { $0.path })
    var (absent, clear, obstacles) = (Set<String>(), Set<String>(), Set<String>())
    let made = active?.manifest.host.madeFiles ?? []
    var foreign: [String] = []
    let replaced: ReplacedDirectories = ReplacedDirectories(tree, of: active)
    let unknown: [BundleManifest.File] = bundle == nil ? manifest.trees : []
    let linked: [String] = manifest.linkedPaths(beside: inspection.treeLinks).filter { path in
      !unknown.contains { $0.encloses(path) }
    }
    for path in linked + manifest.host.madeFiles + inspection.newSecrets.keys.sorted()
    where known[path] == nil && !made.contains(path) && !replaced.isBehindLink(path) {
      if path.hasPrefix(NodePaths.stateDirectory + "/"), isOwn(path) {
        addFinding(.ownFolder, "this path is reserved for the installer", subject: path)
        continue
      }
      if absent.contains(NodePaths.parent(of: path)) { continue }
      if clear.insert(NodePaths.parent(of: path)).inserted, let other = try obstacle(above: path) {
        absent.insert(NodePaths.parent(of: path))
        guard obstacles.insert(other).inserted else { continue }
        addFinding(
          .ownFolder, "the release needs a directory here, but this is a link or a file", subject: other,
          help: "replace it with a directory")
        continue
      }
      guard let status = try tree.find(path) else {
        if try tree.status(NodePaths.parent(of: path)) == nil { absent.insert(NodePaths.parent(of: path)) }
        continue
      }
      if status.kind == .link, try tree.link(path) == NodePaths.linkTarget(for: path) { continue }
      if status.kind == .directory, !manifest.host.madeFiles.contains(path), try replaced.isReplaceable(path)
      {
        continue
      }
      if path == HostsFile.path, status.kind == .file {
        // With the manifest alone nobody knows.
        guard let text = inspection.texts[path] else { continue }
        if let line = try HostsFile(tree: tree).firstLine(contradicting: text, after: active) {
          addFinding(
            .foreignFile, "this line gives a name of the release another address: \(line)", subject: path,
            help: "remove the line, or use --skip ND040 to make it a comment")
        }
        continue
      }
      if try !manifest.repeatsMask(at: path, in: tree) { foreign.append(path) }
    }
    let pristine = context.findPackageManager()?.findPristineFiles(among: foreign) ?? []
    for path in foreign where !pristine.contains(path) {
      addFinding(
        .foreignFile, "a file that does not come from a bundle is in the way", subject: path,
        help: secrets.contains(path)
          ? "remove the file, or drop --secrets to keep it"
          : "remove the file, or use --skip ND040 to set it aside")
    }
    for (path, text) in inspection.texts.sorted(by: { $0.key < $1.key })
    where !Self.isDocument(path) && Self.hasPlaceholder(in: text) {
      addFinding(.missingContent, "a <PLACEHOLDER> was not filled in", subject: path)
    }
    // Those of units that are there already are edits of the active release.
    for path in try Attestation.findForeignDropIns(in: tree, for: manifest) where known[path] == nil {
      let unit = UnitSettings.unitName(ofFile: path)
      guard !(active?.manifest.units.contains { $0.name == unit } ?? false) else { continue }
      addFinding(
        .foreignFile, "a drop-in that does not come from a bundle changes \(unit)", subject: path,
        help: "remove the drop-in, or use --skip ND040 to set it aside")
    }
    if let active { drift(of: active) }
  }

  /// The outermost part of the way to a path that is there and is no directory.
  private func obstacle(above path: String) throws(InstallerError) -> String? {
    for folder in NodePaths.ancestors(of: path) {
      guard let status = try tree.status(folder) else { return nil }
      if status.kind != .directory { return folder }
    }
    return nil
  }

  private func isOwn(_ path: String) -> Bool {
    NodePaths.reservedFiles.contains(path) || path == ConfirmationUnit.path || path == ConfirmationUnit.link
      || path.hasPrefix(NodePaths.sets) || path.hasPrefix(TrustStore.folder) || path == "etc/imagegen/node"
  }

  private func drift(of release: InstalledRelease) {
    do throws(InstallerError) {
      for difference in try Attestation(tree: tree, release: release, digests: context.digests)
        .findDifferences()
      {
        addFinding(
          .edit, difference.reason, subject: difference.path,
          help: "restore the file, or use --skip ND041 to overwrite it")
      }
    } catch {
      addFinding(.edit, error.message, subject: error.path)
    }
  }

  /// Returns whether a file is for readers, so that a word in angle brackets is ordinary text.
  private static func isDocument(_ path: String) -> Bool {
    let name = BundleManifest.lowercased(NodePaths.lastComponent(of: path))
    let endsInVersion = name.utf8.last.map { (UInt8(ascii: "0")...UInt8(ascii: "9")).contains($0) } ?? false
    let isPlainText =
      endsInVersion || !name.utf8.contains(UInt8(ascii: "."))
      || [".txt", ".debian", ".source", ".lesser", ".lib"].contains { name.hasSuffix($0) }
    return isPlainText
      && ["readme", "license", "licence", "copying", "notice"].contains { name.hasPrefix($0) }
      || [".md", ".rst", ".html", ".htm"].contains { name.hasSuffix($0) }
  }

  /// `<CAPITALS_WITH_UNDERSCORES>`, as people leave them to be filled in. Comments, binary files and elements with an
  /// end tag do not count.
  static func hasPlaceholder(in text: [UInt8]) -> Bool {
    guard !bracketedCapitals(in: text[...]).isEmpty, !text.contains(0) else { return false }
    var words: Set<String> = []
    for line in text.split(separator: 10)
    where !["#", ";", "//"].contains(where: {
      ByteMatcher.trimmingWhitespace(from: line).starts(with: $0.utf8)
    }) {
      for word in bracketedCapitals(in: line) { words.insert(word) }
    }
    return words.contains { !$0.hasPrefix("/") && !words.contains("/" + $0) }
  }

  /// Returns the capitalised words in angle brackets. That of an end tag keeps its slash.
  private static func bracketedCapitals(in text: ArraySlice<UInt8>) -> [String] {
    var words: [String] = []
    var start: Int?
    for index in text.indices {
      switch text[index] {
      case 60: start = index + 1
      case 47 where start == index: break
      case 62:
        if let start, index - start > 2 { words.append(String(decoding: text[start..<index], as: UTF8.self)) }
        start = nil
      case 65...90, 95, 48...57: break
      default: start = nil
      }
    }
    return words
  }
}
