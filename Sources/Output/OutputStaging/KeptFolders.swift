internal import Digests
internal import Encodings
internal import Host
internal import Synchronization

// Taking over former results as they are.
extension StageWriter {
  /// Takes over what is at the path of the former results; says whether there was anything.
  func keep(_ parts: ArraySlice<String>) throws(StagingError) -> Bool {
    var parent = former
    for name in parts.dropLast() { parent = try parent?.open(name) }
    guard let parent, let name = parts.last else { return false }
    let status = try StagingError.host { () throws(HostError) in try parent.folder.status(name) }
    guard status != nil else { return false }
    keptPaths.withLock { $0.insert(parts.joined(separator: "/")) }
    return true
  }

  /// Returns whether the build has written anything, or has left out a part of the previous output.
  func hasChanges() throws(StagingError) -> Bool {
    guard let former else { return true }
    var kept = keptPaths.withLock { $0 }
    kept.insert(IgnoreFile.name)
    return try StagingError.host { () throws(HostError) in
      guard try stage.list().isEmpty else { return true }
      return try !kept.covers(former.folder)
    }
  }

  /// Completes the stage with the parts of the previous output that stay.
  func linkKeptPaths() throws(StagingError) {
    guard let former else { return }
    try link(keptPaths.withLock { $0 }, prefix: "", from: former.folder, to: stage)
  }

  /// Gives a file a second name, or copies it where the file system refuses that.
  func linkOrCopy(
    _ name: String, from source: borrowing HostFolder, to destination: borrowing HostFolder,
    as newName: String
  ) throws(StagingError) {
    if (try? source.link(name, in: destination, as: newName)) != nil { return }
    try StagingError.host { () throws(HostError) in
      guard try source.status(name)?.kind != .link else {
        return try destination.symlink(newName, to: source.target(of: name))
      }
      let reader = try source.openBelow(name)
      let copy = try destination.create(newName, mode: reader.status.mode)
      while case let bytes = try reader.read(PieceStream.chunk), !bytes.isEmpty { try copy.write(bytes) }
    }
  }

  /// Takes files out of a node's folder that was taken over, and out of its manifest and its list of digests.
  public func withdraw(_ paths: Set<String>, of node: String) throws(StagingError) {
    guard let former, !paths.isEmpty else { return }
    keptPaths.withLock { $0.remove(node) }
    try keep(DirectoryEntry(name: node, kind: .directory), from: former.folder, in: stage, depth: 0)
    try StagingError.host { () throws(HostError) in
      let folder = try stage.open(node)
      let text = try folder.read(NodeManifest.name, limit: 64 << 20)
      var members =
        (try? JSONReader.parse(text, limits: JSONLimits(bytes: 64 << 20, depth: 16)))?.members ?? []
      guard let index = members.firstIndex(where: { $0.key == "files" }) else { return }
      let files = (members[index].value.elements ?? []).filter { !paths.contains($0["path"]?.text ?? "") }
      members[index].value = .array(files)
      let manifest = JSONValue.object(members).pretty
      var digests = [(path: NodeManifest.name, digest: SHA256.digest(of: manifest))]
      for file in files {
        guard let path = file["path"]?.text, let digest = SHA256Digest(file["sha256"]?.text ?? "") else {
          continue
        }
        digests.append((path, digest))
      }
      for path in paths { try HostFile.removeTree(folder.path + "/" + path) }
      try folder.replace(NodeManifest.name, with: manifest, mode: 0o644)
      try folder.replace(
        NodeManifest.sumsName, with: DigestList.bytes(of: digests.sorted { $0.path < $1.path }), mode: 0o644)
    }
  }

  private func link(
    _ selection: PathSelection, prefix: String, from source: borrowing HostFolder,
    to destination: borrowing HostFolder
  ) throws(StagingError) {
    for entry in try StagingError.host({ () throws(HostError) in try source.list() }) {
      let path = prefix + entry.name
      if selection.contains(path) {
        try keep(entry, from: source, in: destination, depth: 0)
      } else if selection.hasPaths(below: path) {
        let subdirectory = try StagingError.host { () throws(HostError) in try source.open(entry.name) }
        try link(
          selection, prefix: path + "/", from: subdirectory,
          to: makeFolder(entry.name, in: destination, isShared: true))
      }
    }
  }

  private func keep(
    _ entry: DirectoryEntry, from old: borrowing HostFolder, in folder: borrowing HostFolder, depth: Int
  ) throws(StagingError) {
    switch entry.kind {
    case .file, .link:
      try linkOrCopy(entry.name, from: old, to: folder, as: entry.name)
    case .directory:
      guard depth < Self.maximumDepth else { throw .tooDeep(path: old.path + "/" + entry.name) }
      let source = try StagingError.host { () throws(HostError) in try old.open(entry.name) }
      let target = try makeFolder(entry.name, in: folder, isShared: true)
      for below in try StagingError.host({ () throws(HostError) in try source.list() }) {
        try keep(below, from: source, in: target, depth: depth + 1)
      }
    // Nothing that this tool made: a pipe or a device that somebody put there.
    case .other: break
    }
  }
}
