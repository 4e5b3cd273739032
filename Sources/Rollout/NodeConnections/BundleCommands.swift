internal import Host

/// The steps of a rollout on a node that is updated with bundles.
extension NodeShell {
  /// In the account's own directory: sftp has no more rights than the account.
  private static func cached(_ digest: String) -> String { ".cache/imagegen/\(digest).tar" }

  /// Copies a bundle to the node, and continues a copy that was cut off.
  public func bring(_ bundle: String, size: Int, digest: String, to host: RemoteHost)
    async throws(ConnectionFailure) -> Outcome
  {
    let result = try await run(
      Resource.prepareCopy, [Self.cached(digest), "\(size)"], on: host, asRoot: false)
    let have =
      String(decoding: result.output, as: UTF8.self).split(separator: "\n").last.flatMap { Int($0) } ?? 0
    if result.status == 0, have < size {
      try await upload(bundle, to: Self.cached(digest), resumes: have > 0, on: host)
    }
    return Outcome(result)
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
