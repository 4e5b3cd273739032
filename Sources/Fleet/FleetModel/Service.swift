public import Diagnostics
public import Digests

/// A service as one node runs it. Units, NixOS modules, firewall, bundle and runbook are views of it.
public struct Service: Sendable {
  /// Its name in the fleet.
  public var name: Sourced<Name>
  /// The unit's name without `.service`; the service's own unless the profile says otherwise.
  public var unitName: Sourced<String>
  /// What runs, and whose unit that is.
  public var kind: Kind = .generated
  /// Package names of the target.
  public var packages: [Sourced<String>] = []
  /// Packages that apt may remove to install those.
  public var replacedPackages: [Sourced<String>] = []
  /// Units of packages that must not run, with their suffixes.
  public var replacedUnits: [Sourced<String>] = []
  /// The command that accepts or refuses its next files; empty without one.
  public var validation: [Sourced<String>] = []
  /// `nil` if it restarts for every change.
  @Indirect public var reload: Sourced<Reload>?
  /// One line for people.
  @Indirect public var description: Sourced<String>
  /// URIs for `Documentation=`.
  public var documentation: [Sourced<String>]
  /// By name, in order.
  public var programs: [Program]
  /// The words of ExecStart, program first.
  public var command: [CommandWord]
  /// How it starts and restarts.
  @Indirect public var start: StartPolicy
  /// In the order written: `requires`, then `wants`, then `after`.
  public var dependencies: [Dependency]
  /// The services whose nodes its references name, each with the networks in which it gets their addresses.
  public var references: [Name: Set<Name>] = [:]
  /// What references in its files say of other services on its own node.
  public var localPeers: [String] = []
  /// In the order written.
  public var ports: [Port]
  /// Directories below /var/lib that it owns.
  public var state: [StateDirectory]
  /// The value of `has-data`, if the profile has that key.
  public var declaresData: Bool?
  /// Whether the profile says that its files can be copied while it runs.
  public var isSafeToCopy: Bool = false
  /// The directories whose content may be lost, according to the profile.
  public var disposablePaths: [Sourced<TargetPath>] = []
  /// Whether another service of the fleet may keep data in this one.
  public var isDependency: Bool = false
  /// Whether it gets a directory below /run.
  @Indirect public var runtimeDirectory: Sourced<String>?
  /// Paths outside /var/lib and /run that it writes.
  public var writablePaths: [Sourced<TargetPath>]
  /// Where it runs; `nil` for `/`.
  @Indirect public var workingDirectory: Sourced<TargetPath>?
  /// Whose rights it has.
  @Indirect public var identity: Identity
  /// Secrets and certificates systemd hands over (LoadCredential=).
  public var credentials: [Credential]
  /// Where the secrets and certificates that it declares are on the node.
  public var secretPaths: [TargetPath] = []
  /// The same for each declared secret, by the name under which the service knows it.
  public var secretReadings: [Name: TargetPath] = [:]
  /// Variables set in the unit, in order.
  public var environment: [EnvironmentEntry]
  /// Variables kept in a file, in order; `nil` when the service has no such file.
  @Indirect public var environmentFile: EnvironmentFile?
  /// Those of the unit, and then those of the file.
  public var plainVariables: [EnvironmentEntry] { environment + (environmentFile?.entries ?? []) }
  /// Variables that contain secrets; `nil` when it has none.
  @Indirect public var secretEnvironment: SecretEnvironment?
  /// Its sandbox.
  @Indirect public var sandbox: Sandbox
  /// `nofile` and the like, in order of name: systemd's Limit… directives.
  public var limits: [(name: String, value: Sourced<String>)]
  /// Configuration files, in order of name.
  public var files: [ConfigurationFile]
  /// Those of its `files` that are directories, in order of name.
  public var directories: [ServiceDirectory] = []
  /// Those of its `files` that have a `url`, and are not among `directories`.
  public var downloads: [DownloadedFile] = []
  /// Those of its `files` that have no content, in order of name.
  public var pathEntries: [PathEntry] = []
  /// How its health shows.
  @Indirect public var health: Health
  /// How it joins its cluster.
  @Indirect public var join: JoinStep?
  /// What happens once when the cluster is new.
  @Indirect public var setup: SetupStep?
  /// Scripts for running nodes, in the order written.
  public var tasks: [ServiceTask] = []
  /// Must be the same on all members.
  public var posture: [PostureFact]
  /// Directives added as they are: the raw way out, marked in the report.
  public var rawDirectives: [RawDirective]
  /// With `try-first`: what has to become ready before a new release stops it.
  public var twin: Twin?
  /// Instances of a template unit; empty for an ordinary one.
  public var instances: [Sourced<String>]
  /// The same as they are written in a unit's name.
  public var escapedInstances: [String] = []

