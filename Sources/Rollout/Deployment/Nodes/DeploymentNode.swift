internal import Bundles
public import Diagnostics
public import FleetModel
public import NodeConnections
internal import NodeUnits
internal import Profiles
internal import ScriptProbes
internal import SecretStore

/// A node that takes part in a rollout: how it is reached, and what it should run.
public struct DeploymentNode: Sendable {
  /// What a rollout needs to know of a service.
  struct Service: Sendable {
    let name: Name
    let units: [String]
    /// The unit that makes the node a member of the service's cluster.
    let joinUnit: String?
    /// Its data, and the markers that say that the node is a member.
    let memberFiles: [String]
    let tasks: [NodeTask]
    @Indirect private(set) var validation: NodeTask?
    @Indirect private(set) var profile: FleetModel.Service
  }

  /// The node.
  public let name: Name
  /// How it is reached.
  @Indirect public private(set) var host: RemoteHost
  /// `FLEET/NODE`.
  let identity: String
  /// What ssh may call it.
  @Indirect private(set) var pins: HostKeyPins.Host
  let system: any NodeSystem
  /// Whether `build` writes a bundle or a NixOS system for it.
  let hasRelease: Bool
  /// As `uname -m` says it; `nil` where only the user's flake knows.
  let architecture: String?
  /// Whether it joins a cluster that exists.
  let joins: Bool
  /// The groups that it votes in.
  let groups: [QuorumGroup]
  let services: [Service]
  @Indirect var secrets: DeliveredSecrets
  /// How long its slowest service may take until it is ready, in seconds.
  let startSeconds: Int
  /// How long its services may take to stop, one after another, in seconds.
  let stopSeconds: Int
  @Indirect private(set) var profile: Node
  let doubts: NodeDoubts
  /// Addresses that are reserved for documentation, so that only a host of a lab can have them.
  let placeholders: [Sourced<IPAddress>]
  let isInLab: Bool
  /// What was built for it. Nix has to be asked for that of a NixOS node.
  @Indirect public internal(set) var release: BuiltRelease?
  /// How a rollout asks it if its own installer cannot read its release: see `NodeQuestion`.
  var spareInstaller: [UInt8] = []
  var isDamaged: Bool = false

  init(
    _ node: Node, declared: [Name: SecretDeclaration] = [:], results: String, isInLab: Bool = false,
    doubts: NodeDoubts = NodeDoubts()
  ) {
    self.doubts = doubts
    name = node.name.value
    let secrets = DeliveredSecrets(node, declared: declared, directory: "\(results)/\(name)/extra-files")
    self.secrets = secrets
    var host: RemoteHost = isInLab ? RemoteHost(inLab: node) : RemoteHost(node)
    host.secretPaths = secrets.files.filter { $0.stored?.isPrivate == true }.map(\.path)
    self.host = host
    self.isInLab = isInLab
    placeholders = isInLab ? [] : node.addresses.map(\.address).filter(\.value.isDocumentation)
    identity = "\(node.fleet)/\(name)"
    pins = HostKeyPins.Host(node)
    architecture = node.ownConfiguration == nil ? node.target.architecture.value.rawValue : nil
    profile = node
    system = node.nodeSystem
    hasRelease = node.outputs.contains(system.output)
    joins = node.mode.value == .join
    groups = node.memberships.filter(\.votes).map(\.group)
    services = node.services.map { service in
      let markers = ["joined", "initialized"].map {
        "\(node.firstBoot.stateDirectory.value)/.\(service.name.value)-\($0)"
      }
      let isInDoubt: Bool = doubts.services.contains(service.name.value)
      // A script must not run with a variable that is wrong or missing.
      let tasks: [ServiceTask] = isInDoubt ? [] : service.tasks
      // A service whose command was left out still has its unit.
      let units: [String] = isInDoubt && service.isFilesOnly ? [service.unit] : service.startedUnits
      return Service(
        name: service.name.value, units: units,
        joinUnit: service.join != nil && node.firstBoot.isEnabled.value ? service.joinUnit : nil,
        memberFiles: (service.state.map(\.path.value) + markers).map { "/var/lib/" + $0 },
        tasks: tasks.map { NodeTask($0, of: service, on: node.nodeSystem) },
        validation: NodeTask(validating: service, on: node.nodeSystem), profile: service)
    }
    startSeconds = (node.services.map(\.start.timeout.value.milliseconds).max() ?? 0) / 1000
    stopSeconds = node.services.reduce(0) { $0 + min($1.start.stopTimeout.value.milliseconds / 1000, 86_400) }
    release = hasRelease ? system.release(in: "\(results)/\(name)") : nil
  }

  /// How long it may take to activate a release: its services may stop and start one after another.
  var activationSeconds: Int { 900 + stopSeconds + min(startSeconds, 86_400) * services.count }

  /// The ssh keys that its release admits.
  var logins: [LoginKey] {
    let lines: [Sourced<String>] =
      system.isWholeSystem ? profile.access.allKeys : system.grantedLogins(of: profile).flatMap(\.keys)
    return lines.map { LoginKey($0.value) }
  }

