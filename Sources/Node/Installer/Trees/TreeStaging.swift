internal import BundleReading
internal import Bundles
internal import Digests
internal import InstallerCalls

/// Writes a tree into a staged release. A file that a kept release has gets another name, and takes no room.
struct TreeStaging {
  let manifestEntry: BundleManifest.File
  let trees: OpenTrees
  let keptBlobs: KeptBlobs
  /// The directory of the staged release.
  let stagingDirectory: String

  private var tree: NodeTree { keptBlobs.tree }

  /// Returns the files that it has written, for reading them back.
  func run() throws(InstallerError) -> [StagedFileVerifier.File] {
    let top: String = stagingDirectory + "/files/" + manifestEntry.path
    let folders: OpenFolders = OpenFolders(tree, below: top, makes: true)
    let former: [OpenFolders] = keptBlobs.releases.map {
      OpenFolders(tree, below: NodePaths.stored(manifestEntry.path, in: $0.id))
    }
    var (written, moved): ([StagedFileVerifier.File], [TreeList.Entry]) = ([], [])
    for list in try [manifestEntry.digest] + trees.parts(of: manifestEntry) { try write(list: list) }
    try trees.walk(manifestEntry) { entry throws(InstallerError) in
      try work(on: entry, in: folders) { folder throws(InstallerError) in
        switch entry.kind {
        case .link(let target):
          try folder.makeLink(target, at: entry.name)
        case .file(let content):
          if former.contains(where: { link(entry, content, from: $0, into: folder) }) { return }
          guard trees.has(content.digest) else { return moved.append(entry) }
          try folder.createFileFromChunks(entry.name, mode: content.mode, owner: (0, 0)) {
            put throws(InstallerError) in
            try trees.copy(content.digest, put)
          }
          written.append(
            StagedFileVerifier.File(
              path: manifestEntry.path + "/" + entry.path, size: content.size, digest: content.digest))
        }
      }
    }
    return try written + write(moved, in: folders)
  }

  /// The files that the node has at other paths.
  private func write(
    _ moved: [TreeList.Entry], in folders: OpenFolders
  ) throws(InstallerError) -> [StagedFileVerifier.File] {
    var wanted: Set<SHA256Digest> = []
    for entry in moved { if case .file(let content) = entry.kind { wanted.insert(content.digest) } }
    let sources: [SHA256Digest: String] = keptBlobs.findCopies(of: wanted)
    var written: [StagedFileVerifier.File] = []
    for entry in moved {
      guard case .file(let content) = entry.kind else { continue }
      let path: String = manifestEntry.path + "/" + entry.path
      guard let source = sources[content.digest] else { throw KeptBlobs.missingFileError(for: path) }
      try work(on: entry, in: folders) { folder throws(InstallerError) in
        try folder.create(entry.name, mode: content.mode, owner: (0, 0), isDurable: false) {
          file throws(InstallerError) in
          try tree.readChunks(of: source) { piece throws(InstallerError) in
            try folder.write(piece, to: file, entry.name)
          }
        }
      }
      written.append(StagedFileVerifier.File(path: path, size: content.size, digest: content.digest))
    }
    return written
  }

  private func link(
    _ entry: TreeList.Entry, _ content: TreeList.Content, from former: OpenFolders, into folder: NodeTree
  ) -> Bool {
    let isLinked: Bool?? = ignoringIOErrors { () throws(InstallerError) in
      try former.inFolder(entry.folder) { source throws(InstallerError) -> Bool in
        guard
          let status = keptBlobs.digests.findFile(
            at: entry.name, withDigest: content.digest, size: content.size, in: source)
        else {
          return false
        }
        return status.mode == content.mode && status.owner == 0
          && source.linkFile(entry.name, in: folder, at: entry.name)
      }
    }
    return isLinked == true
  }

  private func write(list digest: SHA256Digest) throws(InstallerError) {
    let path: String = stagingDirectory + "/lists/" + digest.description
    // Two trees may share a part.
    if try tree.status(path) != nil { return }
    if let copy = keptBlobs.findList(withDigest: digest), tree.linkFile(copy.path, at: path) { return }
    let bytes: [UInt8] = try trees.list(digest, of: manifestEntry)
    try tree.createFileFromChunks(path, mode: 0o644, owner: (0, 0)) { put throws(InstallerError) in
      try put(bytes)
    }
  }

  private func work(
    on entry: TreeList.Entry, in folders: OpenFolders, _ body: (NodeTree) throws(InstallerError) -> Void
  ) throws(InstallerError) {
    if try folders.inFolder(entry.folder, body) != nil { return }
    throw InstallerError(
      .io, "cannot open a directory that was just created", subject: manifestEntry.path + "/" + entry.folder)
  }
}
