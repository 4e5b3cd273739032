internal import Artifacts
internal import Digests
internal import Encodings
internal import Host
internal import OutputStaging
internal import SecretStore

extension FormerSecrets {
  /// Throws if the manifest is damaged and the new tree lacks a possible secret that the manifest no longer describes.
  ///
  /// Only the manifest tells which files the store can supply again. Without it, each may be the last copy.
  func checkManifest(beforeReplacingWith tree: ArtifactTree) throws(StagingError) {
    let lostFile = try StagingError.host { () throws(HostError) -> String? in
      guard try HostFile.status(directory)?.kind == .directory else { return nil }
      for path in SecretDirectories.names {
        if let file = try firstFile(at: path, missingFrom: tree) {
          return try isManifestIntact() ? nil : file
        }
      }
      return nil
    }
    if let lostFile { throw .damagedManifest(directory: directory, secret: lostFile) }
  }

  /// A manifest that has lost an entry may still be valid JSON, so this compares its digest.
  private func isManifestIntact() throws(HostError) -> Bool {
    guard let manifestText else { return false }
    return try DigestList.lists(manifestText, as: "manifest.json", inDirectory: directory)
  }

  /// Returns whether the manifest lists a file as public, or as a secret that `LastCopies` will look after.
  private func describes(_ path: String) -> Bool {
    guard let entry = fileEntries.first(where: { $0["path"]?.text == path }),
      let kind = ArtifactKind(rawValue: entry["kind"]?.text ?? ""), let artifactPath = ArtifactPath(path)
    else { return false }
    return kind != .secret || (plain.contains(artifactPath) && records[artifactPath]?.sources.isEmpty != true)
  }

  private func firstFile(at path: String, missingFrom tree: ArtifactTree) throws(HostError) -> String? {
    let fullPath = directory + "/" + path
    let status = try HostFile.status(fullPath)
    switch status?.kind {
    case .directory:
      for entry in try HostFile.list(fullPath) {
        if let file = try firstFile(at: path + "/" + entry.name, missingFrom: tree) { return file }
      }
      return nil
    case .file:
      guard !describes(path) else { return nil }
      let replacement = tree.artifacts.first { $0.path.description == path }
      guard case .bytes(let bytes) = replacement?.content else { return path }
      guard status?.size == bytes.count else { return path }
      return try HostFile.read(fullPath, limit: bytes.count) == bytes ? nil : path
    case .link, .other, nil:
      return nil
    }
  }
}
