internal import Host

/// The steps of a rollout on a node that is updated with bundles.
extension NodeShell {
  /// In the account's own directory, so that sudo does not log the copy.
  private static func cached(_ digest: String) -> String { ".cache/imagegen/\(digest).tar" }

  /// Copies a bundle to the node, and continues a copy that was cut off.
  public func bring(_ bundle: String, size: Int, digest: String, to host: RemoteHost)
    async throws(ConnectionFailure) -> Outcome
  {
    let result = try await run(
      Resource.prepareCopy, [Self.cached(digest), "\(size)"], on: host, asRoot: false)
    let have =
      String(decoding: result.output, as: UTF8.self).split(separator: "\n").last.flatMap { Int($0) } ?? 0
    guard result.status == 0, have < size else { return Outcome(result) }
    // Not sftp, which may be turned off, and fails if the login shell prints anything. At an offset: an earlier copy may still
    // be writing.
    let script = "dd of=\(Self.cached(digest)) bs=64K seek=\(have) oflag=seek_bytes conv=notrunc status=none"
    let call = ScriptCall(script: script, seconds: 3600, asRoot: false, source: .file(bundle, skipping: have))
    return Outcome(try await perform(call, on: host))
  }

  /// Has the node check and write the release that was brought; nothing that runs changes.
  ///
  /// - Parameter secrets: A tar archive with the secrets at their paths. It goes through standard input into memory.
  public func stage(digest: String, secrets: [UInt8], options: [String], on host: RemoteHost)
    async throws(ConnectionFailure) -> Outcome
  {
    try await command(
      Resource.stageBundle, [Self.cached(digest), digest] + options, input: secrets, on: host, seconds: 600)
  }

  /// Begins to install the release that was staged, as a unit of the node.
  public func begin(installing digest: String, options: [String], on host: RemoteHost)
    async throws(ConnectionFailure) -> Outcome
  {
    try await begin(
      "cd \"$(getent passwd \"$1\" | cut -d : -f 6)\" && shift && imagegen-install install \"$@\"\n",
      [host.user, Self.cached(digest)] + options, secrets: [], on: host)
  }

  /// Begins another verb of the installer as a unit of the node.
  public func begin(installer words: [String], secrets: [UInt8] = [], on host: RemoteHost)
    async throws(ConnectionFailure) -> Outcome
  {
    try await begin("imagegen-install \"$@\"\n", words, secrets: secrets, on: host)
  }
}
