internal import FleetAccess
internal import Bundles
internal import FleetModel
internal import NodeConnections

/// Where a service runs before a rollout, and where afterwards. Nodes know it only by its units.
struct ServicePlacement: Sendable {
  let name: Name
  private(set) var units: Set<String> = []
  private(set) var sockets: Set<String> = []
  /// The services that it names in references, and those that it requires.
  private(set) var references: Set<Name> = []
  private(set) var requirements: Set<Name> = []
  private(set) var hasData: Bool = false
  private(set) var hasClients: Bool = false
  private(set) var usesExistingUnit: Bool = false
  /// Whether its nodes join and leave by the rules of a cluster.
  private(set) var isCluster: Bool = false

  /// The nodes that the profiles give it.
  private(set) var plannedNodes: Set<Name> = []
  private(set) var nodesBefore: Set<Name> = []
  private(set) var nodesAfter: Set<Name> = []
  /// Nodes on which it is known to have a process now, and to be ready.
  private(set) var runningNodes: Set<Name> = []
  private(set) var servingNodes: Set<Name> = []
  /// Nodes whose steps start, restart or reload it.
  private(set) var affectedNodes: Set<Name> = []

  var leavingNodes: Set<Name> { nodesBefore.subtracting(nodesAfter) }

  /// Nodes whose steps bring it up, also after a first start that has failed.
  var arrivingNodes: Set<Name> {
    affectedNodes.intersection(nodesAfter).subtracting(leavingNodes.isEmpty ? nodesBefore : servingNodes)
  }

  /// Those of all services of the profiles, in order of name.
  static func all(on nodes: [FleetNode], snapshot: FleetSnapshot, steps: [Name: DeploymentStep])
    -> [ServicePlacement]
  {
    var found: [Name: ServicePlacement] = [:]
    let dependencies = Set(
      nodes.flatMap { node in
        node.profile.services.flatMap { $0.possibleDataStores(under: node.profile.compatibility) }
      })
    for node in nodes {
      for service in node.services {
        found[service.name, default: ServicePlacement(name: service.name)].addDeclaration(
          of: service, on: node)
        if service.profile.hasData(ifDependency: dependencies.contains(service.name)) {
          found[service.name]?.hasData = true
        }
      }
    }
    return found.values.sorted { $0.name < $1.name }.map { declared in
      var placement: ServicePlacement = declared
      for node in nodes { placement.addState(of: node, answer: snapshot[node.name], step: steps[node.name]) }
      return placement
    }
  }

  private mutating func addDeclaration(of service: FleetNode.Service, on node: FleetNode) {
    let own: Service = service.profile
    plannedNodes.insert(node.name)
    // A node does not list a job that has ended.
    if own.start.kind.value != .oneshot { units.formUnion(service.units) }
    sockets.formUnion(own.socketUnits)
    references.formUnion(own.references.keys)
    requirements.formUnion(own.dependencies.filter { $0.strength == .requires }.map(\.service.value))
    if own.existingUnit != nil { usesExistingUnit = true }
    if own.ports.flatMap(\.scopes).contains(where: { $0.value == .clients }) { hasClients = true }
    if node.clusterServices.contains(where: { $0.name == service.name }) { isCluster = true }
  }

  private mutating func addState(of node: FleetNode, answer: NodeAnswer?, step: DeploymentStep?) {
    let isPlanned: Bool = plannedNodes.contains(node.name)
    guard let answer, !units.isEmpty, answer.status?.release == nil || answer.status?.listsServices == true
    else {
      if isPlanned {
        nodesBefore.insert(node.name)
        nodesAfter.insert(node.name)
      }
      return
    }
    // Another service of the node may have the same unit of a package.
    let own: Set<String> = isPlanned ? units : units.subtracting(node.services.flatMap(\.units))
    let listed: [InstallerStatus.Service] = (answer.status?.services ?? []).filter { own.contains($0.unit) }
    // NixOS lists only the units of the node's profile, and names the others when it would stop them.
    let unlisted: [String] = answer.unmanagedUnits + (step?.systemPreview?.activation?.stops ?? [])
    let isUnlisted: Bool = !own.isDisjoint(with: unlisted)
    if isUnlisted || !listed.isEmpty { nodesBefore.insert(node.name) }
    if isUnlisted || listed.contains(where: \.isLive) { runningNodes.insert(node.name) }
    if isUnlisted || listed.contains(where: \.isReady) { servingNodes.insert(node.name) }

    guard let step else {
      if nodesBefore.contains(node.name) { nodesAfter.insert(node.name) }
      return
    }
    let isStarted: Bool = !own.isDisjoint(
      with: step.restartedUnits + step.reloadedUnits + (step.systemPreview?.addedUnits ?? []))
    let stays: Bool = nodesBefore.contains(node.name) && !own.isSubset(of: step.stoppedUnits)
    guard step.action == .install ? isPlanned : stays || isStarted else { return }
    nodesAfter.insert(node.name)
    if isStarted || !servingNodes.contains(node.name) { affectedNodes.insert(node.name) }
  }
}