  var tasks: [NodeTask] { services.flatMap(\.tasks) }

  var tasksAfterUpdate: [NodeTask] { tasks.filter { $0.declared.trigger == .afterUpdate } }

  func service(of group: QuorumGroup) -> Service? { services.first { $0.name == group.service.value } }

  /// The services that make the node a member of a cluster.
  var clusterServices: [Service] {
    services.filter { service in
      service.joinUnit != nil || groups.contains { $0.service.value == service.name }
    }
  }

  /// Their units.
  var clusterUnits: [String] { clusterServices.flatMap { $0.units + [$0.joinUnit].compactMap(\.self) } }

  /// Units that restart when these secrets change.
  func restarts(forSecrets paths: [String]) -> [String] {
    paths.isEmpty
      ? [] : NodeUnits.table(for: profile).effect(ofChanging: paths.map { String($0.dropFirst()) }).restarts
  }

  /// The services that read these secrets themselves.
  func readers(ofSecrets paths: [String]) -> Set<Name> {
    guard !paths.isEmpty else { return [] }
    let table: UnitTable = NodeUnits.table(for: profile)
    return services(withUnits: paths.flatMap { table.readers(of: String($0.dropFirst())) })
  }

  /// Units that restart with these services.
  func restarts(of names: Set<Name>) -> [String] {
    let chosen: [FleetModel.Service] = profile.services.filter {
      names.contains($0.name.value) && !$0.isFilesOnly
    }
    let effect: [String] = NodeUnits.table(for: profile).effect(on: chosen.map(\.unitFileName)).restarts
    return Set(effect + chosen.flatMap(\.startedUnits)).sorted()
  }

  /// Units that systemd stops together with these, because they require them.
  func dependants(of units: [String]) -> [String] {
    let table: UnitTable = NodeUnits.table(for: profile)
    let files: [String] = table.units.filter { $0.startedNames.contains(where: units.contains) }.map(\.name)
    return table.effect(on: files).restarts.filter { !units.contains($0) }
  }

  /// The services that it requires of other nodes.
  var needs: [Name] { profile.services.flatMap(\.dependencies).filter(\.isRemote).map(\.service.value) }

  var upkeepQuestion: NodeUpkeep.Question {
    var question: NodeUpkeep.Question = .init()
    question.tasks = profile.services.flatMap { service in
      service.tasks.filter { $0.schedule != nil }.map(service.unitName)
    }
    guard profile.target.hasApt else { return question }
    question.asksForSuites = SecurityUpdates(of: profile) != nil
    question.units = profile.services.flatMap { service in
      service.startedUnits.map { ($0, service.packages.map(\.value)) }
    }
    question.packages = profile.allPackages.map(\.value)
    return question
  }

  /// The services that have one of these units.
  func services(withUnits units: [String]) -> Set<Name> {
    Set(services.filter { $0.units.contains(where: units.contains) }.map(\.name))
  }

  /// The services whose elected leader it is.
  func services(ledIn status: NodeStatus?) -> Set<Name> {
    services(withUnits: (status?.services ?? []).filter { $0.leads == true }.map(\.unit))
  }

  /// `nil` for a unit that is not a service's own.
  func sandbox(of unit: String) -> ServiceSandbox? {
    guard let service = profile.services.first(where: { $0.startedUnits.contains(unit) }) else { return nil }
    return switch service.kind {
    case .generated: ServiceSandbox(service, compatibility: profile.compatibility)
    case .container: ServiceSandbox(service.name.value, directives: [], isContainer: true)
    case .existing, .files: nil
    }
  }

  /// Seconds for which these services, or all, have to stay ready after a restart.
  func steadySeconds(of names: Set<Name>?) -> Int {
    let times = profile.services.filter { names?.contains($0.name.value) ?? true }.map(\.health.steady)
    // A system without services in the profile has other units to watch.
    let time = times.max() ?? (names == nil ? Health.standardSteady : .seconds(0))
    return (time.milliseconds + 999) / 1000
  }

  /// Without its files and services.
  var shortQuestion: NodeQuestion {
    var question = NodeQuestion()
    question.describesNixOS = system.isDescribedByScripts
    (question.spareInstaller, question.toleratesFaults) = (spareInstaller, isDamaged)
    return question
  }

  var question: NodeQuestion {
    var question = shortQuestion
    question.secrets = secrets.paths
    question.certificates = secrets.certificates
    // A machine is not set up just because it runs sshd, whose settings the profile has.
    let serving = services.filter { service in
      let own = service.profile
      return system.isWholeSystem || isDamaged || own.isGenerated || !own.ports.isEmpty
        || own.health.live != nil
        || own.health.ready != nil
    }
    question.units = serving.flatMap { service in service.units.map { "\(service.name):\($0)" } }
    question.votingUnits = groups.compactMap(service).flatMap(\.units)
    if system.isDescribedByScripts { question.checks = ScriptProbe.checks(of: profile) }
    return question
  }
}
