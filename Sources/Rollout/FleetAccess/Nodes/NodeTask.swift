internal import Bundles
public import Diagnostics
internal import Encodings
public import FleetModel
public import Host
public import NodeConnections
internal import NodeUnits

/// A task of a service, as one node runs it.
public struct NodeTask: Sendable {
  /// `SERVICE.TASK`.
  public let name: String
  @Indirect public private(set) var declaration: ServiceTask
  private let directory: String
  private var user: String?
  /// How the node finds another user than that, and whether it takes mounts to be that one.
  private var identity: [String] = []
  private var needsMounts: Bool = false
  /// As run-task.sh takes them.
  private var variables: [String]
  /// What the service has while it runs, and a task of a staged release needs in its place.
  private let places: [String]
  /// Where the service has its data, as run-task.sh takes it.
  private let written: [String]
  /// The commands before its script.
  private let resolution: String
  /// That of the service's container, which gives the task its user, files and plain variables.
  private let launcher: ContainerLauncher?
  /// What runs in that container, before the arguments.
  private var command: [String]

  public init(_ task: ServiceTask, of service: Service, on system: any NodeSystem, usesState: Bool = true) {
    name = "\(service.name.value).\(task.name)"
    declaration = task
    resolution = usesState ? DataLinks.resolution(for: task, of: service) : ""
    written = service.dataPaths.flatMap { ["--writes", $0.value] }
    directory = service.workingDirectory?.value.description ?? "/"
    user = task.runner == .root ? nil : service.user?.description
    (launcher, command) = (ContainerLauncher(service), ["/bin/sh", "-euc", task.script, name])
    guard launcher == nil else {
      (user, places, variables) = (nil, [], task.secretVariables.flatMap(Self.words))
      return
    }
    // The instances of a dynamic user have their directories together, where systemd makes them.
    let states: [String] =
      service.user == nil && !service.instances.isEmpty
      ? service.state.flatMap { ["--directory", $0.seenPath] }
      : service.statePaths.flatMap { ["--state", "/var/lib/" + $0] }
    places =
      states
      + service.credentials.flatMap {
        ["--credential", "\($0.path)", Credential.directory(of: service.unit) + $0.id.value]
      }
    let own = Set(task.environment.map(\.name.value) + task.secretVariables.map(\.name))
    let inherited = service.plainVariables
    let plain = inherited.filter { !own.contains($0.name.value) } + task.environment
    // Secrets first: reading them takes programs that a PATH of the task's own may lack.
    variables =
      system.taskSetupArguments(for: service) + task.secretVariables.flatMap(Self.words)
      + plain.map { "\($0.name.value)=\($0.value.value)" }
    if let unit = service.startedUnits.first { chooseUser(like: unit, of: service, usesState: usesState) }
  }

  /// The state of a service belongs to the user that it runs as now, who is not the profile's until a new `user` has arrived.
  private mutating func chooseUser(like unit: String, of service: Service, usesState: Bool) {
    let isUnnamed: Bool = service.user == nil
    guard service.isGenerated else {
      if isUnnamed, declaration.runner == .service { identity = ["--like", unit] }
      if isUnnamed, !service.state.isEmpty { identity += ["--owner", unit] }
      return
    }
    if isUnnamed, declaration.runner == .service {
      (user, identity) = (service.dynamicUser?.description, ["--dynamic"])
    } else if user == nil || service.state.isEmpty || !usesState {
      return
    }
    identity += ["--like", unit] + service.statePaths.flatMap { ["--private", $0] }
    needsMounts = !service.state.isEmpty
  }

  /// A service's `validate`, which runs as its tasks do.
  public init?(validating service: Service, on system: any NodeSystem) {
    guard !service.validation.isEmpty, let name = Name("validate") else { return nil }
    let line: String = service.validation.map { shellWord($0.value) }.joined(separator: " ")
    var task: ServiceTask = ServiceTask(name: name, script: "exec " + line)
    task.secretVariables = service.secretEnvironment?.variables ?? []
    self.init(task, of: service, on: system, usesState: false)
    // An image need not have a shell.
    command = service.validation.map(\.value)
    if launcher != nil { variables.append(ContainerLauncher.trial) }
  }

