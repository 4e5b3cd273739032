public import Host

/// Host keys that are not pinned yet. ssh itself asks for them, so that jump hosts and ports apply; it does not log in.
extension NodeShell {
  /// The first key that a node has of these kinds.
  public func hostKey(of host: RemoteHost, kinds: [HostKey.Kind] = HostKey.Kind.allCases)
    async throws(ConnectionFailure) -> HostKey
  {
    let file = "\(dialler.files.directory)/key-\(host.node)"
    defer { try? HostFile.removeTree(file) }
    let shown: @Sendable () -> HostKey? = {
      (try? HostFile.read(file, limit: 1 << 16))?.textLines.first.flatMap(HostKey.init)
    }
    let options = [
      "-oUserKnownHostsFile=\(file)", "-oStrictHostKeyChecking=accept-new", "-oPreferredAuthentications=none",
      "-oHostKeyAlgorithms=" + kinds.flatMap(\.algorithms).joined(separator: ","),
    ]
    _ = try await dialler.dial(host, options) { shown() != nil }.get()
    guard let key = shown() else { throw .noHostKey }
    return key
  }

  /// The node's key with this fingerprint, or else its first one.
  public func hostKey(of host: RemoteHost, preferring fingerprint: String?) async throws(ConnectionFailure)
    -> HostKey
  {
    let first = try await hostKey(of: host)
    var key = first
    while let fingerprint, key.fingerprint != fingerprint {
      let rest = Array(HostKey.Kind.allCases.drop { $0 != key.kind }.dropFirst())
      guard !rest.isEmpty else { return first }
      do throws(ConnectionFailure) { key = try await hostKey(of: host, kinds: rest) } catch {
        if error.isSilence { throw error }
        return first
      }
    }
    return key
  }

  /// A node's key; of a kind that the operator's own known_hosts files have for it, if there is one.
  public func offeredKey(of host: RemoteHost) async throws(ConnectionFailure) -> OfferedKey {
    let familiar = await familiarKeys(of: host)
    let (all, known) = (HostKey.Kind.allCases, Set(familiar.map(\.kind)))
    let kinds = all.filter { known.contains($0) } + all.filter { !known.contains($0) }
    return OfferedKey(shown: try await hostKey(of: host, kinds: kinds), familiar: familiar)
  }

  /// The keys that the operator's own known_hosts files have for a node.
  private func familiarKeys(of host: RemoteHost) async -> [HostKey] {
    await (try? Endpoint(host, dialler.files))?.familiarKeys() ?? []
  }

  /// The keys that are pinned for a node.
  public func pinnedKeys(of host: RemoteHost) async -> [HostKey] {
    await (try? Endpoint(host, dialler.files))?.pins ?? []
  }

  /// Gives sshd a private Ed25519 key, and new keys of its other types.
  public func replaceHostKey(with key: [UInt8], on host: RemoteHost) async throws(ConnectionFailure)
    -> Outcome
  {
    try await command(Resource.replaceHostKey, input: key, on: host, seconds: 300)
  }

  /// Takes up pins that were written since this shell was made.
  public func readPins() throws(HostError) { try dialler.files.readPins() }
}

/// The key that a node shows, beside those that the operator's own ssh trusts for it.
public struct OfferedKey: Sendable {
  public let shown: HostKey
  let familiar: [HostKey]

  public var isTrusted: Bool { familiar.contains(shown) }
  public var isContradicted: Bool { !familiar.isEmpty && !isTrusted }
}
