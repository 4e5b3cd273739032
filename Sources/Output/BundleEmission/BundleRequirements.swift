public import Bundles
import Diagnostics
import Digests
import Encodings
public import FleetModel

/// What a node must have for its bundle, as the manifest says it.
struct BundleRequirements {
  let node: Node
  let fleet: Fleet

  /// The manifest without files, units and attestations.
  func manifest(
    toolVersion: String, fingerprint: (SecretReference) -> SHA256Digest?
  ) -> BundleManifest {
    var manifest = BundleManifest(
      version: fleet.release.version.value, sequence: fleet.release.sequence.value,
      epoch: fleet.release.epoch.value, toolVersion: toolVersion, target: target,
      formsQuorum: formsQuorum, setDigest: setDigest(fingerprint))
    manifest.commands = node.requiredCommands
    manifest.kernelModules = Set(node.kernelModules.map(\.value)).sorted()
    manifest.kernelSettings = Set(node.sysctl.map(\.key)).sorted()
    manifest.mounts = mounts
    manifest.secrets = node.deliveries.map { delivery in
      BundleManifest.Secret(
        path: delivery.path.value.relative, mode: delivery.mode.bits,
        owner: delivery.owner.description, isPrivate: delivery.reference.isPrivate,
        fingerprint: fingerprint(delivery.reference), certificate: certificate(of: delivery))
    }
    // A webhook is a secret more often than not. NixOS reads root's password by itself.
    let built = node.builtSecrets.filter { !node.target.isNixOS || $0 != node.access.consolePassword?.path }
    manifest.secrets += built.map { path in
      BundleManifest.Secret(
        path: path.relative, mode: 0o600, owner: AccountName.root.description, isPrivate: true,
        fingerprint: nil)
    }
    if node.machine.memory.span != nil { manifest.memory = Int(clamping: node.machine.memory.bytes) }
    manifest.hasStrictLibrarySearch = true
    manifest.users = users
    if !node.target.isNixOS { manifest.host = host }
    manifest.baseline = node.baseline
    manifest.ports = node.services.flatMap(node.portRows)
    manifest.spaces = node.services.flatMap { service in
      service.state.compactMap { state in
        state.size.map {
          BundleManifest.Space(path: "var/lib/" + state.path.value, bytes: $0.value.bytes)
        }
      }
    }
    manifest.quorums = node.memberships.map { membership in
      BundleManifest.Quorum(
        group: membership.group.name.value.description, unit: unit(of: membership.group),
        size: membership.group.voters.count, need: membership.group.majority,
        votes: membership.votes)
    }
    let countedGroups = manifest.countedQuorums.map(\.group)
    manifest.peers = node.memberships.flatMap { peers(of: $0, countedGroups: countedGroups) }
    return manifest
  }

  /// The file systems that must be mounted. On NixOS, they include those of further disks.
  private var mounts: [BundleManifest.Mount] {
    guard let disk = node.disk else { return [] }
    let volumes = node.target.isNixOS || disk.layout.value == .custom ? disk.mountedVolumes : disk.volumes
    return volumes.map { volume in
      let bytes: UInt64 = if case .bytes(let count) = volume.size.value { count.bytes } else { 0 }
      return BundleManifest.Mount(path: volume.mountPoint.value, format: volume.format.value, bytes: bytes)
    }
  }

  private var host: BundleManifest.HostChanges {
    var host: BundleManifest.HostChanges = .init()
    if node.target.hasApt {
      host.packages = node.allPackages.map(\.value)
      host.removable = Set(node.allReplacedPackages.map(\.value)).sorted()
    }
    if node.outputs.contains(.units) {
      host.masks = Set(node.services.flatMap(\.replacedUnits).map(\.value)).sorted()
      host.states = node.services.flatMap { service -> [BundleManifest.State] in
        switch service.kind {
        // Units and tmpfiles.d name them.
        case .generated, .files: []
        case .existing, .container:
          service.statePaths.map {
            BundleManifest.State(path: "var/lib/" + $0, unit: service.unit, user: service.user?.description)
          }
        }
      }
    }
    // On NixOS, the bundle only checks the node, and `deploy` itself looks after the data.
    if !node.target.isNixOS { host.restorable = node.restoreScopes.flatMap(\.data) }
    if !host.restorable.isEmpty { host.keptMounts = node.disk?.keptMountPoints ?? [] }
    guard node.outputs.contains(.files) else { return host }
    host.containers = node.services.compactMap { $0.container?.launcher.relative }
    host.madeFiles = node.services.flatMap(\.files).filter(\.isMadeOnNode).map(\.path.value.relative)
    if node.timeZone != nil { host.madeFiles.append(BundleManifest.HostBaseline.timeZoneFile) }
    host.oneWayTasks = node.services.flatMap { service in service.tasks.filter(\.isOneWay).map(service.stamp)
    }
    host.logins = node.logins.flatMap { login in
      login.keys.map { Self.login(of: login.name.value, with: $0.value) }
    }
    return host
  }