  /// What `exec` runs. The node's own unit says how, as the profile may have changes that are not deployed, and does not know
  /// a package's settings. A service without such a unit has only its profile.
  public init?(console service: Service, unit: String?, on system: any NodeSystem) {
    guard let name = Name("exec") else { return nil }
    var task: ServiceTask = ServiceTask(name: name, script: "")
    task.secretVariables = service.secretEnvironment?.variables ?? []
    self.init(task, of: service, on: system)
    let isDescribed: Bool = unit?.hasSuffix(".service") == true
    identity = ["--console", isDescribed ? unit ?? "" : ""]
    let directory: String = Credential.directory(of: unit ?? service.unit)
    variables =
      ["--credentials", directory]
      + service.credentials.flatMap { ["--credential", "\($0.path)", directory + $0.id.value] }
      + (isDescribed ? system.taskSetupArguments(for: service) : variables)
  }

  /// Runs a command of the operator's in place of a script, and returns its exit status.
  public func runInteractively(_ command: [String], on host: RemoteHost, shell: NodeShell)
    async throws(ConnectionFailure)
    -> Int32
  {
    let resolver: [String] = resolution.isEmpty ? [] : ["/bin/sh", "-ec", resolution + #"exec "$@""#, name]
    return try await shell.runConsole(
      name, command: (launcher?.wordsBeforeConsole ?? resolver) + command, variables: identity + variables,
      directory: directory, user: user, on: host)
  }

  /// The node reads the secret from its own file. So a task needs no key, and before an update it has the secret that the
  /// running service has.
  private static func words(of variable: SecretVariable) -> [String] {
    let parts = variable.parts.map { part in
      switch part {
      case .text(let text): "+" + text
      case .secret(let encoding): encoding.rawValue
      }
    }
    return [
      "--secret", "\(parts.count)", "\(variable.name)", "\(variable.path)",
      variable.isLine ? "line" : "exact",
    ] + parts
  }

  /// What a rollout tells a task.
  public struct Invocation: Sendable {
    /// The node that leaves the cluster, or steps down.
    public var member: Name?
    var successor: Name?
    /// The digest of the release that it sees, staged or active.
    public var release: String?
    /// Directories that it must not change.
    var readOnlyDirectories: [String]

    public init(
      member: Name? = nil, successor: Name? = nil, release: String? = nil,
      readOnlyDirectories protected: [String] = []
    ) {
      self.member = member
      self.successor = successor
      self.release = release
      self.readOnlyDirectories = protected
    }
  }

  public func run(
    arguments: [String] = [], invocation occasion: Invocation = Invocation(),
    relaying relay: NodeShell.Relay = .everything, on host: RemoteHost, shell: NodeShell
  ) async throws(ConnectionFailure) -> HostProgram.Result {
    let names: [String] = [
      occasion.member.map { "MEMBER=\($0)" }, occasion.successor.map { "SUCCESSOR=\($0)" },
    ].compactMap(\.self)
    let values: [String] =
      identity + (occasion.release.map { ["--view", $0] + places } ?? [])
      + occasion.readOnlyDirectories.flatMap { ["--read-only", $0] } + variables + names
    let options: [String] = names.map { "--env=" + $0 } + (occasion.release == nil ? [] : ["--new"])
    let contained: [String]? = launcher.map { $0.words(before: declaration, options) + command }
    return try await shell.runTask(
      name, script: contained == nil ? resolution + declaration.script : #"exec "$@""#,
      arguments: (contained ?? []) + arguments, variables: written + values, directory: directory,
      user: user,
      seconds: max(1, declaration.timeout.milliseconds / 1000),
      isApart: needsMounts || occasion.release != nil,
      scope: declaration.trigger == .restore ? BundleManifest.RestorableData.taskUnit : nil,
      relaying: relay, on: host)
  }
}
