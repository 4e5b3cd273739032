internal import Bundles
public import Diagnostics
internal import FleetModel
internal import NodeConnections
internal import RolloutPlanning

/// Demands one leader of each service that has a check for it.
public struct LeaderCheck {
  /// What a node says of a service.
  enum Claim: Hashable {
    case leads, follows
    /// It was not asked, did not answer, or runs a release without the check.
    case unknown
  }

  public private(set) var report: Report = Report()

  public init(_ fleet: ConnectedFleet, snapshot: FleetSnapshot) {
    let services: [FleetNode.Service] = fleet.nodes.flatMap(\.services)
    for name in Set(services.filter { $0.profile.health.leader != nil }.map(\.name)).sorted() {
      let groups: [QuorumGroup] = fleet.groups.filter { $0.service.value == name }
      // Only a voter can lead, and each group has its own leader.
      let clusters: [[Name]] =
        groups.isEmpty
        ? [fleet.nodes.filter { $0.services.contains { $0.name == name } }.map(\.name)]
        : groups.map { $0.voters.map(\.value) }
      let units: Set<String> = Set(services.filter { $0.name == name }.flatMap(\.units))
      for nodes in clusters {
        let claims: [(Name, Claim)] = nodes.sorted().map { ($0, Self.claim(of: snapshot[$0], units)) }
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

  /// A node that cannot say may be the leader.
  static func problem(in claims: [(node: Name, claim: Claim)]) -> String? {
    let leaders: [Name] = claims.filter { $0.claim == .leads }.map(\.node)
    guard leaders.count < 2 else { return "\(leaders.count) leaders: \(leaders.abridged)" }
    guard !claims.isEmpty, claims.allSatisfy({ $0.claim == .follows }) else { return nil }
    return "no leader among \(claims.map(\.node).abridged)"
  }

  private static func claim(of answer: NodeAnswer?, _ units: Set<String>) -> Claim {
    let leads: [Bool] = (answer?.status?.services ?? []).filter { units.contains($0.unit) }.compactMap(
      \.leads)
    return leads.isEmpty ? .unknown : leads.contains(true) ? .leads : .follows
  }
}
