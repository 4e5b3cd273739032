public import FleetModel
public import Host
internal import NodeConnections

/// The voters that quorum groups can count on, by the same criteria as in a rollout.
public struct RunningVoters: Sendable {
  /// The nodes that answer with their pinned host key.
  public let answering: Set<Name>
  /// The number of voters in each group that are ready and not about to change.
  public let ready: [Name: Int]
}

extension RunningVoters {
  /// Queries these voters concurrently, and counts those that are ready.
  ///
  /// - Parameter buildDirectory: The fleet's build output, `out/FLEET`.
  public init(querying voters: [Node], buildDirectory: String, knownHosts: String)
    async throws(HostError)
  {
    let nodes = voters.map { FleetNode($0, buildDirectory: buildDirectory) }
    let snapshot = try await FleetSnapshot(querying: nodes, knownHosts: knownHosts)
    answering = Set(nodes.map(\.name).filter { snapshot[$0] != nil || snapshot.stateError(of: $0) != nil })
    ready = nodes.reduce(into: [:]) { ready, node in
      for group in node.groups where snapshot.countsTowardsQuorum(node, in: group) {
        ready[group.name.value, default: 0] += 1
      }
    }
  }
}
