internal import Diagnostics
internal import FleetModel
internal import YAMLSources

/// Reads a composed `fleet.yaml` into a `Fleet`. `FleetResolution` then adds the nodes and the services.
struct FleetDecoder {
  let tree: YAMLNode
  /// The findings about keys that contradict each other.
  private(set) var report: Report = .init()

  init(_ tree: YAMLNode) {
    self.tree = tree
  }

  /// Returns the fleet, or `nil` if it lacks its name or a required release.
  ///
  /// - Parameter requiresRelease: Whether a fleet without `flake` must have a complete release. Otherwise it gets a placeholder.
  mutating func decodeFleet(requiresRelease: Bool) -> Fleet? {
    guard let identity = tree[FleetKeys.fleet], let name = identity[FleetIdentityKeys.name] else {
      return nil
    }
    let hasOwnFlake = tree.contains(FleetKeys.flake)
    let release = hasOwnFlake ? Release.unnumbered : decodeRelease()
    if release == nil, requiresRelease { return nil }
    var fleet = Fleet(name: name, release: release ?? .unnumbered)
    fleet.hasOwnFlake = hasOwnFlake
    fleet.atOnce = tree[FleetKeys.rollout]?[RolloutKeys.atOnce]
    fleet.rolloutHook = decodeRolloutHook()
    fleet.domain = identity[FleetIdentityKeys.domain]
    fleet.formed = identity[FleetIdentityKeys.formed]
    // The nodes of a fleet with its own flake already run, so its cluster exists.
    if hasOwnFlake, identity.explicitValue(of: FleetIdentityKeys.formed) == nil { fleet.formed.value = true }
    for (name, node) in tree.namedEntries(in: FleetKeys.networks) {
      fleet.networks[name.value] = decodeNetwork(named: name, from: node)
    }
    for (name, node) in tree.namedEntries(in: FleetKeys.authorities) {
      fleet.authorities[name.value] = decodeAuthority(named: name, from: node)
    }
    for (name, node) in tree.namedEntries(in: FleetKeys.secrets) {
      fleet.secrets[name.value] = decodeSecret(named: name, from: node)
    }
    for (name, node) in tree.namedEntries(in: FleetKeys.groups) {
      fleet.groups[name.value] = decodeGroup(named: name, from: node)
    }
    for (name, node) in tree.namedEntries(in: FleetKeys.inputs) {
      var decoder = InputDecoder(name: name, node: node)
      fleet.inputs[name.value] = decoder.decodeInput()
      report.merge(decoder.report)
    }
    return fleet
  }

  /// Returns the release, or `nil` if it is incomplete. A release from git is a placeholder until `GitRelease` completes it.
  private mutating func decodeRelease() -> Release? {
    guard let node = tree[FleetKeys.release] else { return nil }
    var release = Release.unnumbered
    if let from = node[ReleaseKeys.from] {
      release.version = from.map { _ in "unknown" }
      let keysFromGit = [ReleaseKeys.version.name, ReleaseKeys.sequence.name, ReleaseKeys.epoch.name]
      if let other = node.entries.first(where: { keysFromGit.contains($0.key) }) {
        report.add(
          Diagnostic(
            ProfileRules.exclusiveKeys, "a release from git takes no \(other.key)", at: other.keySpan,
            help: "keep either `from`, or version, sequence and epoch"))
      }
    } else {
      guard let version = node[ReleaseKeys.version], let sequence = node[ReleaseKeys.sequence],
        let epoch = node[ReleaseKeys.epoch]
      else { return nil }
      release = Release(version: version, sequence: sequence, epoch: epoch)
    }
    release.compression = node[ReleaseKeys.compression]
    return release
  }

  /// Returns the program of `rollout.after` followed by its arguments, or an empty list if there is none.
  private func decodeRolloutHook() -> [Sourced<String>] {
    guard let hook = tree[FleetKeys.rollout]?[RolloutKeys.after] else { return [] }
    return hook.sourcedText.map { [$0] } ?? hook.elements.compactMap(\.sourcedText)
  }