  /// Makes a service with what every one has.
  public init(
    name: Sourced<Name>, unitName: Sourced<String>, description: Sourced<String>,
    start: StartPolicy, identity: Identity, sandbox: Sandbox
  ) {
    self.name = name
    self.unitName = unitName
    self.description = description
    self.start = start
    self.identity = identity
    self.sandbox = sandbox
    documentation = []
    programs = []
    command = []
    dependencies = []
    ports = []
    state = []
    writablePaths = []
    credentials = []
    environment = []
    limits = []
    files = []
    health = Health()
    posture = []
    rawDirectives = []
    instances = []
  }

  public indirect enum Kind: Sendable {
    /// A command, in a unit of imagegen's.
    case generated
    /// A unit that the node's system brings, with its suffix. imagegen watches it, and without NixOS gives it a drop-in.
    case existing(Sourced<String>)
    /// No unit: only packages, files and tasks.
    case files
    /// An image, in a unit of imagegen's.
    case container(Container)
  }

  public var existingUnit: Sourced<String>? { if case .existing(let unit) = kind { unit } else { nil } }
  public var container: Container? { if case .container(let container) = kind { container } else { nil } }
  public var isFilesOnly: Bool { if case .files = kind { true } else { false } }

  /// Whether its unit is a `.service`. A timer, socket, path or mount has no process that settings could apply to.
  public var hasProcess: Bool { !isFilesOnly && existingUnit?.value.hasSuffix(".service") != false }

  /// Those of the service and of its tasks.
  public var allSecretVariables: [SecretVariable] {
    (secretEnvironment?.variables ?? []) + tasks.flatMap(\.secretVariables)
  }

  /// How a service reads its files again.
  public enum Reload: Hashable, Sendable {
    /// By the ExecReload= that its unit has already.
    case own
    /// Without `SIG`.
    case signal(String)
    case command([String])
  }

  /// Its static user.
  public var user: AccountName? { if case .account(let account) = identity { account.value } else { nil } }

  /// Whether imagegen writes its unit.
  public var isGenerated: Bool {
    switch kind {
    case .generated, .container: true
    case .existing, .files: false
    }
  }

  /// The file that holds the unit: `chainfire.service`, or the template `worker@.service`.
  public var unitFileName: String { instances.isEmpty ? unit : unitName.value + "@.service" }

  /// The unit that others order themselves after.
  public var unit: String { existingUnit?.value ?? unitName.value + ".service" }

  /// What is started: the unit, or the template's instances.
  public var startedUnits: [String] {
    if isFilesOnly { return [] }
    return instances.isEmpty ? [unit] : escapedInstances.map { "\(unitName.value)@\($0).service" }
  }

  /// The oneshot that makes the node a member, where the service has a join step.
  public var joinUnit: String { Self.joinUnit(of: name.value) }

  /// The oneshot that makes first accounts, where the service has a setup step.
  public var setupUnit: String { "\(name.value)-initial-setup.service" }

  public static func joinUnit(of service: Name) -> String { "\(service)-cluster-join.service" }
}

/// An executable of a service.
public struct Program: Sendable {
  /// What the kernel starts for a file.
  public indirect enum Interpreter: Hashable, Sendable {
    /// That of a program with shared libraries.
    case loader
    /// `path` follows the `#!`. `name` is its file name, or the program that it starts if it is env(1). `hasSettings` says
    /// whether env gets variables or other options than -S.
    case script(path: String, name: String, hasSettings: Bool)
  }

  /// A file of the fleet folder that is the program.
  public struct Payload: Sendable {
    /// Path relative to the fleet folder; may lead to the fleet that it uses.
    public var path: Sourced<String>
    /// What its content must hash to.
    public var digest: Sourced<SHA256Digest>
    /// Its size in bytes, as found.
    public var size: Int
    /// What it was compiled for; `nil` for scripts and data.
    public var architecture: Architecture?
    /// What runs it.
    public var interpreter: Interpreter?
    /// What it says, if that interpreter is a shell.
    public var shellScript: ShellScript?

    /// Makes a payload.
    public init(path: Sourced<String>, digest: Sourced<SHA256Digest>, size: Int) {
      self.path = path
      self.digest = digest
      self.size = size
    }
  }

  /// A file that lies beside the program, where the payload is a directory.
  public struct PayloadFile: Sendable {
    /// Relative to the directory.
    public var name: String
    /// Path relative to the fleet folder.
    public var source: String
    /// The digest of its bytes.
    public var digest: SHA256Digest
    /// Its size in bytes.
    public var size: Int
    /// Whether it may be run.
    public var isExecutable: Bool
    /// What runs it, if it may be run.
    public var interpreter: Interpreter?

