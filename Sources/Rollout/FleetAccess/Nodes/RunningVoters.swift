public import FleetModel
public import Host
internal import NodeConnections

/// Which voters a group can count on, by the measure of a rollout.
public struct RunningVoters: Sendable {
  /// Nodes that answer with their pinned host key.
  public let answering: Set<Name>
  /// By group: how many of them do its work, and are not about to change.
  public let ready: [Name: Int]
}

extension RunningVoters {
  /// Asks all of these nodes at the same time.
  ///
  /// - Parameter results: `out/FLEET`.
  public init(querying voters: [Node], buildDirectory results: String, knownHosts: String)
    async throws(HostError)
  {
    let nodes = voters.map { FleetNode($0, buildDirectory: results) }
    let snapshot = try await FleetSnapshot(querying: nodes, knownHosts: knownHosts)
    answering = Set(nodes.map(\.name).filter { snapshot[$0] != nil || snapshot.stateError(of: $0) != nil })
    ready = nodes.reduce(into: [:]) { ready, node in
      for group in node.groups where snapshot.countsTowardsQuorum(node, in: group) {
        ready[group.name.value, default: 0] += 1
      }
    }
  }
}
