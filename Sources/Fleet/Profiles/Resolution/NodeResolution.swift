public import Diagnostics
public import Digests
public import FleetModel
internal import Host
internal import YAMLSources

/// A node and the file it is from.
public struct ResolvedNode: Sendable {
  /// The node.
  public var node: Node
  /// The digest of its file's bytes, and of those that it includes.
  public let inputDigest: SHA256Digest
  /// Its file's place in the registry.
  public let source: SourceID
  public internal(set) var doubts: NodeDoubts = NodeDoubts()
  fileprivate let hasOpenDisk: Bool

  /// Whether it boots from the network, and its MAC address or its system disk is not known yet.
  public var lacksHardware: Bool {
    hasOpenDisk || node.outputs.contains(.netboot) && node.macAddresses.isEmpty
  }
}

/// Makes one node in full: the second pass.
public struct NodeResolution {
  private let context: FleetContext
  private let composed: ComposedNode
  private let entry: NodeEntry
  /// The directory that its own file is in.
  private let folder: ProfileFolder
  /// Nodes that its services call by name.
  private var namedPeers: Set<Name> = []
  /// The networks in which some of these names have to lead to them.
  private var peerNetworks: [Name: Sourced<Name>] = [:]
  private var included: [SHA256Digest] = []
  /// The same for all services of the node.
  private var certificateNames: (names: [String], addresses: [IPAddress])?
  private var doubts: NodeDoubts = NodeDoubts()
  private var needsDraft: Bool = false
  @Indirect private var draft: Node? = nil
  private var report = Report()

  /// Reads a node's file again and resolves everything in it. Nothing for a node of which not
  /// everything is known: what it lacks was said by `FleetResolution`. Of salvaged profiles, nothing only for a
  /// node of which it is not known how it is reached.
  public static func resolve(_ name: Name, in context: FleetContext) -> Checked<ResolvedNode> {
    let isSalvaged: Bool = context.profiles.reading == .salvaging
    guard let file = context.profiles.file(of: name), let entry = context.entry(name),
      isSalvaged || !context.incomplete.contains(name)
    else { return Checked(nil) }
    let document = ProfileDocument.read(file)
    var bases = context.bases
    let composition = document.tree.map { ComposedNode.compose($0, in: context.profiles, &bases) }
    guard let digest = document.digest, let composition, let composed = composition.value
    else { return Checked(nil, document.report) }
    guard isSalvaged || context.awaitsHardware || !composed.openDisk.hasErrors else {
      return Checked(nil, composed.openDiskFindings)
    }
    var resolution = NodeResolution(
      context: context, composed: composed, entry: entry, folder: file.folder)
    if isSalvaged {
      resolution.doubts = NodeDoubts(
        composed, own: document.damage, composition: composition.report, in: context)
      guard !resolution.doubts.access.hasErrors else { return Checked(nil, resolution.doubts.access) }
    }
    let fresh: NodeResolution = resolution
    var node = resolution.resolve()
    if resolution.needsDraft, let draft = node {
      resolution = fresh
      resolution.draft = draft
      node = resolution.resolve()
    }
    let digests = ([digest] + resolution.included).map(\.description)
    let inputs = digests.count == 1 ? digest : SHA256.digest(of: Array(digests.joined(separator: " ").utf8))
    return Checked(
      node.map {
        ResolvedNode(
          node: $0, inputDigest: inputs, source: file.source, doubts: resolution.doubts,
          hasOpenDisk: composed.openDisk.hasErrors)
      }, resolution.report)
  }

  private init(
    context: FleetContext, composed: ComposedNode, entry: NodeEntry, folder: ProfileFolder
  ) {
    self.context = context
    self.composed = composed
    self.entry = entry
    self.folder = folder
  }

  private var tree: YAMLNode { composed.tree }

