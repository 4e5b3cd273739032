internal import Diagnostics
internal import FleetModel
internal import YAMLSources

/// `fleet.yaml` as model values; nodes and services are added by `FleetResolution`.
struct FleetDecoder {
  let tree: YAMLNode
  private(set) var report = Report()

  init(_ tree: YAMLNode) {
    self.tree = tree
  }

  mutating func decode(needsRelease: Bool = true) -> Fleet? {
    let hasOwnFlake = tree["flake"] != nil
    guard let identity = tree["fleet"], let name = identity.sourced("name", Name.init),
      let release = hasOwnFlake
        ? .unnumbered : tree["release"].flatMap({ release($0) }) ?? (needsRelease ? nil : .unnumbered)
    else { return nil }
    var fleet = Fleet(name: name, release: release)
    fleet.hasOwnFlake = hasOwnFlake
    fleet.atOnce = tree["rollout"]?.sourced("at-once", AtOnce.init)
    if let rollout = tree["rollout"] {
      fleet.rolloutHook = rollout.text("after").map { [$0] } ?? rollout.list("after") { $0 }
    }
    fleet.compatibility = Compatibility(fleetDocument: tree)
    fleet.domain = identity.sourced("domain", DomainName.init)
    fleet.formed = identity.boolean("formed", default: hasOwnFlake, named: "fleet.formed")
    for (name, node) in tree.named("networks") { fleet.networks[name.value] = network(name, node) }
    for (name, node) in tree.named("authorities") { fleet.authorities[name.value] = authority(name, node) }
    for (name, node) in tree.named("secrets") { fleet.secrets[name.value] = secret(name, node) }
    for (name, node) in tree.named("groups") { fleet.groups[name.value] = group(name, node) }
    for (name, node) in tree.named("inputs") { fleet.inputs[name.value] = input(name, node) }
    return fleet
  }

  /// That from git is a stand-in until `GitRelease` completes it.
  private mutating func release(_ node: YAMLNode) -> Release? {
    var release = Release.unnumbered
    if let from = node.text("from") {
      release.version = from.map { _ in "unknown" }
      if let other = node.entries.first(where: { ["version", "sequence", "epoch"].contains($0.key) }) {
        report.add(
          Diagnostic(
            ProfileRules.exclusiveKeys, "a release from git takes no \(other.key)", at: other.keySpan,
            help: "keep either `from`, or version, sequence and epoch"))
      }
    } else {
      guard let version = node.text("version"), let sequence = node.integer("sequence"),
        let epoch = node.sourced("epoch", { ReleaseDay($0)?.epoch })
      else { return nil }
      release = Release(version: version, sequence: sequence, epoch: epoch)
    }
    release.compression =
      node.sourced("compression", Release.Compression.init(rawValue:)) ?? release.compression
    return release
  }

  private mutating func network(_ name: Sourced<Name>, _ node: YAMLNode) -> Network {
    var network = Network(name: name)
    network.block = node.sourced("cidr", AddressBlock.init)
    network.names = node.sourced("names", Network.NameResolution.init(rawValue:)) ?? network.names
    if node.sourced("managed", Grammar.truth)?.value == false {
      network.isManaged = false
      report.merge(UnmanagedNetworks.report(onNetwork: name.value, declaredAs: node))
      return network
    }
    network.gateway = node.sourced("gateway", IPAddress.init)
    network.isGatewayOnLink = node.boolean("on-link", default: false, named: "network.on-link")
    network.routes = (node["routes"]?.entries ?? []).compactMap { entry in
      guard let destination = AddressBlock(entry.key), let gateway = entry.value.sourced(IPAddress.init)
      else { return nil }
      return Network.Route(destination: Sourced(destination, .profile(entry.keySpan)), gateway: gateway)
    }
    network.dns = node.list("dns", IPAddress.init)
    network.ntp = node.list("ntp") { $0 }
    network.mtu = node.integer("mtu")
    network.site = node.sourced("site", Name.init)
    guard let site = network.site?.value, let own = network.block?.value else { return network }
    network.routed = tree.named("networks").filter { $0.1.sourced("site", Name.init)?.value == site }
      .sorted { $0.0.value < $1.0.value }.compactMap { $0.1.sourced("cidr", AddressBlock.init)?.value }
      .filter { $0 != own && $0.base.width == own.base.width }
    return network
  }

  private func authority(_ name: Sourced<Name>, _ node: YAMLNode) -> Authority {
    var authority = Authority(
      name: name,
      key: node.sourced("key", Authority.Key.init(rawValue:), default: .ecdsaP256, named: "authority.key"),
      days: node.sourced("days", Grammar.decimal, default: 3650, named: "authority.days"),
      leafDays: node.sourced("leaf-days", Grammar.decimal, default: 825, named: "authority.leaf-days"))
    authority.isOffline = node.sourced("offline", Grammar.truth)?.value ?? false
    return authority
  }

  private mutating func secret(_ name: Sourced<Name>, _ node: YAMLNode) -> SecretDeclaration? {
    guard let kind = node.sourced("kind", SecretDeclaration.Kind.init(rawValue:)) else { return nil }
    var secret = SecretDeclaration(
      name: name, kind: kind,
      scope: node.sourced(
        "per", SecretDeclaration.Scope.init(rawValue:), default: .fleet, named: "secret.per"))
    secret.names = node.list("names") { IPAddress($0)?.description ?? $0 }
    if kind.value != .givenCertificate, let names = node["names"] {
      report.add(
        Diagnostic(
          ProfileRules.contradiction, "names only works with kind: given-certificate", at: names.span,
          help: "set `kind: given-certificate`, or remove names"))
    }
    if kind.value == .givenCertificate, let other = tree["authorities"]?[name.value.description] {
      report.add(
        Diagnostic(
          ProfileRules.contradiction, "\(name.value) is both a CA and a user-supplied certificate",
          at: name.span,
          related: [Label("the CA is here", at: other.span)],
          help: "rename the user-supplied certificate: {certificate: \(name.value)} can only mean one of them"
        ))
    }
    return secret
  }

  private func group(_ name: Sourced<Name>, _ node: YAMLNode) -> QuorumGroup? {
    let voters = node.list("voters", Name.init)
    guard let service = node.sourced("service", Name.init), let first = voters.first else { return nil }
    let leader = node.sourced("leader", Name.init) ?? Sourced(first.value, .standard("group.leader"))
    return QuorumGroup(name: name, service: service, voters: voters, leader: leader)
  }

  private mutating func input(_ name: Sourced<Name>, _ node: YAMLNode) -> FlakeInput? {
    var decoder = InputDecoder(name: name, node: node)
    defer { report.merge(decoder.report) }
    return decoder.decode()
  }
}

extension Compatibility {
  /// Reads the `imagegen` key of a composed fleet.yaml.
  init(fleetDocument: YAMLNode) {
    self.init(version: fleetDocument["fleet"]?.text("imagegen").map { DottedVersion($0.value) })
  }
}
