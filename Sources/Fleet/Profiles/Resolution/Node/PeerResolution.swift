internal import Diagnostics
internal import FleetModel

/// Resolves what a node knows of the other nodes: the members of its groups, its hosts file and its neighbours.
struct PeerResolution {
  /// An evaluation without a service, which tells how this node reaches others.
  let evaluation: Evaluation
  private let context: FleetContext
  private let entry: NodeEntry
  /// The nodes that the node's services call by name.
  private let namedPeers: Set<Name>

  /// The largest number of nodes that all know each other. Beyond it, a node only knows those that it needs.
  private static let fullMeshLimit: Int = 100

  /// Prepares the resolution for a node whose services are resolved, and have made these `references`.
  init(for node: Node, entry: NodeEntry, references: PeerReferences, in context: FleetContext) {
    var evaluation = Evaluation(
      context: context, entry: entry, role: "", service: .placeholder(named: entry.name), parameters: [:])
    evaluation.peerNetworks = references.networks
    for service in node.services where context.group(of: service.name.value) != nil {
      evaluation.peerNetworks = Self.chooseNetworks(forMembersOf: service, on: node, evaluation: evaluation)
    }
    self.evaluation = evaluation
    self.context = context
    self.entry = entry
    namedPeers = references.names
  }

  /// Returns the groups in which the node votes or whose service it runs, sorted by name.
  func resolveMemberships() -> [Membership] {
    context.groups(of: entry).map { group in
      let votes = group.voters.contains { $0.value == entry.name.value }
      let names = entry.initialPeers[group.name.value] ?? group.voters
      let peers = names.compactMap { name in
        context.entry(name.value).map {
          Membership.Peer(
            node: name.value, hostName: $0.host.value,
            endpoints: evaluation.reachableEndpoints(of: group.service.value, on: $0))
        }
      }
      return Membership(group: group, votes: votes, initialPeers: peers)
    }
  }

  /// Returns the entries of the hosts file: the node, the members of its groups, and the nodes that its services name.
  ///
  /// The other nodes are left out, because listing all nodes on all nodes would grow with the square of the fleet.
  func resolveHosts(memberships: [Membership]) -> [HostsEntry] {
    var names = namedPeers.union([entry.name.value])
    for membership in memberships {
      names.formUnion(membership.initialPeers.map(\.node) + [membership.group.leader.value])
      names.formUnion(knownMembers(of: membership))
    }
    return names.sorted().compactMap { name in
      let isOnlyForProbes = name == entry.name.value && memberships.isEmpty && !namedPeers.contains(name)
      let wanted = isOnlyForProbes ? firstManagedNetwork : evaluation.peerNetworks[name]?.value
      guard let peer = context.entry(name),
        let common = evaluation.commonNetwork(with: peer, wanted: wanted)
          ?? (namedPeers.contains(name) ? evaluation.publicNetwork(of: peer, wanted: wanted) : nil),
        common.network.names.value == .hostsFile, let address = peer.address(in: common.network.name.value)
      else { return nil }
      let host = peer.host.value
      let fullName = context.fleet.fullName(of: peer)
      return HostsEntry(address: address, names: fullName == host ? [host] : [fullName, host])
    }
  }

  /// Returns the addresses of the fleet's nodes in those networks of `node` that have no `cidr`.
  ///
  /// Only the roster says who is in such a network. A large fleet gets none, and has to rely on the hosts file.
  func resolveNeighbours(of node: Node) -> [IPAddress] {
    let networks = Set(Self.networksWithoutBlock(of: node))
    guard !networks.isEmpty, context.fleet.roster.count <= Self.fullMeshLimit else { return [] }
    return context.fleet.roster.flatMap(\.addresses).filter { networks.contains($0.network) && !$0.isFurther }
      .map(\.address.value)
  }

  /// Returns, for each network without a `cidr`, the first node that `from: [peers]` should admit and whose address no profile has.
  ///
  /// A node without any address may be in every network.
  func resolveUnknownNeighbours(of node: Node) -> [UnknownNeighbour] {
    let admitsPeers = node.services.flatMap(\.ports).contains { $0.scopes.contains { $0.value == .peers } }
    guard admitsPeers else { return [] }
    let others = context.fleet.roster.lazy.filter { $0.name.value != node.name.value }
    guard !entry.addresses.isEmpty || !entry.automatic.isEmpty else {
      return others.prefix(1).map { UnknownNeighbour(node: $0.name.value, network: nil) }
    }
    return Set(Self.networksWithoutBlock(of: node)).sorted().compactMap { network in
      let unknown = others.first { other in
        let mayBeMember =
          other.automatic.contains { $0.network == network }
          || other.addresses.isEmpty && other.automatic.isEmpty
        return mayBeMember && !other.addresses.contains { $0.network == network }
      }
      return unknown.map { UnknownNeighbour(node: $0.name.value, network: network) }
    }
  }

  private static func networksWithoutBlock(of node: Node) -> [Name] {
    let networks = node.addresses.map(\.network) + node.links.flatMap(\.automatic).map(\.network)
    return networks.filter { $0.block == nil }.map(\.name.value)
  }

  /// The network to which the node's name leads unless a service needs another, so that no probe waits for a tunnel.
  private var firstManagedNetwork: Name? {
    (entry.addresses.map(\.network) + entry.automatic.map(\.network)).first {
      context.fleet.networks[$0]?.isManaged == true
    }
  }

  /// Returns all nodes that run a group's service, with or without a vote. In a large group, only voters get them.
  private func knownMembers(of membership: Membership) -> [Name] {
    let members = context.runners[membership.group.service.value] ?? []
    guard membership.votes || members.count <= Self.fullMeshLimit else { return [] }
    return members.map { context.fleet.roster[Int($0)].name.value }
  }

  /// Returns the evaluation's `peerNetworks`, completed for the other nodes that run a group's service.
  ///
  /// Their names have to lead into the unmanaged network in which the service listens, or into the network whose
  /// addresses it admits. A network that is already chosen for a node stays.
  private static func chooseNetworks(
    forMembersOf service: Service, on node: Node, evaluation: Evaluation
  ) -> [Name: Sourced<Name>] {
    var networks = evaluation.peerNetworks
    let ports = service.ports.filter { $0.network != nil || !$0.sources.isEmpty }
    guard !ports.isEmpty, ports.allSatisfy({ $0.network == nil || node.isInUnmanagedNetwork($0) }) else {
      return networks
    }
    for index in evaluation.context.runners[service.name.value] ?? [] {
      let member = evaluation.context.fleet.roster[Int(index)]
      guard member.name.value != node.name.value, networks[member.name.value] == nil else { continue }
      networks[member.name.value] = ports.compactMap { evaluation.requiredNetwork(for: $0, on: member) }.first
    }
    return networks
  }
}

extension Service {
  /// Returns an empty service, for an evaluation that concerns only the node.
  fileprivate static func placeholder(named name: Sourced<Name>) -> Service {
    let origin = Origin.standard("node")
    let time = Sourced(TimeSpan.seconds(1), origin)
    return Service(
      name: name, unitName: Sourced("", origin), description: Sourced("", origin),
      start: StartPolicy(
        kind: Sourced(.exec, origin), estimate: time, timeout: time, stopTimeout: time,
        restart: Sourced(.always, origin), restartDelay: time, pidFile: nil), identity: .dynamic(origin),
      sandbox: Sandbox(preset: Sourced("none", origin), exceptions: []))
  }
}
