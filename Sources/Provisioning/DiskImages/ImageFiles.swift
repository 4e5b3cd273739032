public import Diagnostics
internal import Digests
internal import Host

/// Files of one directory that get new images: whole or not at all, and only in place of images that are as imagegen
/// left them. One that a machine has run on holds that machine's data.
public struct ImageFiles: Sendable {
  /// Absolute; the one that boots first.
  public let paths: [String]
  private let directory: String
  private let names: [String]

  /// Refuses at once what `write` would refuse after minutes.
  init(_ names: [String], in directory: String) throws(CommandFailure) {
    (self.names, self.directory) = (names, directory)
    paths = names.map { (directory == "/" ? "" : directory) + "/" + $0 }
    try check()
  }

  /// - Parameter fill: Writes a file to each of these paths, which are in the order of `paths`.
  public func write(_ fill: ([String]) throws(CommandFailure) -> Void) throws(CommandFailure) {
    let folder: HostFolder = try open()
    let lock: String = ".\(names[0]).lock"
    try HostLock.hold(lock, in: folder, refused: failure) { () throws(CommandFailure) in
      defer { try? HostFile.removeTree("\(directory)/\(lock)") }
      let stage: String = try makeStage()
      defer { try? HostFile.removeTree(stage) }
      let staged: [String] = names.map { "\(stage)/\($0)" }
      do throws(CommandFailure) {
        try fill(staged)
        for path in staged { try Self.seal(path) }
      } catch {
        if !HostInterruption.isWanted { throw error }
      }
      guard !HostInterruption.isWanted else {
        throw CommandFailure(
          status: .environment, message: "interrupted; \(paths[0]) was not written", help: nil)
      }
      try check()
      do throws(HostError) {
        // The disk that boots comes last.
        for (new, path) in zip(staged, paths).reversed() { try HostFile.rename(new, to: path) }
        try HostFolder(directory).sync()
      } catch {
        throw .environment(error)
      }
    }
  }

  /// From here on, a signal lets this program tidy up.
  private func open() throws(CommandFailure) -> HostFolder {
    do throws(HostError) {
      try HostInterruption.hold()
      return try HostFolder(directory)
    } catch {
      throw .environment(error)
    }
  }

  /// Also removes what a killed run has left. The new name is another one, as that run's programs may still write.
  private func makeStage() throws(CommandFailure) -> String {
    let prefix: String = ".\(names[0]).imagegen"
    do throws(HostError) {
      for entry in try HostFile.list(directory) where entry.name.dropLast(6) == prefix + "-" {
        try? HostFile.removeTree("\(directory)/\(entry.name)")
      }
      return try HostFile.makeTemporaryDirectory(prefix: prefix, in: directory)
    } catch {
      throw .environment(error)
    }
  }

  private func failure(of refusal: HostLock.Refusal) -> CommandFailure {
    switch refusal {
    case .host(let error): .environment(error)
    case .busy(let process):
      CommandFailure(
        status: .environment,
        message: "another command\(process.map { " (process \($0))" } ?? "") is writing \(paths[0])",
        help: "wait for it, or end it")
    }
  }

  // MARK: Whose a file is

  private func check() throws(CommandFailure) {
    for path in paths {
      guard let status = try Self.status(path) else { continue }
      guard status.kind == .file else {
        throw CommandFailure(
          status: .findings, message: "\(path) is not a regular file, so it is not replaced",
          help: "use --to with a new file")
      }
      let time = try Self.run(["stat", "--format=%.9Y", "--", path], on: path).dropLast()
      let seconds: Int = Int(time.prefix { $0 != "." && $0 != "," }) ?? 0
      guard !time.hasSuffix(Self.fraction(size: status.size, seconds: seconds) + "00") else { continue }
      throw CommandFailure(
        status: .findings,
        message: "\(path) is not replaced: imagegen did not write it, or a machine has used it since",
        help: "use --to with a new file, or remove this one if its data is not needed")
    }
  }

  /// Makes the fraction of the modification time a checksum. Any write undoes that, and unlike a record beside the file,
  /// it takes its place with the same rename. Seven digits, as NTFS and SMB keep no more.
  private static func seal(_ path: String) throws(CommandFailure) {
    let seconds: Int = HostClock.secondsSince1970
    let time: String = "@\(seconds).\(fraction(size: try status(path)?.size ?? 0, seconds: seconds))"
    _ = try run(["touch", "--no-create", "-m", "--date=" + time, "--", path], on: path)
    _ = try run(["sync", "--", path], on: path)
  }

  private static func fraction(size: Int, seconds: Int) -> String {
    let digest: String = SHA256.digest(of: Array("imagegen \(size) \(seconds)".utf8)).description
    return String(1_000_000 + (Int(digest.prefix(12), radix: 16) ?? 0) % 9_000_000)
  }

  private static func status(_ path: String) throws(CommandFailure) -> FileStatus? {
    do throws(HostError) { return try HostFile.status(path) } catch { throw .environment(error) }
  }

  private static func run(_ words: [String], on path: String) throws(CommandFailure) -> String {
    try DownloadCache.run(
      words, failure: "cannot write \(path)", help: "free some space there, or use --to with another file")
  }
}
