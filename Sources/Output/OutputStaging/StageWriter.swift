public import Artifacts
public import Diagnostics
internal import Digests
public import Encodings
internal import Host
internal import Synchronization

/// Writes artifacts into a stage. Any number of threads may write different folders at once.
///
/// A tree without any change is only noted in `keptPaths`. It is linked into the stage at the commit, if something else
/// has changed.
///
/// A file that is in the former results with the same bytes, mode and owner gets a second name there
/// in place of a copy: a build that changes little writes little, and a removal frees little. The
/// former tree goes away at the commit, so that in the end every file has one name again. Files of
/// different nodes are never linked, equal or not: several editors write in place to a file that has
/// more than one name, and a person who mends node01 by hand would change all nodes. Only boot
/// images, which are large and which nobody edits, are shared.
public final class StageWriter: Sendable {
  /// Folders below each other that an artifact may have.
  static let maximumDepth = 64
  static let directoryMode: UInt16 = 0o755

  let stage: HostFolder
  let former: FormerFolder?
  /// The parts of the previous output that stay as they are, and that are not in the stage yet.
  let keptPaths: Mutex<PathSelection> = .init(PathSelection())
  private let sources: ArtifactSources
  /// The bits that new files get as they are asked for.
  private let keeps: UInt16
  /// The same for folders: none when they would inherit a set-group-id bit.
  private let keepsOfFolders: UInt16
  private let owner: UInt32

  init(
    stage: consuming HostFolder, former: FormerFolder?, sources: ArtifactSources
  ) throws(HostError) {
    let status = try stage.status()
    owner = status.owner
    keeps = try stage.bitsKept()
    keepsOfFolders = status.mode & 0o7000 == 0 ? keeps : 0
    self.sources = sources
    self.former = former
    self.stage = stage
  }

  /// Writes a node's folder, with `manifest.json` and `SHA256SUMS`.
  ///
  /// - Parameters:
  ///   - tree: The node's artifacts.
  ///   - name: The node's name, which is the folder's.
  ///   - header: Members of the manifest before its files: the node, the inputs' digest, the tool's version.
  ///   - footer: Members after its files.
  ///   - origin: How an origin is written.
  public func write(
    _ tree: ArtifactTree, node name: String, header: [JSONValue.Member], footer: [JSONValue.Member] = [],
    origin: (Origin) -> String
  ) throws(StagingError) -> StagedFolder {
    let old = try former?.open(name)
    let unchanged = try UnchangedFiles(of: tree, in: old, owner: owner, sources: sources)
    var result = StagedFolder(name: name)
    if let old, let files = unchanged.records(ofWhole: tree) {
      result.files = files
      let manifest = NodeManifest(result, header: header, footer: footer, origin: origin)
      if try hasFile(NodeManifest.name, with: manifest.bytes, mode: manifest.mode, in: old),
        try hasFile(NodeManifest.sumsName, with: manifest.sums(of: result), mode: manifest.mode, in: old),
        try !hasOtherEntries(than: tree, in: old)
      {
        keptPaths.withLock { $0.insert(name) }
        return result
      }
      result.files = []
    }
    let folder = try makeFolder(name, in: stage, isShared: false)
    try write(ArtifactDirectory(tree), in: folder, former: old, unchanged: unchanged, into: &result)
    let manifest = NodeManifest(result, header: header, footer: footer, origin: origin)
    try put(manifest.bytes, as: NodeManifest.name, mode: manifest.mode, in: folder)
    try put(manifest.sums(of: result), as: NodeManifest.sumsName, mode: manifest.mode, in: folder)
    return result
  }

  /// Writes files of the fleet, that belong to no node: several calls may write into one folder, but
  /// each path once.
  public func write(_ tree: ArtifactTree) throws(StagingError) -> StagedFolder {
    var result = StagedFolder(name: "")
    guard !tree.artifacts.isEmpty else { return result }
    let unchanged = try UnchangedFiles(of: tree, in: former, owner: owner, sources: sources)
    if let files = unchanged.records(ofWhole: tree) {
      result.files = files
      keptPaths.withLock { paths in
        for file in files { paths.insert(file.path.description) }
      }
    } else {
      try write(ArtifactDirectory(tree), in: stage, former: former, unchanged: unchanged, into: &result)
    }
    return result
  }

  /// Returns whether a directory of the previous output has this list or manifest as a build would write it.
  func hasFile(_ name: String, with bytes: [UInt8], mode: UInt16 = 0o644, in former: FormerFolder)
    throws(StagingError) -> Bool
  {
    try StagingError.host { () throws(HostError) in
      try former.folder.holds(name, bytes, mode: mode, owner: owner)
    }
  }