  private mutating func resolve() -> Node? {
    let ownName = DomainName(entry.name.value.description).map { Sourced($0, entry.name.origin) }
    guard let hostName = entry.hostName ?? ownName else { return nil }
    let settings = NodeSettings(
      tree: tree, entry: entry, fleet: context.fleet, fullName: context.fleet.fullName(of: entry))
    var node = Node(
      name: entry.name, hostName: hostName, fullName: context.fleet.fullName(of: entry),
      fleet: context.fleet.name.value,
      hostID: settings.hostID, mode: context.fleet.mode(of: entry), target: settings.target,
      access: settings.access,
      firstBoot: settings.firstBoot, machine: settings.machine)
    node.compatibility = context.fleet.compatibility
    node.roles = composed.roles
    node.clusterRole = settings.clusterRole(of: composed.roles)
    node.outputs = settings.outputs(isNixOS: composed.isNixOS)
    if context.fleet.hasOwnFlake {
      node.ownConfiguration = tree.text("configuration") ?? entry.name.map(\.description)
      node.outputs = [.nixos]
      node.firstBoot.isEnabled = Sourced(false, .standard("flake"))
    }
    node.links = links()
    node.unmanagedAddresses = unmanagedAddresses()
    let diskDecoder = DiskDecoder(settings: tree, secrets: context.fleet.secrets)
    node.disk = diskDecoder.decodeLayout(allowingUnknownHardware: context.awaitsHardware)
    node.disk?.isForNixOS = composed.isNixOS
    node.ownDisks = diskDecoder.decodeDiskoFile()
    if let file = node.ownDisks?.file, let text = include(file, as: "disko file") {
      let module = ownModule(file)
      node.ownDisks?.text = text
      node.ownDisks?.module = module.files.count > 1 ? module : nil
    }
    node.netboot = settings.netboot
    node.power = settings.power
    node.sysctl = settings.sysctl
    if !context.fleet.hasOwnFlake { UnmanagedNetworks.allowEarlyBinding(on: &node) }
    node.kernelModules = tree["kernel"]?.list("modules") { $0 } ?? []
    node.bootModules = tree["kernel"]?.list("boot-modules") { $0 } ?? []
    node.kernelArguments = tree["kernel"]?.list("arguments") { $0 } ?? []
    node.packages = tree.list("packages") { $0 }
    node.replacedPackages = tree.list("replaces-packages") { $0 }
    node.mirrors = settings.mirrors
    node.hasNetworkFiles = tree.boolean("networkd", default: false, named: "node.networkd")
    node.firewall = tree.sourced("firewall", Grammar.truth)
    report.merge(settings.report)
    if composed.isNixOS { node.ownModules = tree.list("nix") { $0 }.map { ownModule($0) } }
    node.hardware = tree.text("facter").flatMap { hardware($0) }
    let secretsDirectory = settings.secretsDirectory(isNixOS: composed.isNixOS)
    report.merge(settings.addConsolePassword(to: &node, in: secretsDirectory))
    for service in composed.services {
      let before: Int = report.diagnostics.count
      add(service, to: &node, secretsDirectory)
      // A path under a password's name is still the value that the node has.
      if report.diagnostics[before...].contains(where: {
        $0.severity == .error && $0.code != IntentRules.pathAsSecret.code
      }) {
        doubts.services.insert(service.value)
      }
    }
    markDependencies(of: &node)
    report.merge(ReloadCheck.report(on: node))
    if node.target.hasApt { node.repositories = repositories() }
    let promised = promises(of: node)
    node.disk?.state = promised
    nameMembersInRequiredNetworks(of: node)
    node.memberships = memberships()
    report.merge(BackupCheck(node, in: context).report)
    if let backup = ClusterBackup(node, in: networkEvaluation) {
      report.merge(backup.report)
      backup.configure(&node)
    }
    node.hosts = hosts()
    node.neighbours = neighbours(of: node)
    node.accounts = accounts(of: node)
    node.clusterConfig = clusterConfig(for: node, secretsDirectory)
    report.merge(settings.addHostKey(to: &node, secretsDirectory: secretsDirectory))
    joinDeliveries(of: &node)
    report.merge(settings.powerReport(on: node))
    return node
  }

