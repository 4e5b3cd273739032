internal import Host

/// The steps of a rollout on a node that is updated with bundles.
extension NodeShell {
  /// Copies a bundle to the node, and continues a copy that was cut off.
  public func bring(_ copy: BundleCopy, to host: RemoteHost) async throws(ConnectionFailure) -> Outcome {
    let result = try await step(Resource.prepareCopy, [copy.cached, "\(copy.size)"], on: host, asRoot: false)
    let have =
      String(decoding: result.output, as: UTF8.self).split(separator: "\n").last.flatMap { Int($0) }.map {
        max(0, $0)
      } ?? 0
    guard result.status == 0, have < copy.size else { return Outcome(result) }
    // Not sftp, which may be turned off, and fails if the login shell prints anything. At an offset: an earlier copy may still
    // be writing.
    let script = "dd of=\(copy.cached) bs=64K seek=\(have) oflag=seek_bytes conv=notrunc status=none"
    let call = ScriptCall(
      script: script, seconds: 3600, asRoot: false, source: .file(copy.path, copy.ranges(after: have)))
    return Outcome(try await perform(call, on: host))
  }

  /// Has the node install the packages of the release that was brought, check it and write it; nothing that runs changes.
  ///
  /// - Parameter secrets: A tar archive with the secrets at their paths. It goes through standard input into memory.
  public func stage(_ copy: BundleCopy, secrets: [UInt8], options: [String], on host: RemoteHost)
    async throws(ConnectionFailure) -> Outcome
  {
    try await command(
      Resource.stageBundle, [copy.cached, copy.digest] + options, input: secrets, on: host, seconds: 4200)
  }

  /// Begins to install the release that was staged, as a unit of the node.
  public func begin(installing digest: String, options: [String], on host: RemoteHost)
    async throws(ConnectionFailure) -> Outcome
  {
    try await begin(
      Resource.installBundle, [host.user, "\(BundleCopy.directory)/\(digest)"] + options, secrets: [],
      on: host)
  }

  /// Begins another verb of the installer as a unit of the node.
  public func begin(installer words: [String], secrets: [UInt8] = [], on host: RemoteHost)
    async throws(ConnectionFailure) -> Outcome
  {
    try await begin("imagegen-install \"$@\"\n", words, secrets: secrets, on: host)
  }
}