    /// Makes a file.
    public init(name: String, source: String, digest: SHA256Digest, size: Int, isExecutable: Bool) {
      self.name = name
      self.source = source
      self.digest = digest
      self.size = size
      self.isExecutable = isExecutable
    }
  }

  /// An attribute of a flake, `self#flaredb-server`.
  public struct FlakeAttribute: Hashable, Sendable {
    /// The flake input, or `self` for packages the fleet's flake makes of payloads.
    public var input: String
    /// The package.
    public var attribute: String

    /// Makes an attribute.
    public init(input: String, attribute: String) {
      self.input = input
      self.attribute = attribute
    }
  }

  /// `server`: how the command names it.
  public var name: Sourced<Name>
  /// File name of the executable.
  public var executable: Sourced<String>
  /// Where a host without NixOS has it: `/opt/unibus/membershipd`.
  public var path: Sourced<TargetPath>
  /// Where NixOS takes it from.
  public var nix: Sourced<FlakeAttribute>?
  /// Where bundles take it from.
  @Indirect public var payload: Payload?
  /// Its files, the executable included, if the payload or the source is a directory.
  public var directory: ShippedDirectory?
  /// What makes `payload` and `directory`. Until it has run, there are none.
  @Indirect public var build: BuildStep?
  /// Whether these are a repository's files, many of which have no use on a node.
  public var isFromSource = false

  /// Makes a program.
  public init(
    name: Sourced<Name>, executable: Sourced<String>, path: Sourced<TargetPath>,
    nix: Sourced<FlakeAttribute>?, payload: Payload?
  ) {
    self.name = name
    self.executable = executable
    self.path = path
    self.nix = nix
    self.payload = payload
  }
}

/// A word of a command line.
public struct CommandWord: Sendable {
  /// What the word is.
  public enum Content: Hashable, Sendable {
    /// The path of a program of the service, by name: it differs between NixOS and others.
    case program(Name)
    /// This text, one argument; systemd's `%` and `$` are to be escaped when written.
    case text(String)
    /// The value of a variable of the unit, one argument: `${NAME}`.
    case variable(VariableName)
    /// Text before the path of a credential: `${CREDENTIALS_DIRECTORY}/NAME`.
    case credential(String)
  }

  /// What the word is, and why.
  public var content: Sourced<Content>

  /// Makes a word.
  public init(_ content: Sourced<Content>) { self.content = content }
}

/// How a service starts, restarts and stops.
public struct StartPolicy: Sendable {
  /// systemd.service(5) `Type=`.
  public enum Kind: String, CaseIterable, Sendable {
    case simple, exec, notify, forking, oneshot
  }

  /// systemd.service(5) `Restart=`.
  public enum Restart: String, CaseIterable, Sendable {
    case always, no
    case onFailure = "on-failure"
  }

  /// What a service of type `notify` tells systemd by READY=1.
  public enum Notification: String, CaseIterable, Sendable {
    /// That it runs.
    case live
    /// That it can do its work, which may need a quorum.
    case ready
  }

  /// When systemd takes it for started.
  public var kind: Sourced<Kind>
  /// What it says by that; `live` unless given.
  public var notifies: Sourced<Notification>?
  /// How long it takes, for the simulation.
  public var estimate: Sourced<TimeSpan>
  /// How long it may take.
  public var timeout: Sourced<TimeSpan>
  /// How long stopping may take.
  public var stopTimeout: Sourced<TimeSpan>
  /// When it is started again.
  public var restart: Sourced<Restart>
  /// The pause before that.
  public var restartDelay: Sourced<TimeSpan>
  /// After how many exits of a new release the node goes back; `nil` for the installer's own limit.
  public var attempts: Int?
  /// Whether a new release that keeps answering 500 is given up before its time is over.
  public var failsFast: Bool = false
  /// The file with the main process's number; for `forking`.
  public var pidFile: Sourced<TargetPath>?

  /// Makes a policy.
  public init(
    kind: Sourced<Kind>, estimate: Sourced<TimeSpan>, timeout: Sourced<TimeSpan>,
    stopTimeout: Sourced<TimeSpan>, restart: Sourced<Restart>, restartDelay: Sourced<TimeSpan>,
    pidFile: Sourced<TargetPath>?
  ) {
    self.kind = kind
    self.estimate = estimate
    self.timeout = timeout
    self.stopTimeout = stopTimeout
    self.restart = restart
    self.restartDelay = restartDelay
    self.pidFile = pidFile
  }
}

/// What a service needs of another.
public struct Dependency: Sendable {
  /// systemd.unit(5).
  public enum Strength: String, CaseIterable, Sendable {
    /// Requires= and After=: no start without it.
    case requires
    /// Wants= and After=: better with it.
    case wants
    /// After= alone.
    case after
  }