  // MARK: Included files

  /// The directory to which a path in a profile is relative. A fleet that uses another one may bring the file itself.
  private func folder(of path: Sourced<String>) -> ProfileFolder {
    let own = context.profiles.folders[0]
    let folder = path.span.flatMap { context.profiles.folder(of: $0.source) } ?? folder
    let isThere = folder !== own && ((try? HostFile.status(folder.path + "/" + path.value)) ?? nil) != nil
    return isThere ? folder : own
  }

  private mutating func ownModule(_ path: Sourced<String>) -> OwnModule {
    let folder = folder(of: path)
    let found = context.ownModules.read(path.value, in: folder)
    for flaw in found.flaws {
      report.add(Diagnostic(flaw.rule, flaw.message, at: path.span, help: flaw.help))
    }
    included += found.files.map { SHA256.digest(of: Array("\($0.path) \($0.isExecutable) ".utf8) + $0.bytes) }
    // Files of two fleets may have the same path.
    let place = folder.prefix.isEmpty ? "own/" : "used/"
    return OwnModule(
      path: path, place: place + path.value,
      files: found.files.map {
        OwnModule.File(path: place + $0.path, bytes: $0.bytes, isExecutable: $0.isExecutable)
      })
  }

  /// What a profile includes must be a file of the fleet's folder, as payloads must.
  private mutating func include(_ path: Sourced<String>, as what: String) -> [UInt8]? {
    let folder = folder(of: path)
    do throws(HostError) {
      let bytes = try HostFolder(folder.path).openBelow(path.value).readAll(limit: ProfileLimits.fileBytes)
      included.append(SHA256.digest(of: bytes))
      return bytes
    } catch {
      let message =
        error.isAbsence
        ? "\(what) \(path.value) does not exist"
        : error.isLackOfSpace
          ? "\(what) \(path.value) is larger than 1 MiB"
          : "\(what) \(path.value) is not a regular file in the fleet's directory"
      report.add(
        Diagnostic(
          ProfileRules.unreadable, message, at: path.span,
          help: "copy the file itself to \(folder.shown(path.value))"))
      return nil
    }
  }

  private mutating func repositories() -> [Repository] {
    context.profiles.fleet.named("repositories").compactMap { name, tree in
      guard let path = tree.text("key"), let key = include(path, as: "key") else { return nil }
      let decoded: Checked<Repository> = RepositoryDecoder.decodeRepository(named: name, from: tree, key: key)
      report.merge(decoded.report)
      return decoded.value
    }
  }

  private mutating func hardware(_ path: Sourced<String>) -> HardwareReport? {
    guard let span = path.span, let bytes = include(path, as: "hardware report") else { return nil }
    let prefix = folder(of: path).prefix
    do throws(HardwareReading.Failure) {
      return try HardwareReading.report(bytes, at: path.map { prefix + $0 }, source: span.source)
    } catch {
      report.add(
        Diagnostic(
          ProfileRules.noHardwareReport, "\(path.value) is not a nixos-facter report: \(error.reason)",
          at: span,
          help: "run `nixos-facter` as root on the machine and save its output there"))
      return nil
    }
  }

  // MARK: Services

