internal import Artifacts

/// A view of the artifacts below one directory of a tree, which lets a caller open each directory once.
struct ArtifactDirectory {
  enum Entry {
    case file(Artifact)
    case directory(ArtifactDirectory)
  }

  /// They are sorted by path, so the contents of a subdirectory are adjacent.
  private let artifacts: ArraySlice<Artifact>
  /// The number of bytes in each path that lead to this directory.
  private let prefixLength: Int
  private let depth: Int

  /// Returns the entries of the directory. A secret without bytes is left out, but its directory is not.
  func entries() throws(StagingError) -> [(name: String, entry: Entry)] {
    var entries: [(name: String, entry: Entry)] = []
    var rest = artifacts
    while let first = rest.first {
      let path = first.path.description
      let start = path.utf8.index(path.startIndex, offsetBy: prefixLength)
      guard let slash = path.utf8[start...].firstIndex(of: UInt8(ascii: "/")) else {
        rest = rest.dropFirst()
        if case .secret = first.content { continue }
        entries.append((String(path[start...]), .file(first)))
        continue
      }
      guard depth < StageWriter.maximumDepth else { throw .tooDeep(path: path) }
      // All paths here have the same first `prefixLength` bytes.
      let name = path.utf8[start...slash]
      let contents = rest.prefix { $0.path.description.utf8.dropFirst(prefixLength).starts(with: name) }
      let subdirectory = ArtifactDirectory(
        artifacts: contents, prefixLength: prefixLength + name.count, depth: depth + 1)
      entries.append((String(path[start..<slash]), .directory(subdirectory)))
      rest = rest.dropFirst(contents.count)
    }
    return entries
  }
}

extension ArtifactDirectory {
  init(_ tree: ArtifactTree) {
    self.init(artifacts: tree.artifacts[...], prefixLength: 0, depth: 0)
  }
}