  /// Named as `ssh-keygen -l` names it. A manifest is ASCII.
  private static func login(of user: AccountName, with line: String) -> BundleManifest.Login {
    let key: LoginKey = LoginKey(line)
    return BundleManifest.Login(
      user: user.description, key: key.digits, label: String(key.label.map { $0.isASCII ? $0 : "?" }))
  }

  /// What a delivered certificate is asked for: the request that it is minted from, or the names that a given one declares.
  private func certificate(of delivery: Delivery) -> BundleManifest.Certificate? {
    let path = { (reference: SecretReference) in
      node.deliveries.first { $0.reference == reference }?.path.value.relative
    }
    switch delivery.reference {
    case .certificate(let request):
      return BundleManifest.Certificate(
        names: request.names + request.addresses.map(\.description), usages: request.usages.map(\.rawValue),
        key: path(.certificateKey(request)), authority: path(.authorityCertificate(request.authority)))
    case .givenCertificate(let name, let scope):
      return BundleManifest.Certificate(
        names: fleet.secrets[name]?.names.map(\.value) ?? [], usages: [], key: path(.givenKey(name, scope)),
        authority: nil)
    default: return nil
    }
  }

  /// What all nodes of the set agree in: the release, the groups with their voters, and the authorities. Nodes
  /// are not enumerated: with thousands of them each bundle would cost as much as the fleet.
  private func setDigest(_ fingerprint: (SecretReference) -> SHA256Digest?) -> SHA256Digest {
    let release = fleet.release
    // A commit shares its sequence with its changes, and with others of that second. `deploy` tells which is the later one.
    guard release.commit == nil else {
      return SHA256.digest(of: Array("imagegen/set/git\0\(fleet.name.value)".utf8))
    }
    var words = [
      "imagegen/set/1", fleet.name.value.description, release.version.value, "\(release.sequence.value)",
      "\(release.epoch.value)", fleet.domain?.value.description ?? "", "\(fleet.formed.value)",
    ]
    for name in fleet.groups.keys.sorted() {
      guard let group = fleet.groups[name] else { continue }
      words.append("group \(name) \(group.service.value) \(group.voters.map(\.value.description).sorted())")
    }
    for name in fleet.authorities.keys.sorted() {
      words.append("authority \(name) \(fingerprint(.authorityCertificate(name))?.description ?? "")")
    }
    return SHA256.digest(of: Array(words.joined(separator: "\0").utf8))
  }

  /// A new cluster starts with a majority at once: one voter after the other would wait for ever.
  private var formsQuorum: Bool {
    !fleet.formed.value && node.mode.value == .bootstrap
      && node.memberships.contains { $0.votes && $0.group.majority > 1 }
  }

  private var target: BundleManifest.Target {
    let (system, version) =
      switch node.target.system.value {
      case .nixos(let stateVersion): ("nixos", stateVersion)
      case .distribution(let id, let version): (id, version)
      }
    return BundleManifest.Target(
      node: node.name.value.description, fleet: node.fleet.description,
      architecture: node.target.architecture.value.rawValue, system: system,
      systemVersion: version, systemdVersion: node.target.leastSystemdVersion)
  }

  /// Accounts that are made, and those that services name and must find.
  private var users: [BundleManifest.User] {
    let people = node.target.hasApt ? node.access.admins.map(\.name) + node.access.users.map(\.name) : []
    let made = Set((node.accounts.map(\.name) + people).map(\.value.description))
    var named = Set(node.pathEntries.compactMap(\.directoryRights?.owner?.description))
    for service in node.services {
      if let user = service.user { named.insert(user.description) }
      for file in service.downloads { named.insert(file.owner.description) }
      for file in service.files { named.insert(file.owner.value.description) }
      if let file = service.environmentFile { named.insert(file.owner.value.description) }
    }
    for delivery in node.deliveries { named.insert(delivery.owner.description) }
    named.remove(AccountName.root.description)
    return made.union(named).sorted().map {
      BundleManifest.User(name: $0, isMade: made.contains($0))
    }
  }

