internal import Bundles
internal import InstallerCalls

/// Blocks and inodes that the node holds for the way back, as small files.
///
/// One is deleted only when a call has found the disk full: whatever has filled it would take any room that was freed sooner.
/// Those with the lowest numbers go last, as the scripts of a rollout use them too; see use-reserve.sh.
struct DiskReserve {
  let tree: NodeTree

  private static let pieceSize: Int = 8 << 10
  /// For the log, the pointers and the history.
  private static let leastCount: Int = 48

  /// Has the rest of this run draw on it.
  func enable() {
    _ = tree.calls.whenFull { [tree] in
      var isFreed: Bool = false
      for folder in NodePaths.reserves {
        _ = ignoringIOErrors { () throws(InstallerError) in
          guard let last = try tree.list(folder).compactMap({ Int($0) }).max() else { return }
          try tree.remove("\(folder)/\(last)")
          isFreed = true
        }
      }
      return isFreed
    }
  }

  /// After a recovery, for a run that goes forwards.
  func disable() { _ = tree.calls.whenFull(nil) }

  /// As far as there is room.
  ///
  /// - Parameter releases: The active one, and those that the node can go back to.
  func refill(for releases: () throws(InstallerError) -> [InstalledRelease]) {
    guard tree.calls.whenFull(nil) else { return }
    let all: [InstalledRelease]
    do throws(InstallerError) { all = try releases() } catch { return }
    guard all.count > 1 else { return }
    _ = ignoringIOErrors { () throws(InstallerError) in
      var count: Int = 0
      for release in all.dropFirst() { count = max(count, try pieces(for: release, after: all[0])) }
      let isOneDisk: Bool =
        try tree.status(NodePaths.dataDirectory)?.device == tree.status(NodePaths.stateDirectory)?.device
      for folder in NodePaths.reserves.prefix(isOneDisk ? 1 : 2) { try fill(folder, to: count) }
    }
  }

  /// Whether a copy of a release, of directories and hard links, might take the last room.
  func lacksSpace(toCopy release: InstalledRelease) throws(InstallerError) -> Bool {
    try diskFullError(forFileCount: release.manifest.files.reduce(1024) { $0 + 2 * ($1.tree?.files ?? 1) })
      != nil
  }

  /// The refusal for a file system that lacks room for so many small files.
  func diskFullError(
    forFileCount count: Int, in folders: [String] = [NodePaths.dataDirectory, NodePaths.stateDirectory]
  ) throws(InstallerError) -> InstallerError? {
    for folder in folders where try tree.find(folder)?.kind == .directory {
      let space: NodeSpace = try tree.measureSpace(at: folder)
      let lacksBytes: Bool = space.bytes < count * space.block
      guard !space.isReadOnly, lacksBytes || space.inodes < count else { continue }
      let rest: String = lacksBytes ? "\(space.bytes) bytes" : "\(space.inodes) inodes"
      return InstallerError(
        rule: lacksBytes ? .bytes : .inodes, "the disk is full: only \(rest) are free in /\(folder)",
        help: InstallerError.diskFullHelp)
    }
    return nil
  }

  /// The way back creates the links that only that release has, and writes some files anew.
  private func pieces(
    for release: InstalledRelease, after active: InstalledRelease
  ) throws(InstallerError) -> Int {
    let data: [String] =
      release.treeLinks.isEmpty ? [] : active.dataDirectories(in: tree).map { $0.path }
    let coming: Set<String> = Set(data + data.flatMap(NodePaths.ancestors))
    var (links, open): (Set<String>, [String]) = (release.paths, release.treeLinks)
    // Each real directory may have data by then, and so need a link for each entry.
    while let path = open.popLast() {
      let stored: String = NodePaths.stored(path, in: release.id)
      guard try tree.find(path)?.kind == .directory || coming.contains(path),
        try tree.status(stored)?.kind == .directory
      else { continue }
      let entries: [String] = try tree.list(stored).map { path + "/" + $0 }
      links.formUnion(entries)
      open += entries
    }
    links.subtract(active.paths)
    var count: Int = Self.leastCount + links.count + Set(links.flatMap(NodePaths.ancestors)).count
    let secrets: [String] = release.secrets.map { NodePaths.stored($0, in: release.id) }
    for path in release.manifest.host.madeFiles + secrets + [HostsFile.path] {
      count += 1 + (try tree.find(path)?.size ?? 0) / Self.pieceSize
    }
    return count
  }

  private func fill(_ folder: String, to count: Int) throws(InstallerError) {
    try tree.makeMissingFolder(folder, mode: 0o700)
    let names: Set<String> = Set(try tree.list(folder))
    for name in names where Int(name) ?? 0 >= count { try tree.remove(folder + "/" + name) }
    // A file system may compress.
    var (noise, state): ([UInt8], UInt64) = ([], 1)
    while noise.count < Self.pieceSize {
      state = state &* 6_364_136_223_846_793_005 &+ 1
      noise.append(UInt8(state >> 56))
    }
    for number in 0..<count {
      let path: String = "\(folder)/\(number)"
      if try tree.status(path)?.size == Self.pieceSize { continue }
      try tree.remove(path)
      try tree.createFile(path, with: noise, mode: 0o600, isDurable: false)
    }
  }
}

extension NodeTree {
  /// The file system that a path is on, or would be.
  func measureSpace(at path: String) throws(InstallerError) -> NodeSpace {
    var here: String = "."
    // The state of a dynamic user is behind a link.
    for step in NodePaths.ancestors(of: path) + [path] {
      guard let place = try resolved(step), try status(place)?.kind == .directory else { break }
      here = place
    }
    return try inFolder(here) { folder throws(InstallerError) in
      switch calls.space(folder) {
      case .success(let space): return space
      case .failure(let reason): throw InstallerError(failedTo: "measure", path: here, errno: reason)
      }
    }
  }
}
