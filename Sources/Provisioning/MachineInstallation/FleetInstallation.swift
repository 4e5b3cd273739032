internal import DebianInstallation
internal import Deployment
public import Diagnostics
public import DiskGuard
public import FleetModel
internal import Host
internal import NetbootEmission
internal import NodeConnections
public import Pipeline
internal import PortableInstaller
internal import Profiles
internal import SecretStore

/// Installs nodes on machines that wait in an installer, and Debian nodes over any running Linux.
public struct FleetInstallation: Sendable {
  public let nodes: [Node]
  /// Nothing is installed if it has errors.
  public private(set) var report = Report()
  /// Whether a machine did not answer.
  public private(set) var isSilent = false
  /// Of machines that run a system: node, subject, what the machine has, what the profile says.
  public private(set) var comparison: [[String]] = []
  private var logins: [Name: MachineLogin] = [:]
  private var targets: [Name: Takeover.Target] = [:]
  private var wiped: WipedDisks
  private let part: FleetSelection.Part
  private let request: InstallRequest
  /// Has the installers' host keys, which are valid for one boot, and the installers that ssh brings.
  private let directory: String
  private let shell: NodeShell

  /// The nodes that get their installer over ssh. They run afterwards, and have no release yet.
  public var takenOver: [Node] { nodes.filter { targets[$0.name.value] != nil } }

  /// What happens to each disk.
  public var disks: [OrderedDisk] {
    nodes.flatMap { node in
      let named: [Name] =
        targets[node.name.value]?.machine.disks.map(\.name) ?? request.terms(for: node).named
      return WipeTerms(named: named + (logins[node.name.value]?.machine.ordered ?? [])).disks(of: node)
    }
  }

  /// The nodes that nixos-anywhere installs.
  public var nixSystems: [Name] { nodes.filter { $0.installMethod == .nixosAnywhere }.map(\.name.value) }

  /// Asks the machines, and changes nothing on them. The caller calls `close`.
  public init(_ part: FleetSelection.Part, _ request: InstallRequest) async throws(CommandFailure) {
    (self.part, self.request, wiped) = (part, request, WipedDisks(request.wiped))
    nodes = part.nodes.compactMap { FleetLoading.node($0, in: part.context).value?.node }
    do throws(HostError) {
      let cluster = try await ClusterGuard(beside: part.nodes, in: part.context, request)
      directory = try HostFile.makeTemporaryDirectory(prefix: "imagegen-install")
      let (pins, copy) = (request.pins(of: part.context.fleet.name.value), "\(directory)/\(HostKeyPins.name)")
      if try HostFile.status(pins) != nil {
        try HostFile.write(try HostFile.read(pins, limit: 16 << 20), to: copy, mode: 0o600)
      }
      shell = try NodeShell(hosts: nodes.map(\.installer), knownHosts: copy)
      for node in nodes {
        for objection in await examine(node, cluster) { add(NetbootRules.installRefused, objection, node) }
      }
    } catch {
      throw .environment(error)
    }
    let serials: [String] = logins.values.compactMap(\.machine.serial)
    let waiting: [DiskRequest.Disk] = nodes.filter { targets[$0.name.value] == nil }.flatMap(\.machineDisks)
    if !report.hasErrors, let node = nodes.last,
      let word = wiped.unused.first(where: { word in
        !serials.contains(word) && !waiting.contains { $0.keep == nil && $0.isCalled(word) }
      })
    {
      add(
        NetbootRules.installRefused,
        Objection(
          "has no additional disk without `keep` in its profile that --wipe \(word) could name",
          "remove --wipe \(word)"),
        node)
    }
  }

  /// Lets Nix evaluate the generated systems, before a disk is claimed.
  public mutating func evaluate(_ fleet: Fleet) async {
    let systems: [Name] = nixSystems
    guard !systems.isEmpty, !fleet.hasOwnFlake else { return }
    let flake = GeneratedFlake(fleet, outputDirectory: request.out)
    if let warning = flake.unpinnedInputsWarning { report.add(warning) }
    report.merge(await flake.checkSystems(beforeInstalling: systems))
  }

  public func close() async {
    await shell.close()
    try? HostFile.removeTree(directory)
  }

  private mutating func examine(_ node: Node, _ cluster: ClusterGuard) async -> [Objection] {
    let name = node.name.value
    guard !node.machineDisks.isEmpty else {
      let key = node.ownConfiguration == nil ? "disk" : "disk: {wipes: {main: {device: …, size: …}}}"
      return [
        Objection(
          "has no disk in its profile",
          "update a running machine with `\(imagegen: .deploy)`; to wipe it instead, add `\(key)`")
      ]
    }
    if let objection = cluster.objection(to: name, wasInstalled: false) { return [objection] }
    do throws(Objection) { try InstallSecrets(node, request).check() } catch { return [error] }
    do throws(MachineLogin.Failure) {
      let login = try await MachineLogin(
        to: node, pin: request.pins["\(name)"], named: request.namedDevices(of: node), shell,
        directory: directory)
      logins[name] = login
      guard login.machine.needsInstaller, node.installMethod.takesOverRunningSystems else {
        let objection: Objection? =
          login.machine.objection(to: node, wiped: request.wiped, hasKexec: request.kexec != nil)
          ?? cluster.objection(to: name, wasInstalled: login.machine.wasInstalled)
        return objection.map { [$0] } ?? []
      }
      do throws(ConnectionFailure) {
        return examine(try await RunningMachine(node, on: login.host, shell), login, cluster)
      } catch {
        throw MachineLogin.Failure(error)
      }
    } catch {
      isSilent = isSilent || error.isSilence
      return [error.objection]
    }
  }