  private mutating func add(_ name: Sourced<Name>, to node: inout Node, _ secretsDirectory: TargetPath) {
    guard let checked = NodeTemplates.template(of: name.value, on: composed, context),
      let template = checked.value
    else { return }
    // Where nothing is overridden, the fleet pass has reported what the template is wrong in.
    if composed.changes(name.value) { report.merge(checked.report) }
    let parameters = ParameterResolution.resolve(template, settings: tree)
    let unfit = ServiceShape.report(on: template, of: node)
    report.merge(unfit)
    guard !unfit.hasErrors else { return }
    checkPrograms(template.fixed.programs, on: node.target)
    var evaluation = Evaluation(
      context: context, entry: entry, role: node.clusterRole, service: template.fixed,
      parameters: parameters.value ?? [:])
    evaluation.isNixOS = composed.isNixOS
    evaluation.peerNetworks = peerNetworks
    evaluation.draft = draft
    let names = certificateNames ?? alternativeNames(node)
    certificateNames = names
    let resolution = ServiceResolution(
      template: template, evaluation: evaluation, secretsDirectory: secretsDirectory,
      certificateNames: CertificateNames(hostNames: names.names, addresses: names.addresses)
    ).resolve()
    report.merge(resolution.evaluation.report)
    let service = resolution.evaluation.service
    if composed.changes(name.value), let declared = context.templates[name.value] {
      report.merge(
        PeerListCheck.report(on: service, declared: declared, evaluation: resolution.evaluation))
    }
    needsDraft = needsDraft || resolution.evaluation.needsDraft
    namedPeers.formUnion(resolution.evaluation.namedPeers)
    peerNetworks = resolution.evaluation.peerNetworks
    node.deliveries += resolution.deliveries
    node.services.append(service)
  }

  private func markDependencies(of node: inout Node) {
    // The node's overrides may add dependencies that the fleet's services lack.
    let local = node.services.flatMap { $0.possibleDataStores(under: context.fleet.compatibility) }
    for index in node.services.indices {
      let name = node.services[index].name.value
      node.services[index].isDependency = context.possibleDataStores.contains(name) || local.contains(name)
    }
  }

  /// A payload is one file for all nodes, and they may have different processors.
  private mutating func checkPrograms(_ programs: [Program], on target: Target) {
    for payload in programs.compactMap(\.payload) {
      guard let architecture = payload.architecture, architecture != target.architecture.value else {
        continue
      }
      report.add(
        Diagnostic(
          MeaningRules.payloadUnusable,
          "payload \(payload.path.value) is a program for \(architecture.rawValue), not \(target.architecture.value.rawValue)",
          at: payload.path.span,
          related: target.architecture.span.map { [Label("the node's architecture", at: $0)] } ?? [],
          help: "build it for \(target.architecture.value.rawValue), or set target.architecture of the node",
          node: entry.name.value.description))
    }
  }

  /// What services keep, where they say how much.
  private func promises(of node: Node) -> [DiskRequest.State] {
    node.services.flatMap { service in
      service.state.compactMap { state in
        guard let size = state.size, let path = TargetPath(state.hostPath.value) else { return nil }
        return DiskRequest.State(path: path, size: size)
      }
    }.sorted { $0.path < $1.path }
  }

  private func alternativeNames(_ node: Node) -> (names: [String], addresses: [IPAddress]) {
    let isAskedLocally = composed.services.contains { context.secureOnLoopback.contains($0.value) }
    return (
      Set([node.hostName.value.description, node.fullName] + (isAskedLocally ? ["localhost"] : [])).sorted(),
      Set(entry.addresses.map(\.address.value)).sorted()
    )
  }

  // MARK: Network

