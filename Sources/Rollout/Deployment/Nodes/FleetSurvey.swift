internal import Bundles
internal import Diagnostics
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
  public init(_ nodes: [DeploymentNode], _ shell: NodeShell, talk: RolloutTalk? = nil) async {
    let ask = { @Sendable (node: DeploymentNode) async -> Answer in
      do throws(ConnectionFailure) { return .success(try await shell.ask(node.host, node.question)) } catch {
        return .failure(error)
      }
    }
    answers = await Self.each(nodes) { node -> Answer in
      guard let talk else { return await ask(node) }
      return await talk.waiting(node.name, for: "its answer") { () -> Answer in await ask(node) }
    }
  }

  /// `nil` for a node that was not asked, or did not answer.
  subscript(node: Name) -> NodeAnswer? { try? answers[node]?.get() }

  /// Why a node that has answered cannot tell its state.
  func fault(of node: Name) -> NodeFault? {
    if case .failure(let failure) = answers[node] { failure.fault } else { nil }
  }

  /// How a node's release does in a group.
  enum Service {
    case ready, down
    /// The node runs something, but nothing that is known to be the group's service.
    case absent
    /// Its unit runs, and fails a check that may be wrong.
    case doubtful
  }

  /// The running release may have other names for the unit or the group, so both are tried.
  func service(of group: QuorumGroup, on node: DeploymentNode) -> Service {
    if let active = self[node.name]?.unmanagedUnits,
      node.service(of: group)?.units.contains(where: active.contains) == true
    {
      return .ready
    }
    guard let answer = self[node.name], !answer.isRemoved, let status = answer.status, status.release != nil
    else { return .down }
    let units =
      status.groups[group.name.value.description]?.unit.map { [$0] } ?? node.service(of: group)?.units ?? []
    guard !units.isEmpty else { return .absent }
    if status.down.contains(where: units.contains) { return .down }
    if status.doubted.contains(where: units.contains) { return .doubtful }
    return status.services.contains { units.contains($0.unit) } || !status.listsServices ? .ready : .absent
  }

  func isReady(_ node: DeploymentNode, in group: QuorumGroup) -> Bool {
    service(of: group, on: node) == .ready
  }

  /// Whether a voter counts towards a majority. One that is about to go back by itself does not.
  func counts(_ node: DeploymentNode, in group: QuorumGroup) -> Bool {
    guard let answer = self[node.name], answer.status?.unconfirmed == nil, !answer.isBusy else {
      return false
    }
    return isReady(node, in: group)
  }

  /// A node as the order of a rollout sees it. Each group asks its own service: a failed exporter does not make a voter
  /// free to restart. Nor does a service that is absent or doubtful: it is not counted, and its node changes alone.
  func state(of node: DeploymentNode, step: DeploymentStep? = nil, interrupted: Set<Name> = []) -> RolloutNode
  {
    let isStale = step != nil
    guard let answer = self[node.name] else { return RolloutNode(node.name, .silent, isStale: isStale) }
    if answer.isUnmanaged {
      let down = Set(node.groups.filter { !counts(node, in: $0) }.map(\.name.value))
      let stopped = Set(node.services.map(\.name)).subtracting(
        node.services(withUnits: answer.unmanagedUnits))
      return RolloutNode(node.name, .ready, isStale: isStale, downIn: down, stopped: stopped)
    }
    guard let status = answer.status, status.release != nil, !answer.isRemoved else {
      return RolloutNode(node.name, .bare, isStale: isStale, joins: node.joins)
    }
    let uncounted = node.groups.filter { !counts(node, in: $0) }
    let down = Set(
      uncounted.filter { ![.absent, .doubtful].contains(service(of: $0, on: node)) }.map(\.name.value))
    let isDown =
      node.groups.isEmpty
      ? !status.broken.isEmpty && status.doubted.isEmpty && !status.services.contains(where: \.isReady)
      : !down.isEmpty && node.groups.allSatisfy { down.union(interrupted).contains($0.name.value) }
    var state = RolloutNode(
      node.name, isDown ? .unready : .ready, isStale: isStale, joins: node.joins,
      downIn: Set(uncounted.map(\.name.value)), stopped: node.services(withUnits: status.down),
      restarts: step?.affectedServices)
    state.leads = step?.interrupts(any: node.services(ledIn: status)) == true
    return state
  }

  /// How many voters each running group has. Releases name a new voter before it has joined, so the oldest one counts.
  /// They go on naming a voter that has left: the group counts it too, unless `removed` names the group for it.
  func sizes(of groups: [QuorumGroup], removed: [Name: [Name]]) -> [Name: Int] {
    groups.reduce(into: [:]) { sizes, group in
      let (name, voters) = (group.name.value, group.voters.map(\.value))
      let named = voters.compactMap { self[$0]?.status?.groups[name.description]?.voters }.min()
      let left = removed.count { $1.contains(name) && !voters.contains($0) }
      sizes[name] = named.map { max($0 > voters.count ? $0 - left : $0, installedVoters(of: group)) }
    }
  }

  /// Voters that are set up, or may be because they did not answer.
  func installedVoters(of group: QuorumGroup) -> Int {
    group.voters.count { self[$0.value]?.isSetUp ?? true }
  }

  /// Whether a node was to get its first release in one run with all other voters, and has never had one.
  func isFounder(_ node: DeploymentNode) -> Bool {
    guard let changes = self[node.name]?.history.changes, let first = changes.first,
      changes.allSatisfy({ $0.from == nil && !$0.isConfirmed })
    else { return false }
    return node.groups.flatMap(\.voters).allSatisfy { voter in
      self[voter.value]?.history.changes.first.map { $0.run == first.run && $0.from == nil } ?? false
    }
  }

  /// Does something for each node, for `width` of them at a time.
  static func each<Value: Sendable>(
    _ nodes: [DeploymentNode], width: Int = 64, _ body: @escaping @Sendable (DeploymentNode) async -> Value
  ) async -> [Name: Value] {
    Dictionary(zip(nodes.map(\.name), await nodes.sideBySide(width: width, body))) { $1 }
  }
}
