public import FleetModel
public import Host
internal import NodeConnections

/// A summary of whether a node is reachable and healthy.
public enum NodeCondition: Hashable, Sendable {
  /// The node runs a release, and its health checks pass.
  case ready
  case broken(units: [String])
  case withoutRelease
  /// The node's host key is not pinned.
  case unpinned
  /// `imagegen remove` has taken it out of its clusters.
  case removed
  case unknown(reason: String)

  /// Whether it runs a release as a member of its clusters.
  public var isServing: Bool { if case .broken = self { true } else { self == .ready } }
  /// Whether the node accepted a login and reported its state.
  public var isKnown: Bool { if case .unknown = self { false } else { self != .unpinned } }

  /// The reason why the node is not ready, as a phrase that follows its name, or `nil` if it is ready.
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

  /// Queries these nodes concurrently, and returns the condition of each.
  ///
  /// - Parameter buildDirectory: The fleet's build output, `out/FLEET`.
  public static func query(
    _ profiles: [Node], buildDirectory: String, knownHosts: String
  ) async throws(HostError) -> [Name: NodeCondition] {
    let nodes = profiles.map { FleetNode($0, buildDirectory: buildDirectory) }
    let snapshot = try await FleetSnapshot(querying: nodes, knownHosts: knownHosts)
    return snapshot.answers.mapValues(NodeCondition.init)
  }

  /// Derives the condition from a node's answer or connection failure.
  private init(_ answer: FleetSnapshot.Answer) {
    switch answer {
    case .failure(.noHostKey): self = .unpinned
    case .failure(let failure): self = .unknown(reason: failure.message)
    case .success(let answer) where answer.isRemoved: self = .removed
    case .success(let answer) where answer.status?.release == nil: self = .withoutRelease
    case .success(let answer):
      let brokenUnits = answer.status?.broken ?? []
      self = brokenUnits.isEmpty ? .ready : .broken(units: brokenUnits)
    }
  }
}