  private func links() -> [Link] {
    let written: [Link] = composed.linkNodes.compactMap { name, node in
      var addresses: [LinkAddress] = []
      var automatic: [Link.AutomaticAddress] = []
      for (network, address) in node.nodeAddresses {
        guard let known = context.fleet.networks[network.value], known.isManaged else { continue }
        switch address.value {
        case .fixed(let value, let prefix):
          addresses.append(
            LinkAddress(network: known, address: Sourced(value, address.origin), ownPrefix: prefix))
        case .automatic(let method):
          automatic.append(
            Link.AutomaticAddress(network: known, method: Sourced(method, address.origin)))
        }
      }
      let mtu =
        node.integer("mtu")
        ?? (addresses.map(\.network) + automatic.map(\.network)).compactMap(\.mtu).min { $0.value < $1.value }
      let kind: Link.Kind =
        if let mac = node.sourced("mac", MACAddress.init) {
          .ethernet(mac)
        } else if node["bond"] != nil {
          .bond(
            members: node.list("bond", MACAddress.init),
            mode: node.text("mode") ?? Sourced("active-backup", .standard("bond.mode")))
        } else if let id = node.integer("vlan"), let parent = node.sourced("on", Name.init) {
          .vlan(id: id, on: parent)
        } else if node["bridge"] != nil {
          .bridge(members: node.list("bridge", Name.init))
        } else {
          .unmanaged
        }
      var link = Link(name: name, kind: kind, addresses: addresses, mtu: mtu)
      link.automatic = automatic
      guard tree["links"] == nil, context.fleet.networks[name.value]?.isManaged == false else { return link }
      // The one link of a node without `links` is named after its first managed network.
      if link.networks.isEmpty, case .unmanaged = kind { return nil }
      let managed = node.named("addresses").first { context.fleet.networks[$0.name.value]?.isManaged == true }
      link.name = managed?.name ?? name
      return link
    }
    return LinkSizes.completed(written)
  }

  private func unmanagedAddresses() -> [LinkAddress] {
    entry.addresses.compactMap { item in
      guard let network = context.fleet.networks[item.network], !network.isManaged else { return nil }
      return LinkAddress(network: network, address: item.address, ownPrefix: item.prefix.map(Int.init))
    }
  }

  /// Lets the names of a group's other members lead into the unmanaged network in which their service listens, or into
  /// the network whose addresses it admits.
  private mutating func nameMembersInRequiredNetworks(of node: Node) {
    for service in node.services where context.group(of: service.name.value) != nil {
      let ports = service.ports.filter { $0.network != nil || !$0.sources.isEmpty }
      guard !ports.isEmpty, ports.allSatisfy({ $0.network == nil || node.isInUnmanagedNetwork($0) }) else {
        continue
      }
      let evaluation = networkEvaluation
      for index in context.runners[service.name.value] ?? [] {
        let member = context.fleet.roster[Int(index)]
        guard member.name.value != entry.name.value, peerNetworks[member.name.value] == nil else { continue }
        peerNetworks[member.name.value] =
          ports.compactMap { evaluation.requiredNetwork(for: $0, on: member) }.first
      }
    }
  }

  /// An evaluation without a service, which tells how this node reaches others.
  private var networkEvaluation: Evaluation {
    var evaluation = Evaluation(
      context: context, entry: entry, role: "", service: Service.nobody(entry.name), parameters: [:])
    evaluation.peerNetworks = peerNetworks
    return evaluation
  }

