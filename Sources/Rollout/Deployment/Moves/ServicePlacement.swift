internal import Bundles
internal import FleetAccess
internal import FleetModel
internal import NodeConnections

/// The nodes on which a service runs before and after a rollout. Nodes report only units, so the service is
/// recognized by those.
struct ServicePlacement: Sendable {
  let name: Name
  private(set) var units: Set<String> = []
  private(set) var sockets: Set<String> = []
  /// The services that this one names in references.
  private(set) var references: Set<Name> = []
  /// The services that this one requires.
  private(set) var requirements: Set<Name> = []
  private(set) var hasData: Bool = false
  /// Whether the service opens a port to clients.
  private(set) var hasClients: Bool = false
  private(set) var usesExistingUnit: Bool = false
  /// Whether its nodes join and leave by the rules of a cluster.
  private(set) var isCluster: Bool = false

  /// The nodes whose profiles have the service.
  private(set) var plannedNodes: Set<Name> = []
  /// The nodes that have the service before the rollout.
  private(set) var nodesBefore: Set<Name> = []
  /// The nodes that have the service after the rollout.
  private(set) var nodesAfter: Set<Name> = []
  /// The nodes on which the service is known to have a process.
  private(set) var runningNodes: Set<Name> = []
  /// The nodes on which the service is known to be ready.
  private(set) var servingNodes: Set<Name> = []
  /// The nodes whose steps start, restart or reload the service.
  private(set) var affectedNodes: Set<Name> = []

  /// The nodes that lose the service in the rollout.
  var leavingNodes: Set<Name> { nodesBefore.subtracting(nodesAfter) }

  /// The nodes whose steps start the service for the first time, or again after a failed first start.
  var arrivingNodes: Set<Name> {
    affectedNodes.intersection(nodesAfter).subtracting(leavingNodes.isEmpty ? nodesBefore : servingNodes)
  }

  /// Returns on which nodes each service of the profiles runs before and after the rollout, sorted by service name.
  static func all(on nodes: [FleetNode], snapshot: FleetSnapshot, steps: [Name: DeploymentStep])
    -> [ServicePlacement]
  {
    var placements: [Name: ServicePlacement] = [:]
    let dataStores = Set(
      nodes.flatMap { node in
        node.profile.services.flatMap(\.possibleDataStores)
      })
    for node in nodes {
      for service in node.services {
        placements[service.name, default: ServicePlacement(name: service.name)].addDeclaration(
          of: service, on: node)
        if service.profile.hasData(ifDependency: dataStores.contains(service.name)) {
          placements[service.name]?.hasData = true
        }
      }
    }
    return placements.values.sorted { $0.name < $1.name }.map { declared in
      var placement = declared
      for node in nodes { placement.addState(of: node, answer: snapshot[node.name], step: steps[node.name]) }
      return placement
    }
  }

  /// Returns whether this service references or requires another.
  func uses(_ other: ServicePlacement) -> Bool {
    references.contains(other.name) || requirements.contains(other.name)
  }

  /// Returns whether this service sends requests to another.
  ///
  /// If two services use each other, the caller is the one that requires the other, or else the one with
  /// clients.
  func calls(_ other: ServicePlacement) -> Bool {
    if requirements.contains(other.name) { return true }
    let isCalledByOther = other.requirements.contains(name) || other.hasClients && other.uses(self)
    return uses(other) && !isCalledByOther
  }

  /// Adds a node to `plannedNodes`, and merges the units and properties that its profile declares for the
  /// service.
  private mutating func addDeclaration(of service: FleetNode.Service, on node: FleetNode) {
    let profile = service.profile
    plannedNodes.insert(node.name)
    // A node does not list a job that has ended.
    if profile.start.kind.value != .oneshot { units.formUnion(service.units) }
    sockets.formUnion(profile.socketUnits)
    references.formUnion(profile.references.keys)
    requirements.formUnion(profile.dependencies.filter { $0.strength == .requires }.map(\.service.value))
    if profile.existingUnit != nil { usesExistingUnit = true }
    if profile.ports.contains(where: { $0.isForClients || !$0.sources.isEmpty }) { hasClients = true }
    if node.clusterServices.contains(where: { $0.name == service.name }) { isCluster = true }
  }

  /// Records whether a node has the service before and after its step, and whether it runs and is ready there. If the
  /// node cannot tell, it is assumed to match its profile.
  private mutating func addState(of node: FleetNode, answer: NodeAnswer?, step: DeploymentStep?) {
    let isPlanned = plannedNodes.contains(node.name)
    guard let answer, !units.isEmpty, answer.status?.release == nil || answer.status?.listsServices == true
    else {
      if isPlanned {
        nodesBefore.insert(node.name)
        nodesAfter.insert(node.name)
      }
      return
    }
    // Another service of the node may have the same unit of a package.
    let serviceUnits = isPlanned ? units : units.subtracting(node.services.flatMap(\.units))
    let listedUnits = (answer.status?.services ?? []).filter { serviceUnits.contains($0.unit) }
    // NixOS lists only the units of the node's profile, and names the others when it would stop them.
    let unlistedUnits = answer.unmanagedUnits + (step?.systemPreview?.activation?.stops ?? [])
    let runsUnlisted = !serviceUnits.isDisjoint(with: unlistedUnits)
    if runsUnlisted || !listedUnits.isEmpty { nodesBefore.insert(node.name) }
    if runsUnlisted || listedUnits.contains(where: \.isLive) { runningNodes.insert(node.name) }
    if runsUnlisted || listedUnits.contains(where: \.isReady) { servingNodes.insert(node.name) }

    guard let step else {
      if nodesBefore.contains(node.name) { nodesAfter.insert(node.name) }
      return
    }
    let isStarted = !serviceUnits.isDisjoint(
      with: step.restartedUnits + step.reloadedUnits + (step.systemPreview?.addedUnits ?? []))
    let stays = nodesBefore.contains(node.name) && !serviceUnits.isSubset(of: step.stoppedUnits)
    let hasServiceAfterStep = step.action == .install ? isPlanned : stays || isStarted
    guard hasServiceAfterStep else { return }
    nodesAfter.insert(node.name)
    if isStarted || !servingNodes.contains(node.name) { affectedNodes.insert(node.name) }
  }
}