  /// Returns the other voters at the ports for their peers, and also at their other TCP ports if they are to be counted.
  private func peers(of membership: Membership, countedGroups: [String]) -> [BundleManifest.Peer] {
    let group = membership.group.name.value.description
    return membership.initialPeers.filter { $0.node != node.name.value }.flatMap { voter in
      voter.endpoints.compactMap { endpoint in
        let port = endpoint.port
        let isForPeers = port.isForPeers(like: node)
        guard isForPeers || port.transport == .tcp && countedGroups.contains(group) else { return nil }
        var peer = BundleManifest.Peer(
          node: voter.node.description, host: endpoint.address?.description ?? voter.hostName + domain,
          transport: port.transport.rawValue, port: Int(port.number.value.value))
        peer.group = group
        return peer
      }
    }
  }

  /// The fleet's domain with a dot in front; empty where it has none.
  private var domain: String { fleet.domain.map { ".\($0.value)" } ?? "" }

  private func unit(of group: QuorumGroup) -> String {
    let service = node.services.first { $0.name.value == group.service.value }
    return service?.unit ?? "\(group.service.value).service"
  }
}

extension BundleManifest.Probe {
  /// A service's probe as the manifest says it.
  public init(_ probe: Health.Probe) {
    let kind: Kind =
      switch probe.kind {
      case .tcp(let port): .tcp(port: Int(port.value.value))
      case .http(let url, _, let fields, let body):
        .http(url: url.value, fields: fields, body: body)
      case .dns(let port, let name, let answer):
        .dns(port: Int(port.value.value), name: name, answer: answer?.description)
      case .command(let words): .command(words.map(\.value))
      }
    self.init(kind, quorum: probe.quorum?.description)
    statuses = probe.statuses.map(\.value)
    followsRedirects = probe.followsRedirects
    headers = probe.headers.map { ($0.name, $0.value.value) }
    address = probe.address?.description
  }
}

extension Node {
  /// The ports of one of its services, as the manifest says them.
  public func portRows(of service: Service) -> [BundleManifest.Port] {
    service.ports.map { port in
      let address = port.network.flatMap { network in
        allAddresses.first { $0.network.name.value == network.value }
      }
      // A manifest has the `host` of a probe at its port, where the node demands an address of its own.
      let asked: BundleManifest.Probe? = [service.health.ready, service.health.live].compactMap {
        $0.map { BundleManifest.Probe($0) }
      }.first { (probe: BundleManifest.Probe) -> Bool in
        allAddresses.contains { $0.address.value.description == probe.address }
          && probe.port?.number == Int(port.number.value.value)
          && probe.port?.transport == port.transport.rawValue
      }
      var row: BundleManifest.Port = BundleManifest.Port(
        transport: port.transport.rawValue, number: Int(port.number.value.value),
        address: address?.address.value.description ?? asked?.address, unit: service.unit)
      row.socket = port.socket?.unit
      row.lastNumber = port.lastNumber.map { Int($0.value) }
      row.isAddressUnmanaged = unmanagedAddresses.contains { $0.address.value.description == row.address }
      return row
    }
  }

  /// Programs that probes run, and curl where one asks over HTTPS or a first-boot step does.
  public var requiredCommands: [String] {
    var found = Set<String>()
    if stepsSpeakHTTPS { found.insert("curl") }
    let hasTwinPorts: Bool = services.contains { $0.twin != nil && !$0.ports.isEmpty }
    if !target.isNixOS, hasFirewall.value || hasTwinPorts { found.insert("nft") }
    if !target.isNixOS, access.consolePassword != nil { found.insert("chpasswd") }
    if target.hasApt, !access.admins.isEmpty { found.insert("sudo") }
    if services.contains(where: { $0.container != nil }) { found.formUnion(["bash", "podman"]) }
    for probe in services.flatMap({ [$0.health.live, $0.health.ready, $0.health.leader] }) {
      switch probe?.kind {
      case .http(_, let isSecure, _, _): if isSecure { found.insert("curl") }
      case .command(let words): if let first = words.first { found.insert(first.value) }
      case .tcp, .dns, nil: break
      }
    }
    return found.sorted()
  }

  private var stepsSpeakHTTPS: Bool {
    guard firstBoot.isEnabled.value else { return false }
    let servers = services.flatMap { [$0.join?.leaderURL.value, $0.setup?.server] }
    return (servers + [clusterConfig?.webhook?.value]).contains { $0?.hasPrefix("https://") ?? false }
  }
}

extension RestoreScope {
  /// As the node knows it.
  public var data: [BundleManifest.RestorableData] {
    directories.map { .init(directory: $0) }
      + databases.map { service in
        let instance: String? = service.instances.first.map {
          "\(service.unitName.value)@\($0.value).service"
        }
        return .init(database: instance ?? service.unit, directories: service.dataDirectories)
      }
  }
}
