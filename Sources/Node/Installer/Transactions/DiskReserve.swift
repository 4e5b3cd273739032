internal import Bundles
internal import InstallerCalls

/// Small numbered files that hold blocks and inodes in reserve, so that a rollback works on a full disk.
///
/// A file is deleted only when a system call has found the disk full, because whatever has filled the disk would take any
/// space that was freed sooner. The lowest numbers go last, as the scripts of a rollout use them too; see use-reserve.sh.
struct DiskReserve {
  private static let fileSize: Int = 8 << 10
  /// The number of files that are reserved for the log, the pointers and the history.
  private static let minimumFileCount: Int = 48

  let tree: NodeTree

  /// Lets the rest of this run delete files of the reserve whenever a system call finds the disk full.
  func enable() {
    _ = tree.calls.whenFull { deleteLastFiles() }
  }

  /// Stops this run from using the reserve. A recovery may use it, but the installation that follows must not.
  func disable() { _ = tree.calls.whenFull(nil) }

  /// Stops using the reserve, and resizes it for the most expensive rollback, as far as there is space. Errors are ignored.
  ///
  /// - Parameter loadReleases: Returns the active release, followed by those that the node can roll back to.
  func refill(for loadReleases: () throws(InstallerError) -> [InstalledRelease]) {
    let isSupported = tree.calls.whenFull(nil)
    guard isSupported else { return }
    let releases: [InstalledRelease]
    do throws(InstallerError) { releases = try loadReleases() } catch { return }
    guard releases.count > 1 else { return }
    _ = ignoringIOErrors { () throws(InstallerError) in
      var fileCount = 0
      for target in releases.dropFirst() {
        fileCount = max(fileCount, try estimateFileCount(forRollbackFrom: releases[0], to: target))
      }
      let isOneFileSystem =
        try tree.status(NodePaths.dataDirectory)?.device == tree.status(NodePaths.stateDirectory)?.device
      for directory in NodePaths.reserves.prefix(isOneFileSystem ? 1 : 2) {
        try resize(directory, toFileCount: fileCount)
      }
    }
  }

  /// Returns whether a copy of a release, made of directories and hard links, might fill the disk.
  func lacksSpace(toCopy release: InstalledRelease) throws(InstallerError) -> Bool {
    let margin = 1024
    let fileCount = release.manifest.files.reduce(margin) { sum, file in sum + 2 * (file.tree?.files ?? 1) }
    return try diskFullError(forFileCount: fileCount) != nil
  }

  /// Returns the error to report if one of the directories has no space for so many small files, and otherwise `nil`.
  func diskFullError(
    forFileCount count: Int, in directories: [String] = [NodePaths.dataDirectory, NodePaths.stateDirectory]
  ) throws(InstallerError) -> InstallerError? {
    for directory in directories where try tree.find(directory)?.kind == .directory {
      let space = try tree.measureSpace(at: directory)
      let lacksBytes = space.bytes < count * space.block
      guard !space.isReadOnly, lacksBytes || space.inodes < count else { continue }
      let amount = lacksBytes ? "\(space.bytes) bytes" : "\(space.inodes) inodes"
      return InstallerError(
        rule: lacksBytes ? .bytes : .inodes, "the disk is full: only \(amount) are free in /\(directory)",
        help: InstallerError.diskFullHelp)
    }
    return nil
  }

  /// Deletes the file with the highest number in each directory of the reserve. Returns whether it has deleted any.
  private func deleteLastFiles() -> Bool {
    var hasDeleted = false
    for directory in NodePaths.reserves {
      _ = ignoringIOErrors { () throws(InstallerError) in
        guard let number = try tree.list(directory).compactMap({ Int($0) }).max() else { return }
        try tree.remove("\(directory)/\(number)")
        hasDeleted = true
      }
    }
    return hasDeleted
  }

  /// Returns how many files of the reserve a rollback may use up, for the links and files that it has to create.
  private func estimateFileCount(
    forRollbackFrom active: InstalledRelease, to target: InstalledRelease
  ) throws(InstallerError) -> Int {
    let links = try findLinksToCreate(forRollbackFrom: active, to: target)
    var count = Self.minimumFileCount + links.count + Set(links.flatMap(NodePaths.ancestors)).count
    let secretPaths = target.secrets.map { NodePaths.stored($0, in: target.id) }
    for path in target.manifest.host.madeFiles + secretPaths + [HostsFile.path] {
      count += 1 + (try tree.find(path)?.size ?? 0) / Self.fileSize
    }
    return count
  }

  /// Returns the paths at which a rollback may have to create links that the active release lacks.
  private func findLinksToCreate(
    forRollbackFrom active: InstalledRelease, to target: InstalledRelease
  ) throws(InstallerError) -> Set<String> {
    let dataPaths = target.treeLinks.isEmpty ? [] : active.dataDirectories(in: tree).map { $0.path }
    let futureDirectories = Set(dataPaths + dataPaths.flatMap(NodePaths.ancestors))
    var links = target.paths
    var unvisited = target.treeLinks
    // Each real directory may have data by then, and so need a link for each entry.
    while let path = unvisited.popLast() {
      let storedPath = NodePaths.stored(path, in: target.id)
      guard try tree.find(path)?.kind == .directory || futureDirectories.contains(path),
        try tree.status(storedPath)?.kind == .directory
      else { continue }
      let entries = try tree.list(storedPath).map { path + "/" + $0 }
      links.formUnion(entries)
      unvisited += entries
    }
    links.subtract(active.paths)
    return links
  }

  /// Deletes and creates files in a directory of the reserve until it has so many complete ones.
  private func resize(_ directory: String, toFileCount count: Int) throws(InstallerError) {
    try tree.makeMissingFolder(directory, mode: 0o700)
    let names = Set(try tree.list(directory))
    for name in names where (Int(name) ?? 0) >= count { try tree.remove(directory + "/" + name) }
    let content = Self.makeIncompressibleContent()
    for number in 0..<count {
      let path = "\(directory)/\(number)"
      if try tree.status(path)?.size == Self.fileSize { continue }
      try tree.remove(path)
      try tree.createFile(path, with: content, mode: 0o600, isDurable: false)
    }
  }

  /// Returns pseudorandom bytes for one file, so that it takes up space even on a file system that compresses.
  private static func makeIncompressibleContent() -> [UInt8] {
    let multiplier: UInt64 = 6_364_136_223_846_793_005
    var state: UInt64 = 1
    var bytes: [UInt8] = []
    while bytes.count < fileSize {
      state = state &* multiplier &+ 1
      bytes.append(UInt8(state >> 56))
    }
    return bytes
  }
}
