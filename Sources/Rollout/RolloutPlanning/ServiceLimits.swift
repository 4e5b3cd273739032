internal import FleetModel

/// How many nodes each service can spare, at one moment of a rollout.
struct ServiceLimits {
  /// `nil` stands for the nodes without any service: a system or a reboot can break those too.
  private typealias Service = Name?

  /// By node: what its change restarts.
  private var restarts: [Name: [Service]] = [:]
  private var sizes: [Service: Int] = [:]
  /// Nodes on which a service does not serve.
  private var down: [Service: Set<Name>] = [:]
  /// Services that have restarted on one node, which has shown that their release works.
  private var tried: Set<Service> = []
  private let atOnce: AtOnce?

  init(_ nodes: [RolloutNode], services: [Name: [Name]], _ choices: RolloutPlan.Choices) {
    atOnce = choices.atOnce
    let own = { (node: Name) -> [Service] in services[node].flatMap { $0.isEmpty ? nil : $0 } ?? [nil] }
    for node in Set(services.keys).union(nodes.map(\.name)) {
      for service in own(node) {
        sizes[service, default: 0] += 1
        if choices.without.contains(node) { down[service, default: []].insert(node) }
      }
    }
    for node in nodes {
      restarts[node.name] = own(node.name).filter { $0.map(node.restarts) ?? (node.restarts == nil) }
      for service in own(node.name)
      where node.state == .bare || node.state == .silent
        || service.map(node.stopped.contains) ?? !node.state.isUp
      {
        down[service, default: []].insert(node.name)
      }
    }
  }

  /// Whether the node restarts a service that no node has tried yet.
  func isFirst(_ node: Name) -> Bool { restarts[node, default: []].contains { !tried.contains($0) } }

  /// Those services, in order of name.
  func untried(on node: Name) -> [Name] {
    restarts[node, default: []].filter { !tried.contains($0) }.compactMap(\.self).sorted()
  }

  /// Whether the node's change restarts something that serves.
  func isInterrupted(by node: Name) -> Bool { !interrupted(by: node).isEmpty }

  /// Whether it restarts something that is down: once that is back, its service can spare one more node.
  func isWeakened(_ node: Name) -> Bool { interrupted(by: node).count < restarts[node, default: []].count }

  /// Those of the nodes that can restart together; at least the first.
  func spared(of nodes: [Name]) -> [Name] {
    var away: [Service: Int] = [:]
    return nodes.filter { node in
      let services = interrupted(by: node)
      guard services.allSatisfy({ away[$0, default: 0] < limit(of: $0) }) else { return false }
      for service in services { away[service, default: 0] += 1 }
      return true
    }
  }

  /// Those of the nodes that restart a service which has other nodes, but none that serves.
  func lastNodes(among nodes: Set<Name>) -> [RolloutPlan.LastNode] {
    nodes.sorted().flatMap { node in
      interrupted(by: node).compactMap { service -> RolloutPlan.LastNode? in
        guard let name = service, let others = down[service], !others.isEmpty,
          others.count + 1 == sizes[service]
        else { return nil }
        return RolloutPlan.LastNode(node: node, service: name, others: others.sorted())
      }
    }
  }

  /// Counts nodes as serving from here on: a rollout goes on only once they do.
  mutating func repair(_ nodes: some Collection<Name>) {
    for service in down.keys { down[service]?.subtract(nodes) }
  }

  /// The same, and what they restart has been tried.
  mutating func update(_ nodes: Set<Name>) {
    repair(nodes)
    for node in nodes { tried.formUnion(restarts[node, default: []]) }
  }

  private func interrupted(by node: Name) -> [Service] {
    restarts[node, default: []].filter { down[$0]?.contains(node) != true }
  }

  /// Nodes that are down use up the limit, but never all of it: the new release may be what repairs the service.
  private func limit(of service: Service) -> Int {
    let size = sizes[service, default: 0]
    return max(1, (atOnce?.limit(of: size) ?? size / 3) - (down[service]?.count ?? 0))
  }
}
