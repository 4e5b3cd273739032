public import FleetModel
public import NodeConnections
internal import RolloutPlanning

/// What the nodes of a fleet answered, all asked at the same time. Asking changes nothing.
public struct FleetSurvey: Sendable {
  /// The answer of a node, or why there is none.
  public typealias Answer = Result<NodeAnswer, ConnectionFailure>

  /// By node.
  public internal(set) var answers: [Name: Answer] = [:]

  /// Knows nothing.
  public init() {}

  /// Asks the nodes.
  public init(_ nodes: [DeploymentNode], _ shell: NodeShell) async {
    answers = await Self.each(nodes) { node in
      do throws(ConnectionFailure) { return .success(try await shell.ask(node.host, node.question)) } catch {
        return .failure(error)
      }
    }
  }

  /// `nil` for a node that was not asked, or did not answer.
  subscript(node: Name) -> NodeAnswer? { try? answers[node]?.get() }

  /// Whether a service of a node does its work.
  func isReady(_ service: DeploymentNode.Service?, on node: DeploymentNode) -> Bool {
    guard let answer = self[node.name], !answer.isRemoved, let status = answer.status, status.release != nil
    else { return false }
    let units = service?.units ?? []
    // The running release may have another name for the unit.
    let isKnown = status.services.contains { units.contains($0.unit) }
    return !status.broken.contains { !isKnown || units.contains($0) }
  }

  /// Whether a voter counts towards a majority. One that is about to go back by itself does not.
  func counts(_ node: DeploymentNode, in group: QuorumGroup) -> Bool {
    guard let answer = self[node.name], answer.status?.unconfirmed == nil, !answer.isBusy else {
      return false
    }
    return isReady(node.service(of: group), on: node)
  }

  /// A node as the order of a rollout sees it. Each group asks its own service: a failed exporter does not make a voter
  /// free to restart.
  func state(of node: DeploymentNode, isStale: Bool = false, interrupted: Set<Name> = []) -> RolloutNode {
    guard let answer = self[node.name] else { return RolloutNode(node.name, .silent, isStale: isStale) }
    guard let status = answer.status, status.release != nil, !answer.isRemoved else {
      return RolloutNode(node.name, .bare, isStale: isStale, joins: node.joins)
    }
    let groups = Set(node.groups.map(\.name.value))
    let down = Set(node.groups.filter { !counts(node, in: $0) }.map(\.name.value))
    let isDown =
      groups.isEmpty
      ? !status.broken.isEmpty && !status.services.contains(where: \.isReady)
      : !down.isEmpty && groups.isSubset(of: down.union(interrupted))
    return RolloutNode(
      node.name, isDown ? .unready : .ready, isStale: isStale, joins: node.joins, downIn: down)
  }

  /// How many voters each running group has. Releases name a new voter before it has joined, so the oldest one counts.
  func sizes(of groups: [QuorumGroup]) -> [Name: Int] {
    groups.reduce(into: [:]) { sizes, group in
      let voters = group.voters.map { self[$0.value] }
      let installed = voters.count { $0 == nil || $0?.status?.release != nil }
      let named = voters.compactMap { $0?.status?.groups[group.name.value.description] }.min()
      sizes[group.name.value] = named.map { max($0, installed) }
    }
  }

  /// Does something for each node, for `width` of them at a time.
  static func each<Value: Sendable>(
    _ nodes: [DeploymentNode], width: Int = 64, _ body: @escaping @Sendable (DeploymentNode) async -> Value
  ) async -> [Name: Value] {
    await withTaskGroup(of: (Name, Value).self) { group in
      var rest = nodes[...]
      for node in rest.prefix(width) { group.addTask { (node.name, await body(node)) } }
      rest = rest.dropFirst(width)
      var found: [Name: Value] = [:]
      for await (name, value) in group {
        found[name] = value
        if let node = rest.popFirst() { group.addTask { (node.name, await body(node)) } }
      }
      return found
    }
  }
}