  private func hasOtherEntries(than tree: ArtifactTree, in node: FormerFolder) throws(StagingError) -> Bool {
    var expected = PathSelection()
    expected.insert(NodeManifest.name)
    expected.insert(NodeManifest.sumsName)
    for artifact in tree.artifacts {
      if case .secret = artifact.content {
        expected.insertAncestors(of: artifact.path.description)
      } else {
        expected.insert(artifact.path.description)
      }
    }
    return try StagingError.host { () throws(HostError) in try !expected.covers(node.folder) }
  }

  private func write(
    _ directory: ArtifactDirectory, in folder: borrowing HostFolder, former: FormerFolder?,
    unchanged: UnchangedFiles, into result: inout StagedFolder
  ) throws(StagingError) {
    for (name, entry) in try directory.entries() {
      switch entry {
      case .directory(let subdirectory):
        try write(
          subdirectory, in: try makeFolder(name, in: folder, isShared: result.name.isEmpty),
          former: try former?.open(name), unchanged: unchanged, into: &result)
      case .file(let artifact):
        if let former, let content = unchanged.contents[artifact.path] {
          try linkOrCopy(name, from: former.folder, to: folder, as: name)
          result.files.append(StagedFile(artifact, content: content))
        } else if let content = try write(artifact, as: name, in: folder) {
          result.files.append(StagedFile(artifact, content: content))
        }
      }
    }
  }

  /// Makes a folder. One that belongs to no node may be there already, made by another call.
  func makeFolder(
    _ name: String, in folder: borrowing HostFolder, isShared: Bool
  ) throws(StagingError) -> HostFolder {
    do throws(HostError) {
      return try folder.make(name, mode: Self.directoryMode, keeps: keepsOfFolders)
    } catch {
      guard isShared, error.isTaken else { throw .host(error) }
      return try StagingError.host { () throws(HostError) in try folder.open(name) }
    }
  }

  /// Returns `nil` for a secret without bytes, which is not written.
  private func write(_ artifact: Artifact, as name: String, in folder: borrowing HostFolder)
    throws(StagingError) -> StagedFile.Content?
  {
    switch artifact.content {
    case .bytes(let bytes):
      try put(bytes, as: name, mode: artifact.mode, in: folder)
      return .file(size: bytes.count, digest: SHA256.digest(of: bytes))
    case .link(let target):
      do throws(HostError) { try folder.symlink(name, to: target) } catch { throw .host(error) }
      return .link(target: target)
    case .hardLink(let path, let digest, let size):
      let source = try StagingError.host { () throws(HostError) in
        try HostFolder(WorkingFolder.parent(of: path))
      }
      try linkOrCopy(String(path.split(separator: "/").last ?? ""), from: source, to: folder, as: name)
      return .file(size: size, digest: digest)
    case .file, .concatenation, .secret:
      guard let stream = PieceStream(artifact.content, sources: sources) else { return nil }
      return try put(stream, as: name, mode: artifact.mode, in: folder)
    }
  }

  func put(_ bytes: [UInt8], as name: String, mode: UInt16, in folder: borrowing HostFolder)
    throws(StagingError)
  {
    do throws(HostError) { try folder.put(name, bytes, mode: mode, keeps: keeps) } catch {
      throw .host(error)
    }
  }

  private func put(
    _ stream: PieceStream, as name: String, mode: UInt16, in folder: borrowing HostFolder
  ) throws(StagingError) -> StagedFile.Content {
    let file = try StagingError.host { () throws(HostError) in try folder.create(name, mode: mode) }
    var size = 0
    var hash = SHA256()
    _ = try stream.read { bytes throws(StagingError) in
      do throws(HostError) { try file.write(bytes) } catch { throw .host(error) }
      size += bytes.count
      hash.update(bytes)
      return true
    }
    let digest: SHA256Digest = hash.finish()
    do throws(HostError) { try stream.mark(file, size: size, digest: digest) } catch { throw .host(error) }
    return .file(size: size, digest: digest)
  }
}

/// A folder of the former results.
final class FormerFolder: Sendable {
  let folder: HostFolder

  init(_ folder: consuming HostFolder) {
    self.folder = folder
  }

  /// The folder in it; `nil` when there is none by that name.
  func open(_ name: String) throws(StagingError) -> FormerFolder? {
    try StagingError.host { () throws(HostError) in
      guard let below = try folder.openIfThere(name) else { return nil }
      return FormerFolder(below)
    }
  }
}