  /// Returns a network. If it is unmanaged, reports the keys that would configure it instead of reading them.
  private mutating func decodeNetwork(named name: Sourced<Name>, from node: YAMLNode) -> Network {
    var network = Network(name: name)
    network.block = node[NetworkKeys.cidr]
    network.names = node[NetworkKeys.names]
    network.isManaged = node[NetworkKeys.managed].value
    guard network.isManaged else {
      report.merge(UnmanagedNetworks.report(onNetwork: name.value, declaredAs: node))
      return network
    }
    network.gateway = node[NetworkKeys.gateway]
    network.isGatewayOnLink = node[NetworkKeys.onLink]
    network.routes = node.section(NetworkKeys.routes).entries.compactMap { entry in
      guard let destination = AddressBlock(entry.key), let gateway = entry.value.value(as: Grammar.address)
      else { return nil }
      return Network.Route(destination: Sourced(destination, entry.origin), gateway: gateway)
    }
    network.dns = node[NetworkKeys.dns]
    network.ntp = node[NetworkKeys.ntp]
    network.mtu = node[NetworkKeys.mtu]
    network.site = node[NetworkKeys.site]
    if let site = network.site?.value, let block = network.block?.value {
      network.routed = findBlocks(atSite: site).filter { $0 != block && $0.base.width == block.base.width }
    }
    return network
  }

  /// Returns the address blocks of all networks at a site, in order of the networks' names.
  private func findBlocks(atSite site: Name) -> [AddressBlock] {
    let networks = tree.namedEntries(in: FleetKeys.networks).filter {
      $0.node[NetworkKeys.site]?.value == site
    }
    return networks.sorted { $0.name.value < $1.name.value }.compactMap { $0.node[NetworkKeys.cidr]?.value }
  }

  /// Returns a certificate authority, with the defaults for what its entry leaves out.
  private func decodeAuthority(named name: Sourced<Name>, from node: YAMLNode) -> Authority {
    var authority = Authority(
      name: name, key: node[AuthorityKeys.key], days: node[AuthorityKeys.days],
      leafDays: node[AuthorityKeys.leafDays])
    authority.isOffline = node[AuthorityKeys.offline].value
    return authority
  }

  /// Returns a secret, or `nil` if it has no kind. Reports `names` on other kinds than a given certificate, and a given
  /// certificate that has the name of a CA.
  private mutating func decodeSecret(named name: Sourced<Name>, from node: YAMLNode) -> SecretDeclaration? {
    guard let kind = node[SecretKeys.kind] else { return nil }
    var secret = SecretDeclaration(name: name, kind: kind, scope: node[SecretKeys.per])
    secret.names = node[SecretKeys.names]
    if kind.value != .givenCertificate, let names = node[written: SecretKeys.names] {
      report.add(
        Diagnostic(
          ProfileRules.contradiction, "names only works with kind: given-certificate", at: names.span,
          help: "set `kind: given-certificate`, or remove names"))
    }
    if kind.value == .givenCertificate,
      let authority = tree[FleetKeys.authorities]?.member(named: name.value.description)
    {
      report.add(
        Diagnostic(
          ProfileRules.contradiction, "\(name.value) is both a CA and a user-supplied certificate",
          at: name.span, related: [Label("the CA is here", at: authority.span)],
          help: "rename the user-supplied certificate: {certificate: \(name.value)} can only mean one of them"
        ))
    }
    return secret
  }

  /// Returns a quorum group, or `nil` if it lacks its service or its voters. The first voter is the default leader.
  private func decodeGroup(named name: Sourced<Name>, from node: YAMLNode) -> QuorumGroup? {
    let voters = node[QuorumGroupKeys.voters]
    guard let service = node[QuorumGroupKeys.service], let firstVoter = voters.first else { return nil }
    let leader = node[QuorumGroupKeys.leader] ?? Sourced(firstVoter.value, .standard("group.leader"))
    return QuorumGroup(name: name, service: service, voters: voters, leader: leader)
  }
}
