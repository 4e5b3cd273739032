internal import Deployment
public import Diagnostics
public import FleetModel
internal import Host
internal import NetbootEmission
internal import NodeConnections
public import Pipeline
internal import Profiles
public import SecretStore

/// The choices of `deploy --install`.
public struct InstallRequest: Sendable {
  let out: String
  let secrets: SecretStores
  let pins: [String: String]
  let wiped: [String]
  let kexec: String?

  public init(out: String, secrets: SecretStores, pins: [String: String], wiped: [String], kexec: String?) {
    (self.out, self.secrets, self.pins, self.wiped, self.kexec) = (out, secrets, pins, wiped, kexec)
  }
}

/// Installs nodes on machines that wait in an installer.
public struct FleetInstallation: Sendable {
  public let nodes: [Node]
  /// Nothing is installed if it has errors.
  public private(set) var report = Report()
  /// Whether a machine did not answer.
  public private(set) var isSilent = false
  private var machines: [Name: (system: WaitingMachine.System, key: HostKey)] = [:]
  private let request: InstallRequest
  /// Has the installers' host keys, which are valid for one boot.
  private let directory: String
  private let shell: NodeShell

  /// Asks the machines, and changes nothing on them. The caller calls `close`.
  public init(_ part: FleetSelection.Part, _ request: InstallRequest) async throws(CommandFailure) {
    self.request = request
    nodes = part.nodes.compactMap { FleetLoading.node($0, in: part.context).value?.node }
    let fleet = part.context.fleet
    let groups = fleet.groups.values.sorted { $0.name.value < $1.name.value }
    let peers = Set(groups.flatMap { $0.voters.map(\.value) }).subtracting(part.nodes)
      .compactMap { FleetLoading.node($0, in: part.context).value?.node }
    do throws(HostError) {
      let others = try await RunningVoters(
        asking: peers, results: "\(request.out)/\(fleet.name.value)",
        knownHosts: "\(request.secrets.folder(of: fleet.name.value).path)/\(HostKeyPins.name)")
      directory = try HostFile.makeTemporaryDirectory(prefix: "imagegen-install")
      shell = try NodeShell(hosts: nodes.map(\.installer), knownHosts: "\(directory)/\(HostKeyPins.name)")
      let cluster = ClusterGuard(
        isFormed: fleet.formed.value, groups: groups, chosen: Set(part.nodes), others: others)
      for node in nodes {
        if let objection = try await examine(node, cluster) {
          add(NetbootRules.installRefused, objection, node)
        }
      }
    } catch {
      throw .environment(error)
    }
  }

  /// Lets Nix evaluate the systems, before a disk is claimed.
  public mutating func evaluate(_ fleet: Fleet) async {
    let systems = nodes.filter(\.target.isNixOS).map(\.name.value)
    guard !systems.isEmpty else { return }
    let flake = GeneratedFlake(fleet, out: request.out)
    if let warning = flake.warning { report.add(warning) }
    report.merge(await flake.report(onInstalling: systems))
  }

  public func close() async {
    await shell.close()
    try? HostFile.removeTree(directory)
  }

  private mutating func examine(_ node: Node, _ cluster: ClusterGuard) async throws(HostError) -> Objection? {
    let name = node.name.value
    guard !node.machineDisks.isEmpty else {
      return Objection(
        "has no disk in its profile", "add `disk`, or update the running machine without --install")
    }
    if let objection = cluster.objection(to: name, wasInstalled: false) { return objection }
    do throws(Objection) { try InstallSecrets(node, request).check() } catch { return error }
    let key: HostKey
    let pin = request.pins["\(name)"]
    do throws(ConnectionFailure) { key = try await shell.hostKey(of: node.installer, preferring: pin) } catch
    {
      isSilent = true
      return Objection(
        error.message,
        error.isSilence
          ? "let the machine boot from the network" : "check that `\(node.installer.login)` works")
    }
    guard pin == key.fingerprint else {
      return Objection(
        "shows a host key that is not pinned for this installation",
        "compare it with IMAGEGEN-HOSTKEY on the machine's console, then add --pin \(name)=\(key.fingerprint)"
      )
    }
    try HostKeyPins.write(key.text, of: HostKeyPins.Host(node), in: SecretFolder(directory))
    try shell.readPins()
    do throws(ConnectionFailure) {
      let machine = try await WaitingMachine(node, shell)
      machines[name] = (machine.system, key)
      return machine.objection(to: node, wiped: request.wiped, hasKexec: request.kexec != nil)
        ?? cluster.objection(to: name, wasInstalled: machine.wasInstalled)
    } catch {
      isSilent = isSilent || error.isSilence
      return Objection(
        error.message, "check that root can log in with a key from `access: {authorized-keys: …}`")
    }
  }

  /// Installs all nodes at the same time, so that those of a new cluster start together.
  public mutating func carryOut(tell: @escaping @Sendable (String) -> Void) async {
    guard !report.hasErrors else { return }
    let runs = nodes.compactMap { node in
      machines[node.name.value].map { machine in
        NodeInstallation(
          node: node, system: machine.system, hostKey: machine.key, request: request, shell: shell,
          directory: directory
        ) {
          tell("\(node.name.value): \($0)")
        }
      }
    }
    let failures = await withTaskGroup(of: (Name, Objection?).self) { group in
      for run in runs {
        group.addTask {
          do throws(Objection) { try await run.carryOut() } catch { return (run.node.name.value, error) }
          return (run.node.name.value, nil)
        }
      }
      return await group.reduce(into: [Name: Objection]()) { $0[$1.0] = $1.1 }
    }
    for node in nodes {
      if let failure = failures[node.name.value] { add(NetbootRules.installFailed, failure, node) }
    }
  }

  private mutating func add(_ rule: Rule, _ objection: Objection, _ node: Node) {
    report.add(
      Diagnostic(
        rule, "\(node.name.value) \(objection.text)", at: nil, help: objection.help,
        node: "\(node.name.value)"))
  }
}
