internal import Bundles
public import Diagnostics
internal import Encodings
public import FleetModel
public import Host
public import NodeConnections
internal import NodeUnits

/// A task of a service, as one node runs it.
public struct NodeTask: Sendable {
  /// The task's full name, `SERVICE.TASK`.
  public let name: String
  @Indirect public private(set) var declaration: ServiceTask
  private let workingDirectory: String
  private var user: String?
  /// The arguments with which run-task.sh looks up the actual user on the node, in place of `user`.
  private var userArguments: [String] = []
  /// Whether running as that user needs private mounts.
  private var needsMountNamespace: Bool = false
  /// The arguments with which run-task.sh sets up the task's variables and programs.
  private var environmentArguments: [String]
  /// The arguments that give a task of a staged release the directories and credentials that the service
  /// has while it runs.
  private let stagingArguments: [String]
  /// The arguments that tell run-task.sh where the service keeps its data.
  private let dataPathArguments: [String]
  /// The shell commands that resolve links to data directories before the script runs.
  private let scriptPrelude: String
  /// Whether a release is a NixOS system, which has the task's script and its PATH.
  private let isOnNixOS: Bool
  /// The launcher of the service's container, which gives the task its user, files and plain variables.
  private let launcher: ContainerLauncher?
  /// The command that runs in the container, without the task's arguments.
  private var containerCommand: [String]

  /// Prepares a task to run with the user, directories and variables of its service.
  ///
  /// - Parameter usesState: Whether the task accesses the service's data.
  public init(_ task: ServiceTask, of service: Service, on system: any NodeSystem, usesState: Bool = true) {
    name = "\(service.name.value).\(task.name)"
    declaration = task
    isOnNixOS = system.isWholeSystem
    scriptPrelude = usesState ? DataLinks.resolution(for: task, of: service) : ""
    dataPathArguments = service.dataPaths.flatMap { ["--writes", $0.value] }
    workingDirectory = service.workingDirectory?.value.description ?? "/"
    launcher = ContainerLauncher(service)
    containerCommand = ["/bin/sh", "-euc", task.script, name]
    let secretArguments = task.secretVariables.flatMap(Self.secretArguments)
    guard launcher == nil else {
      stagingArguments = []
      environmentArguments = secretArguments
      return
    }
    user = task.runner == .root ? nil : service.user?.description
    stagingArguments =
      Self.stateArguments(for: service)
      + Self.credentialArguments(for: service, in: Credential.directory(of: service.unit))
    // Secrets come first, because reading them needs programs that the task's own PATH may lack.
    environmentArguments =
      system.taskSetupArguments(for: service) + secretArguments
      + Self.variableAssignments(for: task, of: service)
    if let unit = service.startedUnits.first {
      configureUser(matching: unit, of: service, usesState: usesState)
    }
  }

  /// Configures the task to use the user that the service's unit has on the node, where that matters.
  ///
  /// The service's state belongs to that user, who differs from the profile's until a new `user` is deployed.
  private mutating func configureUser(matching unit: String, of service: Service, usesState: Bool) {
    let isUserUnspecified = service.user == nil
    guard service.isGenerated else {
      if isUserUnspecified, declaration.runner == .service { userArguments = ["--like", unit] }
      if isUserUnspecified, !service.state.isEmpty { userArguments += ["--owner", unit] }
      return
    }
    if isUserUnspecified, declaration.runner == .service {
      user = service.dynamicUser?.description
      userArguments = ["--dynamic"]
    } else if user == nil || service.state.isEmpty || !usesState {
      return
    }
    userArguments += ["--like", unit] + service.statePaths.flatMap { ["--private", $0] }
    needsMountNamespace = !service.state.isEmpty
  }

  /// Creates a task that runs a service's `validate` command. Returns `nil` if the service has none.
  public init?(validating service: Service, on system: any NodeSystem) {
    guard !service.validation.isEmpty, let name = Name("validate") else { return nil }
    let commandLine = service.validation.map { shellWord($0.value) }.joined(separator: " ")
    var task = ServiceTask(name: name, script: "exec " + commandLine)
    task.secretVariables = service.secretEnvironment?.variables ?? []
    self.init(task, of: service, on: system, usesState: false)
    // An image need not have a shell.
    containerCommand = service.validation.map(\.value)
    if launcher != nil { environmentArguments.append(ContainerLauncher.trial) }
  }

  /// Creates the task with which `exec` runs an interactive command in a service's environment.
  ///
  /// The settings come from the unit on the node, because the profile may have undeployed changes and lacks
  /// a package's settings. Without a service unit, they come from the profile.
  public init?(console service: Service, unit: String?, on system: any NodeSystem) {
    guard let name = Name("exec") else { return nil }
    var task = ServiceTask(name: name, script: "")
    task.secretVariables = service.secretEnvironment?.variables ?? []
    self.init(task, of: service, on: system)
    let hasServiceUnit = unit?.hasSuffix(".service") == true
    userArguments = ["--console", hasServiceUnit ? unit ?? "" : ""]
    let credentialDirectory = Credential.directory(of: unit ?? service.unit)
    environmentArguments =
      ["--credentials", credentialDirectory] + Self.credentialArguments(for: service, in: credentialDirectory)
      + (hasServiceUnit ? system.taskSetupArguments(for: service) : environmentArguments)
  }

