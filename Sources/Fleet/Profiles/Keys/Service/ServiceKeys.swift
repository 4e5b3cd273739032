internal import FleetModel
internal import SystemdUnits

/// The keys at the top of `services/NAME.yaml`.
enum ServiceKeys {
  static let document: ObjectSchema = .init("a service", keys: [service] + overridableKeys)

  /// What a node's `override` may change, which is everything but the name.
  static let partial: ObjectSchema = .init("a service", keys: overridableKeys)

  private static let overridableKeys: [any KeyDeclaration] = [
    description, documentation, unitName, parameters, existingUnit, isWrapper, container, packages,
    repositories,
    replacesPackages, replaces, program, command, start, requires, wants, after, ports, state, hasData,
    safeToCopy, mayLose,
    writes,
    runtimeDirectory, workingDirectory, user, credentials, environment, environmentFile, sandbox, limits,
    files, validate, tryFirst, reload, health, join, setup, tasks, posture, instances, unit,
  ]

  /// The keys with which a service needs no `program` and no `command`.
  static let commandAlternatives: [any KeyDeclaration] = [
    existingUnit, container, files, packages, replaces, tasks,
  ]

  /// The keys that can run a `program`.
  static let programRunners: [any KeyDeclaration] = [command, tasks]

  static let service: Key<Name> = .init(
    "service", type: Grammar.name, isRequired: true,
    summary: "Name of the service; must match the file name.", example: "store")

  static let description: Key<String> = .init(
    "description", type: Grammar.text, summary: "One-line description.",
    defaultDescription: "the service name", example: "Key-value store")

  static let documentation: ListKey<String> = .init(
    "documentation", of: Grammar.url, summary: "Documentation=.", example: "[https://my.example/store]")

  static let unitName: Key<String> = .init(
    "unit-name", type: Grammar.serviceUnit, summary: "Unit name, if it differs from the service name.",
    defaultDescription: "the service name", example: "store-server")

  static let parameters: Field = .init(
    "parameters", type: .map(key: Grammar.name, value: .object(ParameterKeys.schema)),
    summary: "Values that the fleet, a role or a node can set.",
    example: "{replicas: {type: integer, default: 3}}")

  static let existingUnit: Key<String> = .init(
    "existing-unit", type: ExistingUnit.grammar,
    summary: """
      Unit of a package or a NixOS module, in place of `program` and `command`. A package's unit gets a \
      drop-in.
      """,
    example: "etcd.service")

  static let isWrapper: DefaultedKey<Bool> = .init(
    "wrapper", type: Grammar.boolean,
    summary: "States that the `existing-unit` is meant, although it only starts other units.",
    default: "false", effect: .fact, example: "true")

  static let container: Field = .init(
    "container", type: .variants(ContainerKeys.variants),
    summary: "Image that the node's Podman runs on the host's network, in place of `program`. Not on NixOS.",
    example: "{from: \"postgres:17\"}")

  static let packages: ListKey<String> = .init(
    "packages", of: Grammar.package, needsExplicitReplacement: true,
    summary: "Packages to install, besides those of the node.",
    effect: .withApt(otherwise: .nixos(instead: "install them with the node's package manager")),
    example: "[nginx]")

  static let repositories: Field = .init(
    "repositories", type: FleetKeys.repositories.type,
    summary: "Sources of packages for apt, by name. Only the nodes that run the service get them.",
    effect: .withApt(otherwise: .nixos(instead: "add them with the node's package manager")),
    example: FleetKeys.repositories.example)

  static let replacesPackages: ListKey<String> = NodeKeys.replacesPackages

  static let replaces: ListKey<String> = .init(
    "replaces", of: ExistingUnit.grammar,
    summary: "Units of packages that must not run. They are stopped and masked.",
    effect: .withoutNixOS(instead: "remove it: a package starts nothing there"), example: "[postgresql]")

  static let program: Field = .init(
    "program", type: .map(key: Grammar.name, value: .object(ProgramKeys.schema)), isRequired: true,
    unless: commandAlternatives.map(\.name), beside: programRunners.map(\.name),
    summary: "Executables, by name, unless the service has `existing-unit`, `container` or only files.",
    example: "{server: {path: /usr/bin/store}}")

  static let command: Field = .init(
    "command", type: .list(.argument, minimum: 1), isRequired: true, unless: commandAlternatives.map(\.name),
    summary: """
      Command line, one argument per item, or a container's `CMD`; unless the service has `existing-unit` \
      or only files.
      """,
    example: "[{program: server}, --config, {file: config}]")

  static let start: Field = .init(
    "start", type: .object(StartKeys.schema), summary: "How the service starts and restarts.",
    example: "{type: notify, timeout: 2min}")

  static let requires: ListKey<DependencyName> = .init(
    "requires", of: Grammar.dependency,
    summary: """
      Services it cannot start without. `NAME.healthy` also waits for that service's readiness check at \
      every start. One that only other nodes run is deployed first.
      """,
    example: "[network-agent.ready]")

  static let wants: ListKey<DependencyName> = .init(
    "wants", of: Grammar.dependency, summary: "Services it uses if they are available.", example: "[cache]")

  static let after: ListKey<DependencyName> = .init(
    "after", of: Grammar.dependency, summary: "Services it starts after, if they start at all.",
    example: "[cache]")

  static let ports: Field = .init(
    "ports", type: .map(key: Grammar.name, value: .variants(PortKeys.variants)),
    summary: "Ports it listens on, by name.", example: "{api: {tcp: 2379, from: [clients]}}")

  static let state: Field = .init(
    "state",
    type: .map(
      key: Grammar.name, value: .either(.scalar(ContainerHabits.stateSize), .object(StateKeys.schema))),
    summary: """
      Directories in /var/lib, with their expected size. One that imagegen did not create keeps its owner \
      and mode.
      """,
    example: "{data: 10GiB}")

