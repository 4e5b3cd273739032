public import FleetModel
public import Host
internal import NodeConnections

/// Whether a node serves.
public enum NodeCondition: Hashable, Sendable {
  /// It runs a release, and its health checks hold.
  case ready
  case broken(units: [String])
  case withoutRelease
  case unpinned
  /// `imagegen remove` has taken it out of its clusters.
  case removed
  case unknown(reason: String)

  /// Whether it runs a release as a member of its clusters.
  public var isServing: Bool { if case .broken = self { true } else { self == .ready } }
  /// Whether it has taken a login.
  public var isKnown: Bool { if case .unknown = self { false } else { self != .unpinned } }

  /// Why it is not ready, as the end of a sentence that begins with its name.
  public var problem: String? {
    switch self {
    case .ready: nil
    case .broken(let units): "has units that are not ready: " + units.joined(separator: ", ")
    case .withoutRelease: "has no release"
    case .unpinned: ConnectionFailure.noHostKey.message
    case .removed: "was removed from its clusters"
    case .unknown(let reason): reason
    }
  }

  /// Asks all of these nodes at the same time.
  ///
  /// - Parameter results: `out/FLEET`.
  public static func query(_ profiles: [Node], buildDirectory results: String, knownHosts: String)
    async throws(HostError)
    -> [Name: NodeCondition]
  {
    let nodes: [FleetNode] = profiles.map { FleetNode($0, buildDirectory: results) }
    return try await FleetSnapshot(querying: nodes, knownHosts: knownHosts).answers.mapValues(
      NodeCondition.init)
  }

  private init(_ answer: FleetSnapshot.Answer) {
    switch answer {
    case .failure(.noHostKey): self = .unpinned
    case .failure(let failure): self = .unknown(reason: failure.message)
    case .success(let answer):
      let units: [String] = answer.status?.broken ?? []
      self =
        answer.isRemoved
        ? .removed
        : answer.status?.release == nil ? .withoutRelease : units.isEmpty ? .ready : .broken(units: units)
    }
  }
}

extension FleetSnapshot {
  /// Asks over connections of its own.
  init(querying nodes: [FleetNode], knownHosts: String) async throws(HostError) {
    let shell: NodeShell = try NodeShell(hosts: nodes.map(\.host), knownHosts: knownHosts)
    await self.init(querying: nodes, shell: shell)
    await shell.close()
  }
}
