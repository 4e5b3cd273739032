internal import Bundles
internal import InstallerCalls

/// Knows how far a node is with the data that `restore` tasks keep.
struct RestoreRecord {
  typealias Data = BundleManifest.RestorableData

  enum State: String {
    /// A restore was ordered, and has not succeeded. Whatever is there has never been served.
    case restoring
    /// A directory that a restore has filled, or has left empty as it was in the backup.
    case restored
    /// A database that was restored or has started. Nothing else on the node tells that from a new one.
    case present
  }

  private let tree: NodeTree
  /// By `Data.name`.
  private var states: [String: State] = [:]

  init(_ tree: NodeTree) throws(InstallerError) {
    self.tree = tree
    guard try tree.find(NodePaths.restores) != nil else { return }
    for (name, word) in try tree.readWordsByPath(in: NodePaths.restores) ?? [:] {
      guard let state = State(rawValue: word) else {
        throw InstallerError(failedTo: "understand", path: NodePaths.restores, errno: .notUnderstood)
      }
      states[name] = state
    }
  }

  func contains(_ data: Data) -> Bool { states[data.name] != nil }

  /// What a release would use half restored, even if it no longer has the task.
  func unfinishedRestores(for manifest: BundleManifest, readFile text: (String) -> [UInt8]?) -> [Data] {
    guard states.values.contains(.restoring) else { return [] }
    let used: [Data] =
      manifest.host.restorable + DataDirectory.paths(of: manifest, text: text).map { Data(directory: $0) }
      + manifest.units.flatMap { $0.startedNames }.map { Data(database: $0, directories: []) }
    var seen: Set<String> = []
    return used.filter { states[$0.name] == .restoring && seen.insert($0.name).inserted }
  }

  func unfinishedRestores(for release: InstalledRelease) -> [Data] {
    unfinishedRestores(for: release.manifest) { release.readFile(at: $0, in: tree) }
  }

  /// The data of a release that the node does not have.
  ///
  /// - Parameter known: Names of the directories and units that have been in use on the node.
  func findMissingData(
    for manifest: BundleManifest, namesInUse known: [String], readFile text: (String) -> [UInt8]?
  ) throws(InstallerError) -> [Data] {
    var found: [Data] = unfinishedRestores(for: manifest, readFile: text)
    for data in manifest.host.restorable where states[data.name] != .restoring && !known.contains(data.name) {
      var isThere: Bool = states[data.name] == .present
      for path in data.directories where !isThere {
        guard let place = try tree.resolveDataDirectory(path) else { continue }
        isThere = states[data.name] == .restored ? true : try tree.hasFile(at: place)
      }
      if !isThere { found.append(data) }
    }
    return found
  }

  mutating func setState(of data: [Data], to state: (Data) -> State?) throws(InstallerError) {
    guard data.contains(where: { states[$0.name] != state($0) }) else { return }
    for one in data { states[one.name] = state(one) }
    try write()
  }

  /// Before a switch, after which they may serve.
  mutating func markDatabasesPresent(of manifest: BundleManifest) throws(InstallerError) {
    try setState(of: manifest.host.restorable.filter { $0.unit != nil && states[$0.name] == nil }) { _ in
      .present
    }
  }

  /// The data stays when imagegen leaves, and so does what its files cannot tell.
  mutating func forgetRestoredDirectories() throws(InstallerError) {
    guard !states.isEmpty else { return }
    states = states.filter { $0.value != .restored }
    try write()
  }

  private func write() throws(InstallerError) {
    guard !states.isEmpty else { return try tree.remove(NodePaths.restores) }
    try tree.writeRecord(states.mapValues { $0.rawValue }, in: NodePaths.restores)
  }
}

extension NodeTree {
  /// Where a data directory really is. That of a dynamic user may be there before its link is.
  func resolveDataDirectory(_ path: String) throws(InstallerError) -> String? {
    if let place = try resolved(path) { return place }
    guard let hidden = NodePaths.privateState(for: path) else { return nil }
    return try resolved(hidden)
  }

  /// Directories and links are no data: a release makes both by itself.
  func hasFile(at place: String) throws(InstallerError) -> Bool {
    guard let kind = try status(place)?.kind else { return false }
    guard kind == .directory else { return kind == .file }
    for name in try list(place) where try hasFile(at: place + "/" + name) { return true }
    return false
  }
}
