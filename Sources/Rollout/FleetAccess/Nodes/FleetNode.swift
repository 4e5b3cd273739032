internal import Bundles
public import Diagnostics
public import FleetModel
public import NodeConnections
internal import NodeUnits
internal import Pipeline
public import Profiles
internal import ScriptProbes
public import SecretStore

/// A node of a running fleet: how it is reached, and what it should run.
public struct FleetNode: Sendable {
  /// The facts about a service that commands on running nodes need.
  public struct Service: Sendable {
    public let name: Name
    public let units: [String]
    /// The unit that makes the node a member of the service's cluster.
    public let joinUnit: String?
    /// The paths of the service's data, and of the markers that record its membership.
    public let memberFiles: [String]
    public let tasks: [NodeTask]
    @Indirect public private(set) var validation: NodeTask?
    @Indirect public private(set) var profile: FleetModel.Service

    /// Collects the units, data paths and tasks of a service from its profile.
    fileprivate init(_ service: FleetModel.Service, on node: Node, hasProfileErrors: Bool) {
      name = service.name.value
      // A service whose command was left out still has its unit.
      units = hasProfileErrors && service.isFilesOnly ? [service.unit] : service.startedUnits
      joinUnit = service.join != nil && node.firstBoot.isEnabled.value ? service.joinUnit : nil
      let markers = ["joined", "initialized"].map {
        "\(node.firstBoot.stateDirectory.value)/.\(service.name.value)-\($0)"
      }
      memberFiles = (service.state.map(\.path.value) + markers).map { "/var/lib/" + $0 }
      // A script must not run with a variable that is wrong or missing.
      tasks = hasProfileErrors ? [] : service.tasks.map { NodeTask($0, of: service, on: node.nodeSystem) }
      validation = NodeTask(validating: service, on: node.nodeSystem)
      profile = service
    }
  }

  public let name: Name
  /// The address and login with which ssh reaches the node.
  @Indirect public private(set) var host: RemoteHost
  /// The node's full name, `FLEET/NODE`.
  public let identity: String
  /// The names under which the node's host key is pinned.
  @Indirect public private(set) var pins: HostKeyPins.Host
  public let system: any NodeSystem
  /// Whether `build` writes a bundle or a NixOS system for it.
  public let hasRelease: Bool
  /// The architecture as `uname -m` prints it, or `nil` if only the user's flake knows it.
  public let architecture: String?
  /// Whether it joins a cluster that exists.
  public let joinsCluster: Bool
  /// The groups that it votes in.
  public let groups: [QuorumGroup]
  public let services: [Service]
  @Indirect public var secrets: DeliveredSecrets
  /// How long its slowest service may take until it is ready, in seconds.
  public let startSeconds: Int
  /// How long its services may take to stop, one after another, in seconds.
  public let stopSeconds: Int
  @Indirect public private(set) var profile: Node
  /// The parts of the node's profile that errors make unreliable.
  public let doubts: NodeDoubts
  /// Addresses that are reserved for documentation, so that only a host of a lab can have them.
  public let placeholderAddresses: [Sourced<IPAddress>]
  let isInLab: Bool
  /// The release that was built for the node. On NixOS it is `nil` until Nix has evaluated the system.
  @Indirect public var release: BuiltRelease?
  /// The keys that have signed the node's bundle. On NixOS, the bundle stands for the system of the same build.
  public let signers: Set<String>
  /// The installer that answers queries if the node's own cannot read its release. See `NodeQuestion`.
  public var spareInstaller: [UInt8] = []
  /// Whether the node's release is damaged, and counts as absent because the operator wants it replaced.
  public var isDamaged: Bool = false

  /// The limit for the start or stop timeout of one service when timeouts are added up.
  private static let maximumServiceSeconds: Int = 86_400
  /// The time that an activation may take apart from stopping and starting services.
  private static let baseActivationSeconds: Int = 900

