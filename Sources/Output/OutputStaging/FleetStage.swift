public import Artifacts
internal import Encodings
internal import Host

/// A staging directory beside `out/FLEET`, which replaces that directory in one step when it is committed.
///
/// A stage exists while a closure works on it, under the fleet's lock. A failure before `commit` exchanges the two names
/// leaves the previous output whole, and a failure after that leaves the new one. The directory that is no longer in use
/// is removed at the end or, if the process was killed, by the next run.
public struct FleetStage: ~Copyable {
  /// Writes into the stage. Any number of threads may use it at once.
  public let writer: StageWriter

  private static let temporarySuffix: String = "-files"

  private let outputDirectory: HostFolder
  private let fleet: String
  private let stageName: String

  /// The path of `out/FLEET`.
  private var fleetPath: String { outputDirectory.path + "/" + fleet }

  /// Locks the fleet, removes the stages that killed runs left behind, and calls `body` with an empty stage.
  ///
  /// - Parameters:
  ///   - fleet: The fleet's name.
  ///   - path: The output directory of all fleets, which is created if necessary.
  ///   - sources: Supplies the bytes of the artifacts.
  ///   - lockTimeout: How many seconds to wait for another run to end.
  ///   - body: Writes into the stage and commits it. Without a commit, the stage is discarded.
  public nonisolated(nonsending) static func withStage<Value>(
    forFleet fleet: String, in path: String, sources: ArtifactSources, lockTimeout: Int = 10,
    _ body: nonisolated(nonsending) (borrowing FleetStage) async throws(StagingError) -> Value
  ) async throws(StagingError) -> Value {
    try checkForForeignFiles(in: path + "/" + fleet)
    let outputDirectory = try StagingError.host { () throws(HostError) in
      try HostFile.makeDirectories(path, mode: 0o755)
      return try HostFolder(path)
    }
    let lockName = ".\(fleet).lock"
    let makeLockError = { (refusal: HostLock.Refusal) -> StagingError in
      switch refusal {
      case .busy(let process): .busy(folder: path + "/" + fleet, process: process)
      case .host(let error): .host(error)
      }
    }
    return try await HostLock.hold(
      lockName, in: outputDirectory, seconds: lockTimeout, refused: makeLockError
    ) {
      () async throws(StagingError) in
      defer { try? outputDirectory.remove(lockName) }
      let stageName = try StagingError.host { () throws(HostError) in
        try removeAbandonedStages(ofFleet: fleet, in: outputDirectory)
        return stagePrefix(forFleet: fleet) + Hexadecimal.text(try HostRandom.bytes(6))
      }
      // The next run removes whatever cannot be removed now.
      defer {
        try? outputDirectory.removeTree(stageName)
        try? outputDirectory.removeTree(stageName + temporarySuffix)
      }
      return try await body(FleetStage(named: stageName, forFleet: fleet, in: path, sources: sources))
    }
  }

  /// Creates the staging directory, and throws if its file system could not exchange it with the previous output.
  private init(
    named name: String, forFleet fleet: String, in path: String, sources: ArtifactSources
  ) throws(StagingError) {
    let outputDirectory = try StagingError.host { () throws(HostError) in try HostFolder(path) }
    let previous = try Self.openPreviousOutput(ofFleet: fleet, in: outputDirectory)
    do throws(HostError) {
      let stage = try outputDirectory.make(name, mode: 0o755)
      if previous != nil, try !stage.canExchange() {
        throw HostError(operation: "exchange", path: path, errno: 95)
      }
      // ext4 looks for a free inode by walking past those freed in the last minutes, all of them in the
      // block group of the parent: after a large tree was removed, 41,000 files took 15 s instead of 2.
      stage.spreadFolders()
      writer = try StageWriter(stage: stage, former: previous, sources: sources)
    } catch {
      throw error.isUnsupported ? .cannotExchange(folder: path) : .host(error)
    }
    self.outputDirectory = outputDirectory
    self.fleet = fleet
    self.stageName = name
  }

  /// Returns the names at the top of the previous output in byte order, or an empty list before the first build.
  public func listPreviousEntries() throws(StagingError) -> [String] {
    guard let previous = writer.former else { return [] }
    return try StagingError.host { () throws(HostError) in try previous.folder.list() }
      .map(\.name).filter { $0 != IgnoreFile.name }
  }

  /// Returns the content of a file in the previous output, or `nil` if it has no such file.
  public func readPreviousFile(at path: String) throws(StagingError) -> [UInt8]? {
    guard let previous = writer.former else { return nil }
    do throws(HostError) {
      return try previous.folder.openBelow(path).readAll(limit: 16 << 20)
    } catch {
      if error.isAbsence { return nil }
      throw .host(error)
    }
  }

