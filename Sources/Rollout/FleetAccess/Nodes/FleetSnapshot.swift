internal import Bundles
internal import Diagnostics
public import FleetModel
internal import Host
public import NodeConnections
public import RolloutPlanning

/// The state that the nodes of a fleet reported at one moment. Taking a snapshot changes nothing.
public struct FleetSnapshot: Sendable {
  /// The answer of a node, or why there is none.
  public typealias Answer = Result<NodeAnswer, ConnectionFailure>

  public var answers: [Name: Answer] = [:]

  /// Creates a snapshot without answers.
  public init() {}

  /// Queries all of these nodes concurrently.
  ///
  /// - Parameter comparingNodes: The nodes that also compare their files with the signed release.
  public init(
    querying nodes: [FleetNode], comparingFilesOn comparingNodes: Set<Name> = [], shell: NodeShell,
    progress: ProgressLog? = nil
  ) async {
    let query = { @Sendable (node: FleetNode) async -> Answer in
      var question = node.fullQuery
      question.comparesFiles = comparingNodes.contains(node.name)
      do throws(ConnectionFailure) { return .success(try await shell.ask(node.host, question)) } catch {
        return .failure(error)
      }
    }
    answers = await nodes.mapConcurrently { node -> Answer in
      guard let progress else { return await query(node) }
      return await progress.whileWaiting(on: node.name, for: "its answer") { () -> Answer in await query(node)
      }
    }
  }

  /// Opens connections to these nodes, queries them concurrently, and closes the connections.
  init(querying nodes: [FleetNode], knownHosts: String) async throws(HostError) {
    let shell = try NodeShell(hosts: nodes.map(\.host), knownHosts: knownHosts)
    await self.init(querying: nodes, shell: shell)
    await shell.close()
  }

  /// Returns a node's answer, or `nil` if the node was not queried or did not answer.
  public subscript(node: Name) -> NodeAnswer? { try? answers[node]?.get() }

  /// Returns the error of a node that was reached but cannot report its status, as with a damaged release.
  public func stateError(of node: Name) -> NodeFault? {
    failure(of: node)?.fault
  }

  /// The state of a quorum group's service on one node.
  public enum ServiceState {
    case ready, down
    /// The node runs something, but nothing that is known to be the group's service.
    case absent
    /// Its unit runs, and fails a check that may be wrong.
    case doubtful
  }

  /// Returns how ready a quorum group's service is on a node. The running release may have another name for the
  /// unit or the group, so both are tried.
  public func serviceState(of group: QuorumGroup, on node: FleetNode) -> ServiceState {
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

  /// Returns whether the group's service is ready on the node.
  public func isReady(_ node: FleetNode, in group: QuorumGroup) -> Bool {
    serviceState(of: group, on: node) == .ready
  }

  /// Returns whether a voter counts towards a majority. One that is about to roll back does not.
  public func countsTowardsQuorum(_ node: FleetNode, in group: QuorumGroup) -> Bool {
    guard let answer = self[node.name], answer.status?.unconfirmed == nil, !answer.isBusy else {
      return false
    }
    return isReady(node, in: group)
  }

  /// Returns the facts that decide a node's turn in a rollout: its readiness, and what `step` would restart.
  ///
  /// Each group looks only at its own service: a failed exporter does not make a voter free to restart. Nor
  /// does a service that is absent or doubtful: it is not counted, and its node changes alone.
  public func state(of node: FleetNode, step: (any PlannedChange)? = nil, interrupted: Set<Name> = [])
    -> RolloutNode
  {
    let isStale = step != nil
    guard let answer = self[node.name] else { return RolloutNode(node.name, .silent, isStale: isStale) }
    let uncountedGroups = node.groups.filter { !countsTowardsQuorum(node, in: $0) }
    let uncountedNames = Set(uncountedGroups.map(\.name.value))
    if answer.isUnmanaged {
      let running = node.services(withUnits: answer.unmanagedUnits)
      let stopped = Set(node.services.map(\.name)).subtracting(running)
      return RolloutNode(node.name, .ready, isStale: isStale, downIn: uncountedNames, stopped: stopped)
    }
    guard let status = answer.status, status.release != nil, !answer.isRemoved else {
      return RolloutNode(node.name, .bare, isStale: isStale, joins: node.joinsCluster)
    }
    let isDown: Bool
    if node.groups.isEmpty {
      isDown = !status.broken.isEmpty && status.doubted.isEmpty && !status.services.contains(where: \.isReady)
    } else {
      let downGroups = uncountedGroups.filter {
        ![.absent, .doubtful].contains(serviceState(of: $0, on: node))
      }
      let unavailableNames = interrupted.union(downGroups.map(\.name.value))
      isDown = !downGroups.isEmpty && node.groups.allSatisfy { unavailableNames.contains($0.name.value) }
    }
    var state = RolloutNode(
      node.name, isDown ? .unready : .ready, isStale: isStale, joins: node.joinsCluster,
      downIn: uncountedNames, stopped: node.services(withUnits: status.down), restarts: step?.affectedServices
    )
    state.leads = step?.interrupts(any: node.services(ledIn: status)) == true
    return state
  }

  /// Returns the number of voters in each running group.
  ///
  /// Releases name a new voter before it has joined, so the oldest release counts. They also keep naming a
  /// voter that has left, which is counted unless `removed` lists the group for that node.
  public func groupSizes(of groups: [QuorumGroup], removed: [Name: [Name]]) -> [Name: Int] {
    var sizes: [Name: Int] = [:]
    for group in groups {
      let name = group.name.value
      let voters = group.voters.map(\.value)
      let reportedSizes = voters.compactMap { self[$0]?.status?.groups[name.description]?.voters }
      guard var size = reportedSizes.min() else { continue }
      if size > voters.count {
        size -= removed.count { node, groupNames in groupNames.contains(name) && !voters.contains(node) }
      }
      sizes[name] = max(size, installedVoterCount(of: group))
    }
    return sizes
  }

  /// Returns the number of voters that are set up, or may be because they did not answer.
  public func installedVoterCount(of group: QuorumGroup) -> Int {
    group.voters.count { self[$0.value]?.isSetUp ?? true }
  }

  /// Returns whether a node was to get its first release in one run with all other voters, and has never
  /// had one.
  public func isFounder(_ node: FleetNode) -> Bool {
    guard let changes = self[node.name]?.history.changes, let first = changes.first,
      changes.allSatisfy({ $0.from == nil && !$0.isConfirmed })
    else { return false }
    return node.groups.flatMap(\.voters).allSatisfy { voter in
      self[voter.value]?.history.changes.first.map { $0.run == first.run && $0.from == nil } ?? false
    }
  }

  /// Adds the answers of a later snapshot, which replace earlier answers of the same nodes.
  public mutating func merge(_ later: FleetSnapshot) {
    answers.merge(later.answers) { _, answer in answer }
  }

  /// Returns the reason why a node did not answer, or `nil` if it answered or was not queried.
  public func failure(of node: Name) -> ConnectionFailure? {
    if case .failure(let failure) = answers[node] { failure } else { nil }
  }
}
