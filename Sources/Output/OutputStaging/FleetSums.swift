internal import Digests
internal import Host
internal import Synchronization

// The list of digests of the fleet's own files: its flake, its pages and its facts.
extension StageWriter {
  func writeSums(_ digests: [String: SHA256Digest]) throws(StagingError) {
    let files = digests.sorted { $0.key.utf8.lexicographicallyPrecedes($1.key.utf8) }
    let list = DigestList.bytes(of: files.map { (path: $0.key, digest: $0.value) })
    if let former, try hasFile(NodeManifest.sumsName, with: list, in: former) {
      keptPaths.withLock { $0.insert(NodeManifest.sumsName) }
    } else {
      try put(list, as: NodeManifest.sumsName, mode: 0o644, in: stage)
    }
  }

  /// Digests of files in folders that were taken over, as far as a build wrote them.
  func formerSums(below kept: [String], of results: String) throws(StagingError) -> [String: SHA256Digest] {
    guard !kept.isEmpty, let former else { return [:] }
    return try StagingError.host { () throws(HostError) in
      let folders = Set(kept)
      if try former.folder.status(NodeManifest.sumsName) != nil,
        let digests = DigestList.read(try former.folder.read(NodeManifest.sumsName, limit: 256 << 20))
      {
        return digests.filter { path, _ in
          folders.contains(path)
            || path.indices.contains { path[$0] == "/" && folders.contains(String(path[..<$0])) }
        }
      }
      // Results of earlier versions have no list.
      var digests: [String: SHA256Digest] = [:]
      let own = OwnResults(results)
      for folder in kept where try HostFile.status(results + "/" + folder)?.kind == .directory {
        for entry in try HostFile.list(results + "/" + folder) where own.contains(folder + "/" + entry.name) {
          let bytes = try HostFile.read("\(results)/\(folder)/\(entry.name)", limit: 64 << 20)
          digests[folder + "/" + entry.name] = SHA256.digest(of: bytes)
        }
      }
      return digests
    }
  }
}
