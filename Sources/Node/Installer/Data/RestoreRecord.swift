internal import Bundles
internal import InstallerCalls

/// The record of how far the restore of each directory and database has come on this node.
struct RestoreRecord {
  typealias RestorableData = BundleManifest.RestorableData

  enum State: String {
    /// A restore was ordered and has not succeeded. No service has used the files that are there.
    case restoring
    /// A restore has filled the directory, or has left it empty as it was in the backup.
    case restored
    /// The database was restored or has started. Nothing else on the node distinguishes it from a new one.
    case present
  }

  private let tree: NodeTree
  private var statesByName: [String: State] = [:]

  /// Loads the record, which is empty if the node has none.
  init(_ tree: NodeTree) throws(InstallerError) {
    self.tree = tree
    guard try tree.find(NodePaths.restores) != nil else { return }
    for (name, rawState) in try tree.readWordsByPath(in: NodePaths.restores) ?? [:] {
      guard let state = State(rawValue: rawState) else {
        throw InstallerError(failedTo: "understand", path: NodePaths.restores, errno: .notUnderstood)
      }
      statesByName[name] = state
    }
  }

  /// Returns whether a directory or database is recorded as being restored, restored, or present on the node.
  func contains(_ data: RestorableData) -> Bool { statesByName[data.name] != nil }

  /// Returns the data that a release uses and whose restore has not finished, even if the release has no task to restore it.
  ///
  /// `readFile` returns the content of the release's file at a path.
  func unfinishedRestores(for manifest: BundleManifest, readFile: (String) -> [UInt8]?) -> [RestorableData] {
    guard statesByName.values.contains(.restoring) else { return [] }
    let directories = DataDirectory.paths(of: manifest, text: readFile).map { RestorableData(directory: $0) }
    let units = manifest.units.flatMap { $0.startedNames }
    let databases = units.map { RestorableData(database: $0, directories: []) }
    var seenNames: Set<String> = []
    return (manifest.host.restorable + directories + databases).filter { data in
      statesByName[data.name] == .restoring && seenNames.insert(data.name).inserted
    }
  }

  /// Returns the data that an installed release uses and whose restore has not finished.
  func unfinishedRestores(for release: InstalledRelease) -> [RestorableData] {
    unfinishedRestores(for: release.manifest) { release.readFileIfPossible(at: $0, in: tree) }
  }

  /// Returns the data of a release that is absent from the node or only partly restored.
  ///
  /// The directories and units in `namesInUse` have been in use on the node, so they do not count as absent.
  func findMissingData(
    for manifest: BundleManifest, namesInUse: [String], readFile: (String) -> [UInt8]?
  ) throws(InstallerError) -> [RestorableData] {
    var missing = unfinishedRestores(for: manifest, readFile: readFile)
    for data in manifest.host.restorable
    where statesByName[data.name] != .restoring && !namesInUse.contains(data.name) {
      if try !isOnNode(data) { missing.append(data) }
    }
    return missing
  }

  /// Sets the restore progress of each directory or database, where `nil` deletes its entry, and saves any change.
  mutating func setState(
    of data: [RestorableData], to newState: (RestorableData) -> State?
  ) throws(InstallerError) {
    guard data.contains(where: { statesByName[$0.name] != newState($0) }) else { return }
    for item in data { statesByName[item.name] = newState(item) }
    try save()
  }

  /// Records that a release's databases need no restore, unless they have an entry. Call this before they can serve.
  mutating func markDatabasesPresent(of manifest: BundleManifest) throws(InstallerError) {
    let databases = manifest.host.restorable.filter { $0.unit != nil && !contains($0) }
    try setState(of: databases) { _ in .present }
  }

  /// Drops the restored directories from the record when imagegen leaves the host.
  ///
  /// The entries for databases and unfinished restores stay, because the files alone do not reveal them.
  mutating func forgetRestoredDirectories() throws(InstallerError) {
    guard !statesByName.isEmpty else { return }
    statesByName = statesByName.filter { $0.value != .restored }
    try save()
  }

  /// Returns whether data is recorded as present, or has an existing directory that was restored or contains a file.
  private func isOnNode(_ data: RestorableData) throws(InstallerError) -> Bool {
    let state = statesByName[data.name]
    if state == .present { return true }
    for path in data.directories {
      guard let directory = try tree.resolveDataDirectory(path) else { continue }
      if state == .restored { return true }
      if try tree.hasFile(at: directory) { return true }
    }
    return false
  }

  /// Writes the record to the disk, or deletes its file if it is empty.
  private func save() throws(InstallerError) {
    guard !statesByName.isEmpty else { return try tree.remove(NodePaths.restores) }
    try tree.writeRecord(statesByName.mapValues { $0.rawValue }, in: NodePaths.restores)
  }
}
