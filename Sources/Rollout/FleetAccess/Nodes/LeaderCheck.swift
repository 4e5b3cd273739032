internal import Bundles
public import Diagnostics
internal import FleetModel
internal import NodeConnections
internal import RolloutPlanning

/// Checks that each service with a `health.leader` probe has exactly one leader.
public struct LeaderCheck {
  /// The role that a node reports for itself in a service.
  enum Claim: Hashable {
    case leads, follows
    /// The node was not queried, did not answer, or runs a release without the probe.
    case unknown
  }

  public private(set) var report: Report = .init()

  /// Checks the nodes' answers, and records a finding for each cluster with no leader or with several.
  public init(_ fleet: ConnectedFleet, snapshot: FleetSnapshot) {
    let services = fleet.nodes.flatMap(\.services)
    for name in Set(services.filter { $0.profile.health.leader != nil }.map(\.name)).sorted() {
      let units = Set(services.filter { $0.name == name }.flatMap(\.units))
      for nodes in Self.clusters(of: name, in: fleet) {
        let claims = nodes.sorted().map { (node: $0, claim: Self.claim(in: snapshot[$0], forUnits: units)) }
        guard let problem = Self.problem(in: claims) else { continue }
        report.add(
          Diagnostic(
            HostRules.leaders, "service \(name) has \(problem)", at: nil,
            help:
              "ask the service itself who leads; repair it, or correct `health.leader`, which must hold on that node alone"
          ))
      }
    }
  }

  /// Returns the sets of nodes that each elect one leader: the voters of each of the service's quorum
  /// groups, or all nodes with the service if it has no group.
  private static func clusters(of service: Name, in fleet: ConnectedFleet) -> [[Name]] {
    let groups = fleet.groups.filter { $0.service.value == service }
    guard groups.isEmpty else { return groups.map { $0.voters.map(\.value) } }
    return [fleet.nodes.filter { node in node.services.contains { $0.name == service } }.map(\.name)]
  }

  /// Returns a message if several nodes lead or all follow, and otherwise `nil`. A node with an unknown
  /// role may be the leader.
  static func problem(in claims: [(node: Name, claim: Claim)]) -> String? {
    let leaders = claims.filter { $0.claim == .leads }.map(\.node)
    guard leaders.count < 2 else { return "\(leaders.count) leaders: \(leaders.abridged)" }
    guard !claims.isEmpty, claims.allSatisfy({ $0.claim == .follows }) else { return nil }
    return "no leader among \(claims.map(\.node).abridged)"
  }

  /// Returns whether a node reports itself as the leader or a follower of the service with these units.
  private static func claim(in answer: NodeAnswer?, forUnits units: Set<String>) -> Claim {
    let services = answer?.status?.services ?? []
    let probeResults = services.filter { units.contains($0.unit) }.compactMap(\.leads)
    guard !probeResults.isEmpty else { return .unknown }
    return probeResults.contains(true) ? .leads : .follows
  }
}