  /// Creates a node from its profile, and reads its built release if there is one.
  ///
  /// - Parameter buildDirectory: The fleet's build output, `out/FLEET`.
  init(
    _ node: Node, declaredSecrets: [Name: SecretDeclaration] = [:], buildDirectory: String,
    isInLab: Bool = false, doubts: NodeDoubts = .init()
  ) {
    self.doubts = doubts
    name = node.name.value
    let secrets = DeliveredSecrets(
      node, declaredSecrets: declaredSecrets, extraFilesDirectory: "\(buildDirectory)/\(name)/extra-files")
    self.secrets = secrets
    var host = isInLab ? RemoteHost(inLab: node) : RemoteHost(node)
    host.secretPaths = secrets.files.filter { $0.stored?.isPrivate == true }.map(\.path)
    self.host = host
    self.isInLab = isInLab
    placeholderAddresses = isInLab ? [] : node.allAddresses.map(\.address).filter(\.value.isDocumentation)
    identity = "\(node.fleet)/\(name)"
    pins = HostKeyPins.Host(node)
    architecture = node.ownConfiguration == nil ? node.target.architecture.value.rawValue : nil
    profile = node
    system = node.nodeSystem
    hasRelease = node.outputs.contains(system.output)
    joinsCluster = node.mode.value == .join
    groups = node.memberships.filter(\.votes).map(\.group)
    services = node.services.map { service in
      Service(service, on: node, hasProfileErrors: doubts.services.contains(service.name.value))
    }
    startSeconds = (node.services.map(\.start.timeout.value.milliseconds).max() ?? 0) / 1000
    stopSeconds = node.services.reduce(0) { total, service in
      total + min(service.start.stopTimeout.value.milliseconds / 1000, Self.maximumServiceSeconds)
    }
    let directory = "\(buildDirectory)/\(name)"
    let built = hasRelease ? system.loadRelease(in: directory) : nil
    release = built
    signers = (built ?? BuiltRelease(nodeDirectory: directory))?.signers ?? []
  }

  /// How long it may take to activate a release: its services may stop and start one after another.
  public var activationSeconds: Int {
    Self.baseActivationSeconds + stopSeconds + min(startSeconds, Self.maximumServiceSeconds) * services.count
  }

  /// The ssh keys that its release admits.
  public var loginKeys: [LoginKey] { system.grantedKeys(of: profile).map { LoginKey($0.value) } }

  public var tasks: [NodeTask] { services.flatMap(\.tasks) }

  public var tasksAfterUpdate: [NodeTask] { tasks.filter { $0.declaration.trigger == .afterUpdate } }

  /// Returns the service with which the node takes part in a quorum group.
  public func service(of group: QuorumGroup) -> Service? { services.first { $0.name == group.service.value } }

  /// The services that make the node a member of a cluster.
  public var clusterServices: [Service] {
    services.filter { service in
      service.joinUnit != nil || groups.contains { $0.service.value == service.name }
    }
  }

  /// The units of the cluster services, including those that join a cluster.
  public var clusterUnits: [String] {
    clusterServices.flatMap { $0.units + [$0.joinUnit].compactMap(\.self) }
  }

  /// Returns the units that restart when the secrets at these paths change.
  public func restartedUnits(forSecrets paths: [String]) -> [String] {
    paths.isEmpty
      ? [] : NodeUnits.table(for: profile).effect(ofChanging: paths.map { String($0.dropFirst()) }).restarts
  }

  /// Returns the services that read the secrets at these paths directly.
  public func readers(ofSecrets paths: [String]) -> Set<Name> {
    guard !paths.isEmpty else { return [] }
    let table = NodeUnits.table(for: profile)
    return services(withUnits: paths.flatMap { table.readers(of: String($0.dropFirst())) })
  }