  /// Carries a file or directory of the previous output over to the new one unchanged, and returns whether it exists.
  public func keepPreviousEntry(at path: ArtifactPath) throws(StagingError) -> Bool {
    let components = path.description.split(separator: "/").map(String.init)
    return try writer.keep(components[...])
  }

  /// Writes a file to which artifacts can be hard links, and returns its path. It is removed with the stage.
  public func writeTemporaryFile(_ bytes: [UInt8], named name: String) throws(StagingError) -> String {
    let directory = outputDirectory.path + "/" + stageName + Self.temporarySuffix
    try StagingError.host { () throws(HostError) in
      try HostFile.makeDirectories(directory, mode: 0o700)
      try HostFolder(directory).put(name, bytes, mode: 0o644)
    }
    return directory + "/" + name
  }

  /// Writes the fleet's `SHA256SUMS`, which tells the next build which files outside the nodes' directories it may replace.
  ///
  /// - Parameters:
  ///   - files: The files that this build wrote for the fleet.
  ///   - keptPaths: The paths that it carried over, which keep their previous checksums.
  public func writeChecksums(of files: [StagedFile], keptPaths: [ArtifactPath]) throws(StagingError) {
    var digests = try writer.formerSums(below: keptPaths.map(\.description), of: fleetPath)
    for file in files {
      if case .file(_, let digest) = file.content { digests[file.path.description] = digest }
    }
    try writer.writeSums(digests)
  }

  /// Flushes the stage to disk and makes it `out/FLEET` in one step. If nothing differs, the previous output stays.
  public func commit() throws(StagingError) {
    guard try writer.hasChanges() else { return }
    try writer.linkKeptPaths()
    try StagingError.host { () throws(HostError) in
      try OutputPrivacy(ofFleet: fleet, in: outputDirectory.path).hideFromGit(writer.stage.path)
    }
    do throws(HostError) { try writer.stage.syncFileSystem() } catch { throw .host(error) }
    // Check again, because someone may have added files while the build ran.
    try Self.checkForForeignFiles(in: fleetPath)
    let previous = try Self.openPreviousOutput(ofFleet: fleet, in: outputDirectory)
    if let previous {
      let foreignWork = try StagingError.host { () throws(HostError) in
        try OwnWork.objection(toReplacingResults: previous.folder.path, by: writer.stage.path)
      }
      if let foreignWork { throw .foreign(foreignWork) }
    }
    do throws(HostError) {
      if previous != nil {
        try outputDirectory.exchange(stageName, with: fleet)
      } else {
        try IgnoreFile.add([fleet], in: outputDirectory.path)
        try outputDirectory.renameNew(stageName, to: fleet)
      }
      try outputDirectory.sync()
    } catch {
      throw error.isUnsupported ? .cannotExchange(folder: outputDirectory.path) : .host(error)
    }
  }

  /// Returns the start of the name of each of the fleet's staging directories.
  private static func stagePrefix(forFleet fleet: String) -> String { ".\(fleet).stage-" }

  /// Throws if `path` is a directory with files that no build wrote, which a commit would destroy.
  private static func checkForForeignFiles(in path: String) throws(StagingError) {
    let foreignWork = try StagingError.host { () throws(HostError) -> ForeignWork? in
      guard try HostFile.status(path)?.kind == .directory else { return nil }
      return try OwnWork.objection(toReplacingResults: path)
    }
    if let foreignWork { throw .foreign(foreignWork) }
  }

  /// Opens `out/FLEET`, or returns `nil` if it does not exist. Throws if it is not a directory.
  private static func openPreviousOutput(
    ofFleet fleet: String, in outputDirectory: borrowing HostFolder
  ) throws(StagingError) -> FormerFolder? {
    let status = try StagingError.host { () throws(HostError) in try outputDirectory.status(fleet) }
    guard let status else { return nil }
    guard status.kind == .directory else { throw .notAFolder(outputDirectory.path + "/" + fleet) }
    return try StagingError.host { () throws(HostError) in FormerFolder(try outputDirectory.open(fleet)) }
  }

  /// Removes the stages that killed runs left behind. The caller holds the lock, so none of them is in use.
  private static func removeAbandonedStages(
    ofFleet fleet: String, in outputDirectory: borrowing HostFolder
  ) throws(HostError) {
    let prefix = stagePrefix(forFleet: fleet)
    for entry in try outputDirectory.list() where entry.name.hasPrefix(prefix) {
      try outputDirectory.removeTree(entry.name)
    }
  }
}
