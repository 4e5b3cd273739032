internal import FleetModel

/// `services/NAME.yaml`.
enum ServiceSchema {
  static let document = ObjectSchema(
    "a service",
    [
      Field(
        "service", .scalar(Grammar.name), required: true, "Name of the service; must match the file name.",
        example: "store")
    ]
      + fields)

  /// What `override` may change: everything but the name.
  static let partial = ObjectSchema("a service", fields)

  static let word = SchemaType.value(Grammar.text.asArgument)

  static let fields: [Field] = [
    Field(
      "description", .scalar(Grammar.text), "One-line description.", default: .described("the service name"),
      example: "Key-value store"),
    Field(
      "documentation", .list(.scalar(Grammar.url), minimum: 0), "Documentation=.",
      example: "[https://my.example/store]"),
    Field(
      "unit-name", .scalar(Grammar.serviceUnit), "Unit name, if it differs from the service name.",
      default: .described("the service name"), example: "store-server"),
    Field(
      "parameters", .map(key: Grammar.name, value: .object(parameter)),
      "Values that the fleet, a role or a node can set.", example: "{replicas: {type: integer, default: 3}}"),
    Field(
      "existing-unit", .scalar(ExistingUnit.grammar),
      "Unit of a package or a NixOS module, in place of `program` and `command`. A package's unit gets a drop-in.",
      example: "etcd.service"),
    container,
    Field(
      "packages", .list(.scalar(NodeSchema.package), minimum: 0), needsExplicitReplacement: true,
      "Packages to install, besides those of the node.",
      effect: .withApt(otherwise: .nixos(instead: "install them with the node's package manager")),
      example: "[nginx]"),
    NodeSchema.replacedPackages,
    Field(
      "replaces", .list(.scalar(ExistingUnit.grammar), minimum: 0),
      "Units of packages that must not run. They are stopped and masked.",
      effect: .withoutNixOS(instead: "remove it: a package starts nothing there"), example: "[postgresql]"),
    Field(
      "program", .map(key: Grammar.name, value: .object(program)), required: true,
      unless: ServiceShape.alternatives, beside: ServiceShape.programRunners,
      "Executables, by name, unless the service has `existing-unit`, `container` or only files.",
      example: "{server: {path: /usr/bin/store}}"),
    Field(
      "command", .list(word, minimum: 1), required: true, unless: ServiceShape.alternatives,
      "Command line, one argument per item, or a container's `CMD`; unless the service has `existing-unit` or only files.",
      example: "[{program: server}, --config, {file: config}]"),
    ServiceKeys.start,
    Field(
      "requires", .list(.scalar(Grammar.dependency), minimum: 0),
      "Services it cannot start without. `NAME.healthy` also waits for that service's readiness check at every start. "
        + "One that only other nodes run is deployed first.",
      example: "[network-agent.ready]"),
    Field(
      "wants", .list(.scalar(Grammar.dependency), minimum: 0), "Services it uses if they are available.",
      example: "[cache]"),
    Field(
      "after", .list(.scalar(Grammar.dependency), minimum: 0),
      "Services it starts after, if they start at all.", example: "[cache]"),
    ServiceKeys.ports,
    Field(
      "state", .map(key: Grammar.name, value: .either(.scalar(ContainerHabits.stateSize), .object(state))),
      "Directories in /var/lib, with their expected size. One that imagegen did not create keeps its owner and mode.",
      example: "{data: 10GiB}"),
    Field(
      "has-data", .scalar(Grammar.boolean),
      "Whether backups and moves have to take care of the service's data. With false, they leave its directories out.",
      default: .described(
        "true with `state` or `writes`, and for an existing unit that a service depends on"),
      effect: .command("deploy"), example: "false"),
    Field(
      "writes", .list(.scalar(Grammar.directoryPath), minimum: 0),
      "Other directories that the service writes to. A missing one is created for its user; an existing one stays as it is.",
      example: "[/srv/exports]"),
    Field("runtime-directory", .scalar(Grammar.directoryName), "Directory in /run.", example: "store"),
    Field(
      "working-directory", .scalar(Grammar.directoryPath), "Working directory of the service.",
      example: "/var/lib/store"),
    Field(
      "user", .scalar(Grammar.account), "Static user.", default: .described("a dynamic one (`DynamicUser=`)"),
      example: "store"),
    Field(
      "credentials", .map(key: Grammar.name, value: .variants(credentials)),
      "Certificates and secrets to deliver, by name.",
      effect: .outputs([.extraFiles]), example: "{tls: {certificate: cluster, usage: [server]}}"),
    Field(
      "environment", .map(key: Grammar.variable, value: word), "Variables set in the unit.",
      example: "{LOG_LEVEL: info}"),
    Field(
      "environment-file", .object(environmentFile), "Variables to write to an environment file.",
      effect: .outputs([.files]), example: "{path: /etc/store/env, entries: {NODE_NAME: {node: name}}}"),
    Field("sandbox", .object(sandbox), "Sandbox preset and exceptions.", example: "{preset: network-daemon}"),
    Field(
      "limits", .map(key: Grammar.choice(ResourceLimit.names), value: .scalar(ResourceLimit.grammar)),
      "Resource limits, as in the Limit…= directives.", example: "{nofile: 65536}"),
    Field(
      "files", .map(key: Grammar.name, value: .object(file)), "Configuration files, by name.",
      effect: .outputs([.files]), example: "{config: {toml: {listen: {listen: api}}}}"),
    Field(
      "validate", .list(word, minimum: 1),
      "Command that sees the next release at its final paths, on every node before any switches. It runs like a task.",
      effect: .command("deploy"), example: "[/usr/sbin/nginx, -t]"),
    tryFirst,
    Field(
      "reload", .either(.scalar(reload), .list(word, minimum: 1)),
      "How the service reads changed `files` without a restart: `true` for the unit's own ExecReload=, a signal, or a command.",
      default: .value("false"), example: "SIGHUP"),
    Field(
      "health",
      .object(
        ObjectSchema(
          "health",
          [
            Field(
              "live", .variants(probes), "Checks that the process answers, even on a lone node.",
              effect: .outputs([.bundle, .files]), example: "{tcp: api}"),
            Field(
              "ready", .variants(probes), "Checks that the service can do its work.",
              example: "{http: api, path: /health}"),
            Field(
              "leader", .variants(probes), "Holds on the node that leads. A rollout changes that one last.",
              effect: .outputs([.bundle]), example: "{http: api, path: /primary}"),
            Field(
              "steady", .scalar(Grammar.steadiness),
              "How long the service has to stay ready before a node keeps a release. Rounded up to seconds.",
              default: .value(Health.standardSteady.description), effect: .command("deploy"), example: "30s"),
          ])), "Health checks of the service.",
      example: "{live: {tcp: api}, ready: {http: api, path: /health}}"),
    Field(
      "join", .object(join), "How a node joins the cluster.",
      effect: .firstBoot, example: "{post: /members, json: {name: {node: name}}}"),
    Field(
      "setup", .object(setup), "Step that runs once, when the cluster is new.",
      effect: .firstBoot, example: "{post: /setup, json: {cluster: {node: fleet}}}"),
    Field(
      "tasks", .map(key: Grammar.name, value: .object(task)),
      "Scripts that `imagegen run` and `imagegen deploy` run on a node, by name.",
      effect: .command("run"), example: "{backup: {script: store backup, when: before-update}}"),
    Field(
      "posture", .map(key: Grammar.name, value: word), "Facts that must be equal on all members.",
      effect: .fact, example: "{tls: required}"),
    Field(
      "instances", .list(.scalar(Grammar.fileName), minimum: 0), "Instances of a template unit.",
      example: "[eu, us]"),
    Field(
      "unit", .object(raw), "Directives copied to the unit unchanged, for anything that has no key.",
      example: "{Service: {OOMScoreAdjust: -500}}"),
  ]

