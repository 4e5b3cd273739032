internal import Bundles
internal import InstallerCalls

/// Replaces links into a release with the files that they lead to.
struct PlainFiles {
  let tree: NodeTree
  let release: InstalledRelease

  /// Leaves a path alone that is not the release's link.
  ///
  /// - Parameter content: In place of the release's.
  func make(_ path: String, with content: [UInt8]? = nil) throws(NodeFailure) {
    guard try tree.hasFolders(above: path) else { return }
    guard try tree.link(path) == Places.target(of: path) else { return }
    try copy(path, to: path, with: content)
  }

  /// Puts a file of the release at a path whose directory exists.
  func copy(_ file: String, to path: String, with content: [UInt8]? = nil) throws(NodeFailure) {
    let (stored, fresh): (String, String) = (Places.stored(file, in: release.id), Places.hidden(path, "new"))
    guard let status = try tree.status(stored) else { throw NodeFailure("read", stored, .missing) }
    let owner: (user: UInt32, group: UInt32) = (status.owner, status.group)
    if let content { return try tree.replace(path, with: content, mode: status.mode, owner: owner) }
    try tree.remove(fresh)
    if !tree.linkFile(stored, at: fresh) {
      try tree.create(fresh, mode: status.mode, owner: owner, isDurable: true) { copy throws(NodeFailure) in
        try tree.withFile(stored) { file throws(NodeFailure) in
          var (buffer, offset): ([UInt8], Int) = (Staging.buffer(), 0)
          while case let count = try tree.fill(&buffer, from: file, at: offset, stored), count > 0 {
            try tree.write(Array(buffer.prefix(count)), to: copy, fresh)
            offset += count
          }
        }
      }
    }
    try tree.rename(fresh, to: path)
    // Renaming does nothing if both are names of one file.
    try tree.remove(fresh)
  }
}