  /// What must have happened.
  public enum Point: String, CaseIterable, Sendable {
    /// Its unit is active.
    case started
    /// The same, where its type says when it is ready (notify, forking).
    case ready
    /// Its join step is done.
    case joined
    /// Its readiness check passes.
    case healthy
  }

  /// How strong.
  public var strength: Strength
  /// The other service.
  public var service: Sourced<Name>
  /// What must have happened there.
  public var point: Point
  /// The unit that stands for it: `chainfire-cluster-join.service`.
  public var unit: String
  /// Whether only other nodes run the service. The dependency is then an order of the rollout, and not of units.
  public var isRemote: Bool = false

  /// Makes a dependency.
  public init(strength: Strength, service: Sourced<Name>, point: Point, unit: String) {
    self.strength = strength
    self.service = service
    self.point = point
    self.unit = unit
  }
}

/// A port a service listens on.
public struct Port: Sendable {
  /// Transport protocols.
  public enum TransportProtocol: String, CaseIterable, Sendable {
    case tcp, udp
  }

  /// Who may reach it.
  public enum Scope: Hashable, Sendable, CustomStringConvertible {
    /// The node itself.
    case local
    /// The other nodes of the fleet.
    case peers
    /// Users of the service.
    case clients
    /// The hosts with these addresses.
    case source(AddressBlock)
    /// The nodes that run a service. A resolved node also has their addresses among the port's sources.
    case nodes(of: Name)

    /// The scopes that a profile names with a word.
    public static let named: [Scope] = [.local, .peers, .clients]

    /// Reads one of the words, an address or a prefix.
    public init?(_ text: String) {
      let block = { IPAddress(text).map(AddressBlock.init(only:)) ?? AddressBlock(text) }
      guard let scope = Self.named.first(where: { $0.description == text }) ?? block().map(Scope.source)
      else { return nil }
      self = scope
    }

    public var description: String {
      switch self {
      case .local: "local"
      case .peers: "peers"
      case .clients: "clients"
      case .source(let block): block.shortDescription
      case .nodes(let service): "{each: \(service)}"
      }
    }
  }

  /// `api`, `raft`: unique in the service.
  public var name: Sourced<Name>
  /// The protocol.
  public var transport: TransportProtocol
  /// The number, or the first one of a range.
  public var number: Sourced<PortNumber>
  /// The last number of a range, or `nil` for a single port.
  public var lastNumber: PortNumber?
  /// The network it is bound to; `nil` for all.
  public var network: Sourced<Name>?
  /// Who may reach it.
  public var scopes: [Sourced<Scope>]
  /// Set if systemd listens on it, and passes the socket to the program.
  public var socket: PortSocket?
  /// Whether `{listen: …}` tells the program where to listen, in its command, variables or files.
  public var hasListenReference: Bool = false

  /// Makes a port.
  public init(
    name: Sourced<Name>, transport: TransportProtocol, number: Sourced<PortNumber>,
    network: Sourced<Name>?, scopes: [Sourced<Scope>]
  ) {
    self.name = name
    self.transport = transport
    self.number = number
    self.network = network
    self.scopes = scopes
  }

  /// Whether the profile says that nobody but the node itself connects: then it is bound to the loopback interface. A
  /// port that says nothing keeps its wildcard address.
  public var isLoopback: Bool { scopes.allSatisfy { $0.value == .local && $0.span != nil } }
}

/// A directory of a service below /var/lib.
public struct StateDirectory: Sendable {
  /// `data`: unique in the service.
  public var name: Sourced<Name>
  /// Path relative to /var/lib.
  public var path: Sourced<String>
  /// How much it is expected to hold.
  public var size: Sourced<ByteCount>?
  /// Where a container has it, if not where the host does.
  public var mountPoint: Sourced<TargetPath>?

  public var hostPath: Sourced<String> { path.map { "/var/lib/" + $0 } }

  /// Where the service finds it.
  public var seenPath: String { mountPoint?.value.description ?? hostPath.value }

  /// Makes a directory.
  public init(name: Sourced<Name>, path: Sourced<String>, size: Sourced<ByteCount>?) {
    self.name = name
    self.path = path
    self.size = size
  }
}

/// Whose rights a service has.
public enum Identity: Sendable {
  /// A transient account (DynamicUser=), named like the service.
  case dynamic(Origin)
  /// An account that exists or is made.
  case account(Sourced<AccountName>)
}

/// A directive written as it is.
public struct RawDirective: Sendable {
  /// `Unit`, `Service`, `Install`.
  public var section: String
  /// The directive.
  public var key: String
  /// Its value.
  public var value: Sourced<String>

  /// Makes a directive.
  public init(section: String, key: String, value: Sourced<String>) {
    self.section = section
    self.key = key
    self.value = value
  }
}