  static let statuses = SchemaType.list(
    .scalar(Grammar.integer(100...599, "an HTTP status")), minimum: 1)
}

extension Grammar {
  /// RFC 2782: the service and its protocol with an underscore each, and the domain.
  static let serviceRecords = ScalarType(
    "an SRV record name such as _flaredb._tcp.plasma.local",
    pattern: "^_[a-z0-9]([a-z0-9-]*[a-z0-9])?\\._(tcp|udp)\\.[a-z0-9]([a-z0-9.-]*[a-z0-9])?$"
  ) { text in
    let parts = text.split(separator: ".", maxSplits: 2, omittingEmptySubsequences: false)
    return parts.count == 3 && text.utf8.count <= 253 && parts[0].hasPrefix("_")
      && hostLabel.accepts(String(parts[0].dropFirst())) && ["_tcp", "_udp"].contains(parts[1])
      && domain.accepts(String(parts[2]))
  }
  /// What the installer on the node takes for one, too: no account, nothing that ends a quoted text.
  static let webAddress = ScalarType(
    "an http or https URL such as https://deploy.plasma.local/nodes", pattern: "^https?://[^@\"\\\\ ]+$"
  ) { text in
    guard let scheme = ["https://", "http://"].first(where: { text.hasPrefix($0) }), text.utf8.count <= 2048,
      text.utf8.allSatisfy({ (33...126).contains($0) && $0 != 34 && $0 != 64 && $0 != 92 })
    else { return false }
    let authority = text.dropFirst(scheme.count).prefix { !"/?#".contains($0) }
    let parts = authority.split(separator: ":", omittingEmptySubsequences: false)
    return parts.count <= 2 && host.accepts(String(parts[0]))
      && (parts.count == 1 || port.accepts(String(parts[1])))
  }
  static let dependencyPort = ScalarType(
    "a port of the leader, such as leader.api", pattern: "^leader\\.[a-z][a-z0-9-]*$"
  ) {
    $0.hasPrefix("leader.") && Name(String($0.dropFirst(7))) != nil
  }
}