  private mutating func examine(
    _ machine: RunningMachine, _ login: MachineLogin, _ cluster: ClusterGuard
  ) -> [Objection] {
    let node: Node = machine.node
    comparison += machine.rows.map { ["\(node.name.value)"] + $0 }
    let checked = PortableNode.of(
      node, release: part.context.fleet.release, folder: part.context.profiles.folder)
    report.merge(checked.report)
    guard let portable = checked.value else {
      return [
        Objection(
          "runs an installed system, which imagegen cannot replace",
          "correct the profile, or update the machine with `\(imagegen: .deploy)`")
      ]
    }
    report.merge(portable.warnings(with: request.root))
    let objections: [Objection] =
      machine.objections(hostKey: login.key.text)
      + [cluster.objection(to: node.name.value, wasInstalled: machine.wasInstalled)].compactMap(\.self)
    guard objections.isEmpty, let file = machine.file(ofHostKey: login.key.text) else { return objections }
    targets[node.name.value] = Takeover.Target(node: portable, machine: machine, host: login.host, key: file)
    return wiped.objection(toWiping: machine.disks).map { [$0] } ?? []
  }

  /// Makes the installers that ssh brings. That takes minutes, so the voters are asked again afterwards.
  private mutating func takeovers(of runs: [NodeInstallation], tell: @escaping @Sendable (String) -> Void)
    async throws(CommandFailure) -> [Name: Takeover]
  {
    var takeovers: [Name: Takeover] = [:]
    let options = InstallerParts.Options(root: request.root, jobs: request.jobs, tell: tell)
    for run in runs {
      guard let target = targets[run.node.name.value] else { continue }
      let takeover = try Takeover(target, run, options)
      report.merge(takeover.parts.report)
      // The report is shown only if the installation fails.
      for warning in takeover.parts.report.only(.warning).diagnostics { tell(warning.message) }
      if let objection = takeover.objection { add(NetbootRules.installRefused, objection, run.node) }
      takeovers[run.node.name.value] = takeover
    }
    guard !takeovers.isEmpty, !report.hasErrors else { return [:] }
    try await askVotersAgain(about: takenOver)
    return takeovers
  }

  /// Reports the nodes that their groups can no longer spare.
  private mutating func askVotersAgain(about nodes: [Node]) async throws(CommandFailure) {
    let cluster: ClusterGuard
    do throws(HostError) {
      cluster = try await ClusterGuard(beside: part.nodes, in: part.context, request)
    } catch {
      throw .environment(error)
    }
    for node in nodes {
      let name = node.name.value
      let wasInstalled = targets[name]?.machine.wasInstalled ?? logins[name]?.machine.wasInstalled ?? false
      if let objection = cluster.objection(to: name, wasInstalled: wasInstalled) {
        add(NetbootRules.installRefused, objection, node)
      }
    }
  }

  /// Installs all nodes at the same time, so that those of a new cluster start together.
  ///
  /// - Returns: Whether it has begun.
  public mutating func carryOut(tell: @escaping @Sendable (String) -> Void) async throws(CommandFailure)
    -> Bool
  {
    guard !report.hasErrors else { return false }
    if let ownSystems = request.ownSystems {
      report.merge(await ownSystems.build(tell: tell))
      // The build may have taken an hour.
      if !report.hasErrors { try await askVotersAgain(about: nodes) }
    }
    let runs = nodes.compactMap { node in
      logins[node.name.value].map { login in
        NodeInstallation(
          node: node, machine: login.machine, hostKey: login.key, request: request, shell: shell,
          directory: directory
        ) {
          tell("\(node.name.value): \($0)")
        }
      }
    }
    let takeovers: [Name: Takeover] = try await takeovers(of: runs, tell: tell)
    guard !report.hasErrors else { return false }
    let failures = await withTaskGroup(of: (Name, Objection?).self) { group in
      for run in runs {
        group.addTask {
          do throws(Objection) {
            if let takeover = takeovers[run.node.name.value] {
              try await takeover.carryOut()
            } else {
              try await run.carryOut()
            }
          } catch {
            return (run.node.name.value, error)
          }
          return (run.node.name.value, nil)
        }
      }
      return await group.reduce(into: [Name: Objection]()) { $0[$1.0] = $1.1 }
    }
    for node in nodes {
      if let failure = failures[node.name.value] { add(NetbootRules.installFailed, failure, node) }
    }
    return true
  }

  private mutating func add(_ rule: Rule, _ objection: Objection, _ node: Node) {
    report.add(objection.finding(rule, about: node.name.value))
  }
}
