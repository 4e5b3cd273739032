internal import Artifacts
internal import Digests
internal import Host
internal import Publishing
internal import SecretStore

extension FormerSecrets {
  /// The directories of a node's output that get files of the store.
  private static let secretDirectories: [String] = ["disk-keys", "extra-files"]

  /// Throws if the manifest is damaged and the new tree lacks a file that may be a secret.
  ///
  /// Only the manifest tells which files the store can supply again. Without it, each may be the last copy.
  func checkManifest(beforeReplacingWith tree: ArtifactTree) throws(PublishingError) {
    let lostFile = try PublishingError.host { () throws(HostError) -> String? in
      guard try HostFile.status(directory)?.kind == .directory, try !isManifestIntact() else { return nil }
      for path in Self.secretDirectories {
        if let file = try firstFile(at: path, missingFrom: tree) { return file }
      }
      return nil
    }
    if let lostFile { throw .damagedManifest(directory: directory, secret: lostFile) }
  }

  /// A manifest that has lost an entry may still be valid JSON, so this compares its digest.
  private func isManifestIntact() throws(HostError) -> Bool {
    guard let manifestDigest else { return false }
    let sums = try HostFile.read(directory + "/SHA256SUMS", limit: 64 << 20)
    let expectedLine = Array("\(manifestDigest)  manifest.json".utf8)
    return sums.split(separator: UInt8(ascii: "\n")).contains(expectedLine[...])
  }

  private func firstFile(at path: String, missingFrom tree: ArtifactTree) throws(HostError) -> String? {
    let fullPath = directory + "/" + path
    switch try HostFile.status(fullPath)?.kind {
    case .directory:
      for entry in try HostFile.list(fullPath) {
        if let file = try firstFile(at: path + "/" + entry.name, missingFrom: tree) { return file }
      }
      return nil
    case .file:
      let replacement = tree.artifacts.first { $0.path.description == path }
      guard case .bytes(let bytes) = replacement?.content else { return path }
      return try HostFile.read(fullPath, limit: SecretFolder.limit) == bytes ? nil : path
    case .link, .other, nil:
      return nil
    }
  }
}
