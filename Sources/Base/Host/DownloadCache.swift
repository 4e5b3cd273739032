package import Diagnostics

/// `$XDG_CACHE_HOME/imagegen`: what takes a download to make. Deleting it loses nothing but time.
package enum DownloadCache {
  /// Seconds.
  private static let timeLimit: Int = 7200

  private static var directory: String {
    let own = HostEnvironment.value("XDG_CACHE_HOME").flatMap { $0.hasPrefix("/") ? $0 : nil }
    // A system service has no HOME.
    return (own ?? HostEnvironment.value("HOME").map { $0 + "/.cache" } ?? "/var/cache") + "/imagegen"
  }

  /// The directory of an entry. One that is missing is filled under another name, so a killed run leaves no half of it.
  package static func entry(_ name: String, fill: (String) throws(CommandFailure) -> Void)
    throws(CommandFailure) -> String
  {
    let path = "\(directory)/\(name)"
    let folder: HostFolder
    do throws(HostError) {
      if try HostFile.status(path) != nil { return path }
      try HostFile.makeDirectories(directory, mode: 0o755)
      folder = try HostFolder(directory)
    } catch {
      throw failure(of: .host(error))
    }
    // Runs that need the same entry make it once.
    let lock: String = ".\(name).lock"
    try HostLock.hold(lock, in: folder, seconds: timeLimit, refused: failure) { () throws(CommandFailure) in
      defer { try? HostFile.removeTree("\(directory)/\(lock)") }
      if (try? HostFile.status(path)) == nil { try make(path, fill) }
    }
    return path
  }

  /// Records that an entry was used, and removes the entries with the same file that were used longest ago, until those
  /// files fit the limit. What was used in the last hour stays, as another command may still read it.
  package static func trim(entriesWith file: String, to limit: Int, afterUsing entry: String) {
    let now: Int = HostClock.secondsSince1970
    // A cache that cannot be written is still good to read.
    try? HostFile.write(Array("\(now)\n".utf8), to: entry + "/used", mode: 0o644)
    var entries: [(path: String, size: Int, used: Int)] = []
    for found in (try? HostFile.list(directory)) ?? []
    where found.kind == .directory && !found.name.hasPrefix(".") {
      let path: String = "\(directory)/\(found.name)"
      guard let size = (try? HostFile.status("\(path)/\(file)"))?.size else { continue }
      let stamp: [UInt8] = (try? HostFile.read(path + "/used", limit: 64)) ?? []
      entries.append((path, size, Int(String(decoding: stamp.dropLast(), as: UTF8.self)) ?? 0))
    }
    var total: Int = entries.reduce(0) { $0 + $1.size }
    for old in entries.sorted(by: { ($0.used, $0.path) < ($1.used, $1.path) })
    where total > limit && old.path != entry && now - old.used > 3600 {
      // Under another name first, so that a killed run leaves no half of an entry.
      let gone: String = directory + "/.old"
      try? HostFile.removeTree(gone)
      guard (try? HostFile.rename(old.path, to: gone)) != nil else { continue }
      try? HostFile.removeTree(gone)
      total -= old.size
    }
  }

  private static func failure(of refusal: HostLock.Refusal) -> CommandFailure {
    switch refusal {
    case .host(let error):
      CommandFailure(
        status: .environment, message: error.message, help: "set XDG_CACHE_HOME to a writable directory")
    case .busy(let process):
      CommandFailure(
        status: .environment,
        message: "another command\(process.map { " (process \($0))" } ?? "") still fills \(directory)",
        help: "wait for it, or end it")
    }
  }

  private static func make(_ path: String, _ fill: (String) throws(CommandFailure) -> Void)
    throws(CommandFailure)
  {
    let stage: String
    do throws(HostError) { stage = try HostFile.makeTemporaryDirectory(prefix: ".new", in: directory) } catch
    {
      throw failure(of: .host(error))
    }
    defer { try? HostFile.removeTree(stage) }
    try fill(stage)
    do throws(HostError) {
      try HostFolder(stage).syncFileSystem()
      try HostFile.rename(stage, to: path)
    } catch {
      throw .environment(error)
    }
  }

  /// The output of a program; its errors are the failure's message.
  @discardableResult
  package static func run(
    _ words: [String], in directory: String? = nil, failure: String, help: String
  ) throws(CommandFailure) -> String {
    let reason: String
    do throws(HostError) {
      let program = HostProgram.findSystemProgram(named: words[0]) ?? words[0]
      let result = try HostProgram.run(
        [program] + words.dropFirst(), directory: directory, seconds: timeLimit)
      if result.status == 0 { return String(decoding: result.output, as: UTF8.self) }
      let lines = String(decoding: result.errors, as: UTF8.self).split(separator: "\n")
      reason = String(lines.first { $0.hasPrefix("E: ") }?.dropFirst(3) ?? lines.last ?? "\(words[0]) failed")
    } catch {
      reason = error.message
    }
    throw CommandFailure(status: .environment, message: "\(failure): \(reason)", help: help)
  }

  /// The directory into which apt's current version of a package is unpacked; installs nothing.
  package static func unpacked(
    _ package: String, failure: String, help: String,
    finish: (String) throws(CommandFailure) -> Void = { _ in }
  ) throws(CommandFailure) -> String {
    // 'URI' FILE SIZE DIGEST
    let listed = try run(
      ["apt-get", "download", "--print-uris", "--", package], in: "/proc", failure: failure, help: help)
    let file = String(listed.split(separator: " ").dropFirst().first ?? "\(package).deb")
    return try entry(String(file.dropLast(".deb".count))) { stage throws(CommandFailure) in
      for words in [["apt-get", "-qq", "download", "--", package], ["dpkg-deb", "-x", file, "."]] {
        try run(words, in: stage, failure: failure, help: help)
      }
      try? HostFile.removeTree("\(stage)/\(file)")
      // Since Debian 13 everything is below /usr.
      if (try? HostFile.status(stage + "/lib")) == nil {
        try? HostFolder(stage).symlink("lib", to: "usr/lib")
      }
      try finish(stage)
    }
  }
}