  /// Returns the units that restart together with these services.
  public func restartedUnits(forServices names: Set<Name>) -> [String] {
    let selectedServices = profile.services.filter {
      names.contains($0.name.value) && !$0.isFilesOnly
    }
    let affectedUnits = NodeUnits.table(for: profile).effect(on: selectedServices.map(\.unitFileName))
      .restarts
    return Set(affectedUnits + selectedServices.flatMap(\.startedUnits)).sorted()
  }

  /// Returns the units that systemd stops together with these, because they require them.
  public func dependants(of units: [String]) -> [String] {
    let table = NodeUnits.table(for: profile)
    let files = table.units.filter { $0.startedNames.contains(where: units.contains) }.map(\.name)
    return table.effect(on: files).restarts.filter { !units.contains($0) }
  }

  /// The services that it requires of other nodes.
  public var remoteDependencies: [Name] {
    profile.services.flatMap(\.dependencies).filter(\.isRemote).map(\.service.value)
  }

  /// The query for the node's packages, outdated processes and scheduled tasks.
  public var upkeepQuery: NodeUpkeep.Question {
    var query = NodeUpkeep.Question()
    query.tasks = profile.services.flatMap { service in
      service.tasks.filter { $0.schedule != nil }.map(service.unitName)
    }
    guard profile.target.hasApt else { return query }
    query.asksForSuites = SecurityUpdates(of: profile) != nil
    query.units = profile.services.flatMap { service in
      service.startedUnits.map { ($0, service.packages.map(\.value)) }
    }
    query.packages = profile.allPackages.map(\.value)
    return query
  }

  /// Returns the services that own at least one of these units.
  public func services(withUnits units: [String]) -> Set<Name> {
    Set(services.filter { $0.units.contains(where: units.contains) }.map(\.name))
  }

  /// Returns the services whose elected leader is this node.
  public func services(ledIn status: NodeStatus?) -> Set<Name> {
    services(withUnits: (status?.services ?? []).filter { $0.leads == true }.map(\.unit))
  }

  /// Returns how long these services must stay ready after a restart. Pass `nil` for all services.
  public func steadySeconds(of names: Set<Name>?) -> Int {
    let times = profile.services.filter { names?.contains($0.name.value) ?? true }.map(\.health.steady)
    // A system without services in the profile has other units to watch.
    let time = times.max() ?? (names == nil ? Health.standardSteady : .seconds(0))
    return (time.milliseconds + 999) / 1000
  }

  /// The query for the node's state, without its files and services.
  public var shortQuery: NodeQuestion {
    var query = NodeQuestion()
    query.describesNixOS = system.isDescribedByScripts
    query.spareInstaller = spareInstaller
    query.toleratesFaults = isDamaged
    return query
  }

  /// The query for the node's state, including its secrets, certificates and services.
  public var fullQuery: NodeQuestion {
    var query = shortQuery
    query.secrets = secrets.paths
    query.certificates = secrets.certificatePaths
    // A machine is not set up just because it runs sshd, whose settings the profile has.
    let significantServices = services.filter { service in
      let declaration = service.profile
      return system.isWholeSystem || isDamaged || declaration.isGenerated || !declaration.ports.isEmpty
        || declaration.health.live != nil
        || declaration.health.ready != nil
    }
    query.units = significantServices.flatMap { service in service.units.map { "\(service.name):\($0)" } }
    query.votingUnits = groups.compactMap(service).flatMap(\.units)
    if system.isDescribedByScripts { query.checks = ScriptProbe.checks(of: profile) }
    return query
  }

  /// The architecture of the installer that the node needs, or `nil` if it needs none.
  public var installerArchitecture: Architecture? {
    system.needsInstaller ? profile.target.architecture.value : nil
  }

  /// Reads the node's installer from the operator's machine. Returns no bytes if the node needs none.
  public func loadInstaller() throws -> [UInt8] {
    guard let installerArchitecture else { return [] }
    return try InstallerFile(for: installerArchitecture).require()
  }
}
