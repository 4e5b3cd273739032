internal import Digests
internal import Encodings
internal import Host

// Taking over former results as they are.
extension StageWriter {
  /// Takes over what is at the path of the former results; says whether there was anything.
  func keep(_ parts: ArraySlice<String>) throws(PublishingError) -> Bool {
    try keep(parts, from: former, in: stage)
  }

  /// Takes files out of a node's folder that was taken over, and out of its manifest and its list of digests.
  public func withdraw(_ paths: Set<String>, of node: String) throws(PublishingError) {
    try PublishingError.host { () throws(HostError) in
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

  private func keep(
    _ parts: ArraySlice<String>, from former: FormerFolder?, in folder: borrowing HostFolder
  ) throws(PublishingError) -> Bool {
    guard let name = parts.first, let former else { return false }
    let status = try PublishingError.host { () throws(HostError) in try former.folder.status(name) }
    guard let status else { return false }
    if parts.count == 1 {
      let entry = DirectoryEntry(name: name, kind: status.kind)
      try keep(entry, from: former.folder, in: folder, depth: parts.startIndex)
      return true
    }
    guard status.kind == .directory else { return false }
    let below = try makeFolder(name, in: folder, isShared: true)
    return try keep(parts.dropFirst(), from: try former.open(name), in: below)
  }

  private func keep(
    _ entry: DirectoryEntry, from old: borrowing HostFolder, in folder: borrowing HostFolder, depth: Int
  ) throws(PublishingError) {
    switch entry.kind {
    case .file, .link:
      do throws(HostError) { try old.link(entry.name, in: folder, as: entry.name) } catch {
        throw .host(error)
      }
    case .directory:
      guard depth < Self.maximumDepth else { throw .tooDeep(path: old.path + "/" + entry.name) }
      let source = try PublishingError.host { () throws(HostError) in try old.open(entry.name) }
      let target = try makeFolder(entry.name, in: folder, isShared: true)
      for below in try PublishingError.host({ () throws(HostError) in try source.list() }) {
        try keep(below, from: source, in: target, depth: depth + 1)
      }
    // Nothing that this tool made: a pipe or a device that somebody put there.
    case .other: break
    }
  }
}
