public import Artifacts
internal import Encodings
internal import Host

/// A fleet's results on their way: a folder beside `out/FLEET` that takes its place in one step.
///
/// It exists while a closure works on it, under the fleet's lock. Whatever happens before `commit` has exchanged the names
/// leaves the former results whole; whatever happens after leaves the new ones. The folder that is not in use any more is
/// removed at the end, or, when the process was killed, by the next run.
public struct FleetStage: ~Copyable {
  /// Writes into the stage; may be handed to any number of threads.
  public let writer: StageWriter

  private static let temporarySuffix: String = "-files"

  private let out: HostFolder
  private let fleet: String
  private let stageName: String

  /// Locks the fleet, removes what killed runs left behind, and lends an empty stage.
  ///
  /// - Parameters:
  ///   - out: The folder of all results; made when it is not there.
  ///   - fleet: The fleet's name.
  ///   - sources: Where bytes of artifacts come from.
  ///   - patience: How long to wait for another run to end, in seconds.
  ///   - work: Writes into the stage, and commits it.
  public nonisolated(nonsending) static func with<Value>(
    out path: String, fleet: String, sources: ArtifactSources, patience: Int = 10,
    _ work: nonisolated(nonsending) (borrowing FleetStage) async throws(StagingError) -> Value
  ) async throws(StagingError) -> Value {
    try checkFormer(path + "/" + fleet)
    let out = try StagingError.host { () throws(HostError) in
      try HostFile.makeDirectories(path, mode: 0o755)
      return try HostFolder(path)
    }
    let lock = ".\(fleet).lock"
    let refused = { (refusal: HostLock.Refusal) -> StagingError in
      switch refusal {
      case .busy(let process): .busy(folder: path + "/" + fleet, process: process)
      case .host(let error): .host(error)
      }
    }
    return try await HostLock.hold(lock, in: out, seconds: patience, refused: refused) {
      () async throws(StagingError) in
      defer { try? out.remove(lock) }
      let name = try StagingError.host { () throws(HostError) in
        try sweep(fleet, in: out)
        return stagePrefix(fleet) + Hexadecimal.text(try HostRandom.bytes(6))
      }
      // What cannot be removed now is swept by the next run.
      defer {
        try? out.removeTree(name)
        try? out.removeTree(name + temporarySuffix)
      }
      return try await work(FleetStage(name, of: fleet, in: path, sources: sources))
    }
  }

  private init(
    _ name: String, of fleet: String, in path: String, sources: ArtifactSources
  ) throws(StagingError) {
    let out = try StagingError.host { () throws(HostError) in try HostFolder(path) }
    let former = try Self.openFormer(fleet, in: out)
    do throws(HostError) {
      let stage = try out.make(name, mode: 0o755)
      if former != nil, try !stage.canExchange() {
        throw HostError(operation: "exchange", path: path, errno: 95)
      }
      // ext4 looks for a free inode by walking past those freed in the last minutes, all of them in the
      // block group of the parent: after a large tree was removed, 41,000 files took 15 s instead of 2.
      stage.spreadFolders()
      writer = try StageWriter(stage: stage, former: former, sources: sources)
    } catch {
      throw error.isUnsupported ? .cannotExchange(folder: path) : .host(error)
    }
    self.out = out
    self.fleet = fleet
    self.stageName = name
  }

  /// The folders and files of the former results, in order of their bytes.
  public func former() throws(StagingError) -> [String] {
    guard let former = writer.former else { return [] }
    return try StagingError.host { () throws(HostError) in try former.folder.list() }.map(\.name)
  }

  /// The bytes of a file of the former results; `nil` when there is none.
  public func former(_ path: String) throws(StagingError) -> [UInt8]? {
    guard let former = writer.former else { return nil }
    do throws(HostError) { return try former.folder.openBelow(path).readAll(limit: 16 << 20) } catch {
      if error.isAbsence { return nil }
      throw .host(error)
    }
  }

  /// Takes over a file or folder of the former results as it is, by links. Says whether there was one.
  public func keep(_ path: ArtifactPath) throws(StagingError) -> Bool {
    let parts = path.description.split(separator: "/").map(String.init)
    return try writer.keep(parts[...])
  }

  /// Writes a file to which artifacts can be hard links, and returns its path. It is removed with the stage.
  public func writeTemporaryFile(_ bytes: [UInt8], named name: String) throws(StagingError) -> String {
    let directory = out.path + "/" + stageName + Self.temporarySuffix
    try StagingError.host { () throws(HostError) in
      try HostFile.makeDirectories(directory, mode: 0o700)
      try HostFolder(directory).put(name, bytes, mode: 0o644)
    }
    return directory + "/" + name
  }

  /// Lists the fleet's own files with their digests: what the next build may replace of them.
  ///
  /// - Parameters:
  ///   - files: What was written for the fleet.
  ///   - kept: Folders of the fleet that were taken over.
  public func writeSums(of files: [StagedFile], kept: [ArtifactPath]) throws(StagingError) {
    var digests = try writer.formerSums(below: kept.map(\.description), of: out.path + "/" + fleet)
    for file in files {
      if case .file(_, let digest) = file.content { digests[file.path.description] = digest }
    }
    try writer.writeSums(digests)
  }

  /// Sends the stage to the disk and puts it in the place of the former results, in one step. If nothing differs, those
  /// stay in place.
  public func commit() throws(StagingError) {
    guard try writer.hasChanges() else { return }
    try writer.linkKeptPaths()
    do throws(HostError) { try writer.stage.syncFileSystem() } catch { throw .host(error) }
    // Looked at again: files may have come while the build was at work.
    try Self.checkFormer(out.path + "/" + fleet)
    let former = try Self.openFormer(fleet, in: out)
    if let former {
      let loss = try StagingError.host { () throws(HostError) in
        try OwnWork.objection(toReplacingResults: former.folder.path, by: writer.stage.path)
      }
      if let loss { throw .foreign(loss) }
    }
    do throws(HostError) {
      if former != nil {
        try out.exchange(stageName, with: fleet)
      } else {
        try IgnoreFile.add([fleet], in: out.path)
        try out.renameNew(stageName, to: fleet)
      }
      try out.sync()
    } catch {
      throw error.isUnsupported ? .cannotExchange(folder: out.path) : .host(error)
    }
  }

  private static func stagePrefix(_ fleet: String) -> String { ".\(fleet).stage-" }

  /// Refuses what has the name of the results and is not ours.
  private static func checkFormer(_ path: String) throws(StagingError) {
    let objection = try StagingError.host { () throws(HostError) -> ForeignWork? in
      guard try HostFile.status(path)?.kind == .directory else { return nil }
      return try OwnWork.objection(toReplacingResults: path)
    }
    if let objection { throw .foreign(objection) }
  }

  private static func openFormer(
    _ fleet: String, in out: borrowing HostFolder
  ) throws(StagingError) -> FormerFolder? {
    let status = try StagingError.host { () throws(HostError) in try out.status(fleet) }
    guard let status else { return nil }
    guard status.kind == .directory else { throw .notAFolder(out.path + "/" + fleet) }
    return try StagingError.host { () throws(HostError) in FormerFolder(try out.open(fleet)) }
  }

  /// Removes stages of runs that were killed: the lock is held, so nobody is at work in them.
  private static func sweep(_ fleet: String, in out: borrowing HostFolder) throws(HostError) {
    let prefix = stagePrefix(fleet)
    for entry in try out.list() where entry.name.hasPrefix(prefix) { try out.removeTree(entry.name) }
  }
}
