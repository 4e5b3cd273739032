internal import Artifacts
internal import Digests
internal import Host

/// The artifacts of a tree that the previous output already has, with the same bytes, mode and owner.
struct UnchangedFiles {
  private(set) var contents: [ArtifactPath: StagedFile.Content] = [:]
  private var areAllUnchanged: Bool = true
  private let owner: UInt32
  private let sources: ArtifactSources

  /// - Parameter directory: The place of the tree in the previous output, or `nil` if it has none.
  init(of tree: ArtifactTree, in directory: FormerFolder?, owner: UInt32, sources: ArtifactSources)
    throws(StagingError)
  {
    self.owner = owner
    self.sources = sources
    try compare(ArtifactDirectory(tree), with: directory)
  }

  /// Returns the records of all files of the tree, or `nil` if one of them has changed.
  func records(ofWhole tree: ArtifactTree) -> [StagedFile]? {
    guard areAllUnchanged else { return nil }
    return tree.artifacts.compactMap { artifact in
      contents[artifact.path].map { StagedFile(artifact, content: $0) }
    }
  }

  private mutating func compare(_ directory: ArtifactDirectory, with former: FormerFolder?)
    throws(StagingError)
  {
    guard let former else {
      areAllUnchanged = false
      return
    }
    for (name, entry) in try directory.entries() {
      switch entry {
      case .directory(let subdirectory):
        try compare(subdirectory, with: former.open(name))
      case .file(let artifact):
        if let content = try content(of: artifact, ifStoredAs: name, in: former.folder) {
          contents[artifact.path] = content
        } else {
          areAllUnchanged = false
        }
      }
    }
  }

  private func content(of artifact: Artifact, ifStoredAs name: String, in directory: borrowing HostFolder)
    throws(StagingError) -> StagedFile.Content?
  {
    if case .bytes(let bytes) = artifact.content {
      let isEqual = try StagingError.host { () throws(HostError) in
        try directory.holds(name, bytes, mode: artifact.mode, owner: owner)
      }
      return isEqual ? .file(size: bytes.count, digest: SHA256.digest(of: bytes)) : nil
    }
    let status = try StagingError.host { () throws(HostError) in try directory.status(name) }
    if case .link(let target) = artifact.content, status?.kind == .link {
      let formerTarget = try StagingError.host { () throws(HostError) in try directory.target(of: name) }
      return formerTarget == target ? .link(target: target) : nil
    }
    if case .hardLink(let path, let digest, let size) = artifact.content, let status {
      let source = try StagingError.host { () throws(HostError) in try HostFile.status(path) }
      return source?.inode == status.inode ? .file(size: size, digest: digest) : nil
    }
    guard let status, status.kind == .file, status.mode == artifact.mode, status.owner == owner,
      status.links == 1, let stream = PieceStream(artifact.content, sources: sources)
    else { return nil }
    let reader = try StagingError.host { () throws(HostError) in try directory.openBelow(name) }
    return try stream.digest(ofFile: reader).map { .file(size: status.size, digest: $0) }
  }
}