  static let hasData: Key<Bool> = .init(
    "has-data", type: Grammar.boolean,
    summary: """
      Whether backups and moves have to take care of the service's data. With false, they leave its \
      directories out.
      """,
    defaultDescription: "true with `state` or `writes`, and for an existing unit that a service depends on",
    effect: .command("deploy"), example: "false")

  static let safeToCopy: DefaultedKey<Bool> = .init(
    "safe-to-copy", type: Grammar.boolean,
    summary: """
      Whether a backup may read the service's files while it runs, because they are SQLite databases or are \
      written only once.
      """,
    default: "false", effect: .fact, example: "true")

  static let mayLose: ListKey<TargetPath> = .init(
    "may-lose", of: Grammar.directoryPath,
    summary: """
      Directories whose content may be lost: a `VOLUME` of its image, or one of `state` or `writes` that is in \
      memory.
      """,
    effect: .fact, example: "[/var/lib/store]")

  static let writes: ListKey<TargetPath> = .init(
    "writes", of: Grammar.directoryPath,
    summary: """
      Other directories that the service writes to. A missing one is created for its user; an existing one \
      stays as it is.
      """,
    example: "[/srv/exports]")

  static let runtimeDirectory: Key<String> = .init(
    "runtime-directory", type: Grammar.directoryName, summary: "Directory in /run.", example: "store")

  static let workingDirectory: Key<TargetPath> = .init(
    "working-directory", type: Grammar.directoryPath, summary: "Working directory of the service.",
    example: "/var/lib/store")

  static let user: Key<AccountName> = .init(
    "user", type: Grammar.account, summary: "Static user.",
    defaultDescription: "a dynamic one (`DynamicUser=`)", example: "store")

  static let credentials: Field = .init(
    "credentials", type: .map(key: Grammar.name, value: .variants(CredentialKeys.variants)),
    summary: "Certificates and secrets to deliver, by name.", effect: .outputs([.extraFiles]),
    example: "{tls: {certificate: cluster, usage: [server]}}")

  static let environment: Field = .init(
    "environment", type: .map(key: Grammar.variable, value: .argument), summary: "Variables set in the unit.",
    example: "{LOG_LEVEL: info}")

  static let environmentFile: Field = .init(
    "environment-file", type: .object(EnvironmentFileKeys.schema),
    summary: "Variables to write to an environment file.", effect: .outputs([.files]),
    example: "{path: /etc/store/env, entries: {NODE_NAME: {node: name}}}")

  static let sandbox: Field = .init(
    "sandbox", type: .object(SandboxKeys.schema), summary: "Sandbox preset and exceptions.",
    example: "{preset: network-daemon}")

  static let limits: Field = .init(
    "limits", type: .map(key: Grammar.choice(ProcessLimit.names), value: .scalar(ProcessLimit.grammar)),
    summary: "Resource limits, as in the Limit…= directives.", example: "{nofile: 65536}")

  static let files: Field = .init(
    "files", type: .map(key: Grammar.name, value: .object(FileKeys.schema)),
    summary: "Configuration files, by name.", effect: .outputs([.files]),
    example: "{config: {toml: {listen: {listen: api}}}}")

  static let validate: Field = .init(
    "validate", type: .list(.argument, minimum: 1),
    summary: """
      Command that sees the next release at its final paths, on every node before any switches. It runs \
      like a task.
      """,
    effect: .command("deploy"), example: "[/usr/sbin/nginx, -t]")

  static let tryFirst: DefaultedKey<Bool> = .init(
    "try-first", type: Grammar.boolean,
    summary: """
      Whether a trial instance of a new release has to become ready, on other ports, before the service \
      stops. The trial instance sees live data. `socket` on a port covers the restart itself.
      """,
    default: "false", effect: .command("deploy"), example: "true")

  static let reload: Field = .init(
    "reload", type: .either(.scalar(Grammar.reloadMethod), .list(.argument, minimum: 1)),
    summary: """
      How the service reads changed `files` without a restart: `true` for the unit's own ExecReload=, a \
      signal, or a command.
      """,
    default: .value("false"), example: "SIGHUP")

  static let health: Field = .init(
    "health", type: .object(HealthKeys.schema), summary: "Health checks of the service.",
    example: "{live: {tcp: api}, ready: {http: api, path: /health}}")

  static let join: Field = .init(
    "join", type: .object(JoinKeys.schema), summary: "How a node joins the cluster.", effect: .firstBoot,
    example: "{post: /members, json: {name: {node: name}}}")

  static let setup: Field = .init(
    "setup", type: .object(SetupKeys.schema), summary: "Step that runs once, when the cluster is new.",
    effect: .firstBoot, example: "{post: /setup, json: {cluster: {node: fleet}}}")

  static let tasks: Field = .init(
    "tasks", type: .map(key: Grammar.name, value: .object(TaskKeys.schema)),
    summary: "Scripts that `imagegen run` and `imagegen deploy` run on a node, by name.",
    effect: .command("run"), example: "{backup: {script: store backup, when: before-update}}")

  static let posture: Field = .init(
    "posture", type: .map(key: Grammar.name, value: .argument),
    summary: "Facts that must be equal on all members.", effect: .fact, example: "{tls: required}")

  static let instances: ListKey<String> = .init(
    "instances", of: Grammar.fileName, summary: "Instances of a template unit.", example: "[eu, us]")

  static let unit: Field = .init(
    "unit", type: .object(UnitKeys.schema),
    summary: "Directives copied to the unit unchanged, for anything that has no key.",
    example: "{Service: {OOMScoreAdjust: -500}}")
}
