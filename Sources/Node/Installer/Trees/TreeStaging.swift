internal import BundleReading
internal import Bundles
internal import Digests
internal import InstallerCalls

/// Writes a *tree*, a directory that is shipped whole, into a staged release.
///
/// A file that is unchanged since a kept release is hard-linked, and takes no space.
struct TreeStaging {
  let manifestEntry: BundleManifest.File
  let trees: OpenTrees
  let keptBlobs: KeptBlobs
  let stagingDirectory: String

  private var tree: NodeTree { keptBlobs.tree }

  /// Writes a shipped directory and its file lists. Returns the files that are not hard links, for verification.
  func run() throws(InstallerError) -> [StagedFileVerifier.File] {
    let root = manifestEntry.path
    let directories = OpenFolders(tree, below: stagingDirectory + "/files/" + root, makes: true)
    let keptTrees = keptBlobs.releases.map { OpenFolders(tree, below: NodePaths.stored(root, in: $0.id)) }
    var writtenFiles: [StagedFileVerifier.File] = []
    var omittedEntries: [TreeList.Entry] = []
    for digest in try [manifestEntry.digest] + trees.parts(of: manifestEntry) {
      try writeList(withDigest: digest)
    }
    try trees.walk(manifestEntry) { entry throws(InstallerError) in
      try withDirectory(of: entry, in: directories) { directory throws(InstallerError) in
        switch entry.kind {
        case .link(let target):
          try directory.makeLink(target, at: entry.name)
        case .file(let content):
          for keptTree in keptTrees {
            if hardLink(entry, ifMatching: content, from: keptTree, into: directory) { return }
          }
          if trees.has(content.digest) {
            writtenFiles.append(try extract(entry, content: content, into: directory))
          } else {
            omittedEntries.append(entry)
          }
        }
      }
    }
    return try writtenFiles + copyFromKeptReleases(omittedEntries, into: directories)
  }

  /// Writes a file from the bundle into a directory, and returns its description for reading it back.
  private func extract(
    _ entry: TreeList.Entry, content: TreeList.Content, into directory: NodeTree
  ) throws(InstallerError) -> StagedFileVerifier.File {
    try directory.createFileFromChunks(entry.name, mode: content.mode, owner: (0, 0)) {
      write throws(InstallerError) in
      try trees.copy(content.digest, write)
    }
    return StagedFileVerifier.File(
      path: manifestEntry.path + "/" + entry.path, size: content.size, digest: content.digest)
  }

  /// Copies files that the bundle omits from wherever the kept releases have their content, and returns them.
  private func copyFromKeptReleases(
    _ entries: [TreeList.Entry], into directories: OpenFolders
  ) throws(InstallerError) -> [StagedFileVerifier.File] {
    var digests: Set<SHA256Digest> = []
    for entry in entries {
      if case .file(let content) = entry.kind { digests.insert(content.digest) }
    }
    let sources = keptBlobs.findCopies(of: digests)
    var writtenFiles: [StagedFileVerifier.File] = []
    for entry in entries {
      guard case .file(let content) = entry.kind else { continue }
      let path = manifestEntry.path + "/" + entry.path
      guard let source = sources[content.digest] else { throw KeptBlobs.missingFileError(for: path) }
      try withDirectory(of: entry, in: directories) { directory throws(InstallerError) in
        try directory.create(entry.name, mode: content.mode, owner: (0, 0), isDurable: false) {
          file throws(InstallerError) in
          try tree.readChunks(of: source) { chunk throws(InstallerError) in
            try directory.write(chunk, to: file, entry.name)
          }
        }
      }
      writtenFiles.append(StagedFileVerifier.File(path: path, size: content.size, digest: content.digest))
    }
    return writtenFiles
  }

  /// Hard-links a kept release's file at the same path, if its content, mode and owner are right. Returns whether it did.
  private func hardLink(
    _ entry: TreeList.Entry, ifMatching content: TreeList.Content, from keptTree: OpenFolders,
    into directory: NodeTree
  ) -> Bool {
    let isLinked: Bool?? = ignoringIOErrors { () throws(InstallerError) in
      try keptTree.inFolder(entry.folder) { source throws(InstallerError) -> Bool in
        let status = keptBlobs.digests.findFile(
          at: entry.name, withDigest: content.digest, size: content.size, in: source)
        guard let status, status.mode == content.mode, status.owner == 0 else { return false }
        return source.linkFile(entry.name, in: directory, at: entry.name)
      }
    }
    return isLinked == true
  }

  /// Stores a shipped directory's file list in the staged release, as a hard link if a kept release has it.
  private func writeList(withDigest digest: SHA256Digest) throws(InstallerError) {
    let path = stagingDirectory + "/lists/" + digest.description
    // Two trees may share a list.
    if try tree.status(path) != nil { return }
    if let copy = keptBlobs.findList(withDigest: digest), tree.linkFile(copy.path, at: path) { return }
    let bytes = try trees.list(digest, of: manifestEntry)
    try tree.createFileFromChunks(path, mode: 0o644, owner: (0, 0)) { write throws(InstallerError) in
      try write(bytes)
    }
  }

  /// Calls `body` with the staged directory in which an entry belongs, and throws if that cannot be opened.
  private func withDirectory(
    of entry: TreeList.Entry, in directories: OpenFolders, _ body: (NodeTree) throws(InstallerError) -> Void
  ) throws(InstallerError) {
    guard try directories.inFolder(entry.folder, body) != nil else {
      throw InstallerError(
        .io, "cannot open a directory that was just created", subject: manifestEntry.path + "/" + entry.folder
      )
    }
  }
}
