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
      let program = HostProgram.find(words[0]) ?? HostProgram.find("/sbin/" + words[0]) ?? words[0]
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