  private func memberships() -> [Membership] {
    let evaluation = networkEvaluation
    return context.fleet.groups.values.sorted { $0.name.value < $1.name.value }.compactMap { group in
      let votes = group.voters.contains { $0.value == entry.name.value }
      guard votes || entry.services.contains(group.service.value) else { return nil }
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

  /// This node, everyone it is a member with, and whom its services call by name. Not the whole fleet: a hosts file of
  /// all on all would grow with the square of the fleet.
  private func hosts() -> [HostsEntry] {
    let memberships = memberships()
    let names = memberships.reduce(into: namedPeers.union([entry.name.value])) { names, membership in
      names.formUnion(membership.initialPeers.map(\.node) + [membership.group.leader.value])
      names.formUnion(joined(membership))
    }
    let evaluation = networkEvaluation
    return names.sorted().compactMap { name in
      let isOnlyForProbes = name == entry.name.value && memberships.isEmpty && !namedPeers.contains(name)
      let wanted = isOnlyForProbes ? firstManagedNetwork : peerNetworks[name]?.value
      guard let peer = context.entry(name),
        let common = evaluation.commonNetwork(with: peer, wanted: wanted)
          ?? (namedPeers.contains(name) ? evaluation.publicNetwork(of: peer, wanted: wanted) : nil),
        common.network.names.value == .hostsFile, let address = peer.address(in: common.network.name.value)
      else { return nil }
      let host = peer.host.value
      let full = context.fleet.fullName(of: peer)
      return HostsEntry(address: address, names: full == host ? [host] : [full, host])
    }
  }

  /// The network to which the node's name leads unless a service needs another, so that no probe waits for a tunnel.
  private var firstManagedNetwork: Name? {
    (entry.addresses.map(\.network) + entry.automatic.map(\.network)).first {
      context.fleet.networks[$0]?.isManaged == true
    }
  }

  /// The members of a group that are not voters: they joined it, and then take part. In a large group only voters know
  /// them all.
  private func joined(_ membership: Membership) -> [Name] {
    let members = context.runners[membership.group.service.value] ?? []
    guard membership.votes || members.count <= Self.largestGroupOfAll else { return [] }
    return members.map { context.fleet.roster[Int($0)].name.value }
  }

  /// Without a block, only the roster says who is in a network. A large fleet has to do with the hosts file.
  private func neighbours(of node: Node) -> [IPAddress] {
    let networks = Set(node.addresses.filter { $0.network.block == nil }.map(\.network.name.value))
    guard !networks.isEmpty, context.fleet.roster.count <= Self.largestGroupOfAll else { return [] }
    return context.fleet.roster.flatMap(\.addresses).filter { networks.contains($0.network) && !$0.isFurther }
      .map(\.address.value)
  }

  private static let largestGroupOfAll = 100

  // MARK: Secrets and accounts

  private func accounts(of node: Node) -> [Account] {
    var accounts: [AccountName: Account] = [:]
    // The user of an existing unit comes with its package.
    for service in node.services where service.existingUnit == nil {
      if case .account(let name) = service.identity, name.value != .root {
        accounts[name.value] = Account(name: name, home: service.workingDirectory?.value)
      }
    }
    return accounts.values.sorted { $0.name.value.description < $1.name.value.description }
  }

  /// One delivery for each path; certificates that several services share get all their usages and names.
  private mutating func joinDeliveries(of node: inout Node) {
    var requests: [CertificateRequest] = []
    let place = { (request: CertificateRequest) in
      requests.firstIndex { $0.authority == request.authority && $0.name == request.name }
    }
    for request in node.deliveries.compactMap(\.reference.request) {
      if let index = place(request) { requests[index].cover(request) } else { requests.append(request) }
    }
    var joined: [TargetPath: Delivery] = [:]
    for var delivery in node.deliveries {
      if let index = delivery.reference.request.flatMap(place) {
        delivery.reference = delivery.reference.with(requests[index])
      }
      if let other = joined[delivery.path.value], other.reference != delivery.reference {
        report.add(
          Diagnostic(
            MeaningRules.conflictingDelivery, "two files would be delivered to \(delivery.path.value)",
            at: delivery.path.span ?? entry.name.span,
            related: other.path.span.map { [Label("the other one is here", at: $0)] } ?? [],
            help: "use a different path for each", node: entry.name.value.description))
      }
      joined[delivery.path.value] = delivery
    }
    node.deliveries = joined.values.sorted { $0.path.value < $1.path.value }
    let configurations = node.services.flatMap { service in
      service.files.map(\.path) + [service.environmentFile?.path].compactMap { $0 }
    }
    let password = node.access.consolePassword.flatMap { password in password.hash?.map { _ in password.path }
    }
    for path in configurations + [node.clusterConfig?.path, password].compactMap({ $0 }) {
      guard let delivery = joined[path.value] else { continue }
      report.add(
        Diagnostic(
          MeaningRules.conflictingDelivery,
          "a secret or certificate would also be delivered to \(path.value)",
          at: path.span ?? entry.name.span,
          related: delivery.path.span.map { [Label("it is declared here", at: $0)] } ?? [],
          help: "use a different path for each", node: entry.name.value.description))
    }
  }

  // MARK: cluster-config.json

  private func clusterConfig(for node: Node, _ secretsDirectory: TargetPath) -> ClusterConfig? {
    guard let config = context.profiles.fleet["cluster-config"],
      let primary = config.sourced("primary", Name.init)
    else { return nil }
    let raftPort = config["raft-port"]?.sourced(Name.init)?.value ?? Name("raft")
    var members: [ClusterConfig.Member] = []
    for groupName in config.list("groups", Name.init) {
      guard let group = context.fleet.groups[groupName.value],
        let service = node.services.first(where: { $0.name.value == group.service.value }),
        let join = service.join,
        let raft = raftPort.flatMap({ port in service.ports.first { $0.name.value == port } })
      else { continue }
      let peers = (entry.initialPeers[group.name.value] ?? group.voters).map { voter in
        voter.map { name in
          let host = context.entry(name)?.host.value ?? name.description
          return "\(host):\(raft.number.value)"
        }
      }
      members.append(
        ClusterConfig.Member(
          service: service.name.value, leaderURL: join.leaderURL, raftAddress: join.raftAddress,
          initialPeers: peers))
    }
    let primaryService = context.fleet.groups[primary.value]?.service.value ?? primary.value
    guard members.contains(where: { $0.service == primaryService }) else { return nil }
    let standard = secretsDirectory.appending("cluster-config.json").map {
      Sourced($0, Origin.standard("cluster-config.path"))
    }
    guard let path = config.sourced("path", TargetPath.init) ?? standard else { return nil }
    let fleet = context.fleet.name
    var clusterConfig = ClusterConfig(
      path: path,
      role: Sourced(node.clusterRole, tree["cluster-role"]?.origin ?? .standard("cluster-config.role")),
      clusterName: fleet.map(\.description), primary: primaryService, members: members,
      tls: config.sourced("tls", Name.init).flatMap { tls(of: node, authority: $0.value) })
    clusterConfig.webhook = config.text("webhook")
    return clusterConfig
  }

  private func tls(of node: Node, authority: Name) -> ClusterConfig.TLS? {
    var paths: (authority: TargetPath?, certificate: TargetPath?, key: TargetPath?)
    for delivery in node.deliveries {
      switch delivery.reference {
      case .authorityCertificate(authority): paths.authority = delivery.path.value
      case .certificate(let request) where request.authority == authority:
        paths.certificate = delivery.path.value
      case .certificateKey(let request) where request.authority == authority: paths.key = delivery.path.value
      default: break
      }
    }
    guard let ca = paths.authority, let certificate = paths.certificate, let key = paths.key else {
      return nil
    }
    return ClusterConfig.TLS(authorityPath: ca, certificatePath: certificate, keyPath: key)
  }
}

extension CertificateRequest {
  fileprivate mutating func cover(_ other: CertificateRequest) {
    guard self != other else { return }
    usages = Set(usages + other.usages).sorted { $0.rawValue < $1.rawValue }
    names = Set(names + other.names).sorted()
    addresses = Set(addresses + other.addresses).sorted()
  }
}

extension SecretReference {
  /// The request of a certificate or its key.
  fileprivate var request: CertificateRequest? {
    switch self {
    case .certificate(let request), .certificateKey(let request): request
    default: nil
    }
  }

  fileprivate func with(_ request: CertificateRequest) -> SecretReference {
    if case .certificate = self { return .certificate(request) }
    return .certificateKey(request)
  }
}

extension Service {
  /// A service that only stands for its node.
  fileprivate static func nobody(_ name: Sourced<Name>) -> Service {
    let standard = Origin.standard("node")
    let time = Sourced(TimeSpan.seconds(1), standard)
    return Service(
      name: name, unitName: Sourced("", standard), description: Sourced("", standard),
      start: StartPolicy(
        kind: Sourced(.exec, standard), estimate: time, timeout: time, stopTimeout: time,
        restart: Sourced(.always, standard), restartDelay: time, pidFile: nil), identity: .dynamic(standard),
      sandbox: Sandbox(preset: Sourced("none", standard), exceptions: []))
  }
}