  /// Runs the operator's command on a node in place of the task's script, and returns its exit status.
  public func runInteractively(
    _ command: [String], on host: RemoteHost, shell: NodeShell
  ) async throws(ConnectionFailure) -> Int32 {
    let preludeCommand = scriptPrelude.isEmpty ? [] : ["/bin/sh", "-ec", scriptPrelude + #"exec "$@""#, name]
    return try await shell.runConsole(
      name, command: (launcher?.wordsBeforeConsole ?? preludeCommand) + command,
      variables: userArguments + environmentArguments, directory: workingDirectory, user: user, on: host)
  }

  /// Returns the arguments that make run-task.sh set a variable from a secret.
  ///
  /// The node reads the secret from its own file. So a task needs no key, and before an update it sees the
  /// same secret as the running service.
  private static func secretArguments(for variable: SecretVariable) -> [String] {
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

  /// The context that a rollout passes to one run of a task.
  public struct Invocation: Sendable {
    /// The node that leaves the cluster, or steps down.
    public var member: Name?
    var successor: Name?
    /// The digest of the staged or active release that the task sees.
    public var release: String?
    /// The directories that the task must not change.
    var readOnlyDirectories: [String]

    public init(
      member: Name? = nil, successor: Name? = nil, release: String? = nil,
      readOnlyDirectories: [String] = []
    ) {
      self.member = member
      self.successor = successor
      self.release = release
      self.readOnlyDirectories = readOnlyDirectories
    }
  }

  /// Runs the task on a node, in the service's container if it has one. Returns the status and output.
  public func run(
    arguments: [String] = [], invocation: Invocation = .init(), relaying relay: NodeShell.Relay = .everything,
    on host: RemoteHost, shell: NodeShell
  ) async throws(ConnectionFailure) -> HostProgram.Result {
    var memberVariables: [String] = []
    if let member = invocation.member { memberVariables.append("MEMBER=\(member)") }
    if let successor = invocation.successor { memberVariables.append("SUCCESSOR=\(successor)") }

    var setupArguments = dataPathArguments + userArguments
    if let release = invocation.release { setupArguments += ["--view", release] + stagingArguments }
    setupArguments += invocation.readOnlyDirectories.flatMap { ["--read-only", $0] }
    setupArguments += environmentArguments + memberVariables

    let system = isOnNixOS ? invocation.release : nil
    let sourceCommand = system.map { ". " + shellWord("\($0)/etc/imagegen/tasks/\(name).sh") }
    var script = scriptPrelude + (sourceCommand ?? declaration.script)
    var scriptArguments = arguments
    if let launcher {
      let options = memberVariables.map { "--env=" + $0 } + (invocation.release == nil ? [] : ["--new"])
      script = #"exec "$@""#
      scriptArguments = launcher.words(before: declaration, options) + containerCommand + arguments
    }
    return try await shell.runTask(
      name, script: script, arguments: scriptArguments, variables: setupArguments,
      directory: workingDirectory, user: user,
      seconds: max(1, declaration.timeout.milliseconds / 1000),
      isApart: needsMountNamespace || invocation.release != nil, showsNixOSSystem: system != nil,
      scope: declaration.trigger == .restore ? BundleManifest.RestorableData.taskUnit : nil, relaying: relay,
      on: host)
  }

  /// Returns the arguments that make run-task.sh create a service's missing state directories.
  private static func stateArguments(for service: Service) -> [String] {
    // The instances of a dynamic user have their directories together, where systemd creates them.
    if service.user == nil, !service.instances.isEmpty {
      return service.state.flatMap { ["--directory", $0.seenPath] }
    }
    return service.statePaths.flatMap { ["--state", "/var/lib/" + $0] }
  }

  /// Returns the arguments that make run-task.sh provide a service's credentials in a directory.
  private static func credentialArguments(for service: Service, in directory: String) -> [String] {
    service.credentials.flatMap { ["--credential", "\($0.path)", directory + $0.id.value] }
  }

  /// Returns `NAME=VALUE` for each variable that is not secret. The task's override the service's.
  private static func variableAssignments(for task: ServiceTask, of service: Service) -> [String] {
    let overriddenNames = Set(task.environment.map(\.name.value) + task.secretVariables.map(\.name))
    let inherited = service.plainVariables.filter { !overriddenNames.contains($0.name.value) }
    return (inherited + task.environment).map { "\($0.name.value)=\($0.value.value)" }
  }
}
