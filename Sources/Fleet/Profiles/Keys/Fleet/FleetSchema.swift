internal import Diagnostics
internal import FleetModel

/// `fleet.yaml`.
enum FleetSchema {
  static let document = ObjectSchema(
    "a fleet",
    [
      Field(
        "fleet", .object(identity), required: true, "Name and version of the fleet.",
        example: "{schema: 1, name: mycloud, domain: my.example, imagegen: \(ToolVersion.number)}"),
      Field(
        "uses", .scalar(Grammar.sibling),
        "Relative path to another fleet. Its services, roles, nodes and settings are loaded first.",
        example: "../plasmacloud"),
      Field(
        "flake", .scalar(directory),
        "Directory of your own flake, relative to this file. The nodes are its `nixosConfigurations`, and imagegen generates nothing for them.",
        effect: .command("deploy"), example: "../.."),
      Field(
        "release", .object(release), required: true, unless: ["flake"],
        "Version, sequence and date of the release, unless the fleet has `flake`.",
        example: "{version: 0.1.0, sequence: 1, epoch: 2025-12-12}"),
      Field(
        "rollout", .object(rollout), "How `imagegen deploy` changes running nodes.",
        effect: .command("deploy"), example: "{at-once: 2}"),
      Field(
        "networks", .map(key: Grammar.name, value: .object(network)), "Networks, by name.",
        example: "{lan: {cidr: 192.168.100.0/24, gateway: 192.168.100.1, dns: [192.168.100.1]}}"),
      Field(
        "repositories", .map(key: Grammar.name, value: .object(RepositoryKeys.schema)),
        "Sources of packages for apt, by name.",
        effect: .apt(instead: "remove it; NixOS takes packages from `inputs`"),
        example: "{own: {url: \"https://apt.my.example/debian\", suite: bookworm, key: keys/apt.asc}}"),
      Field(
        "authorities", .map(key: Grammar.name, value: .object(authority)),
        "Certificate authorities, by name.", effect: .command("secrets"),
        example: "{cluster: {key: ecdsa-p256, days: 3650}}"),
      Field(
        "secrets", .map(key: Grammar.name, value: .object(secret)),
        "Secrets that imagegen generates or an operator supplies, by name.",
        effect: .command("secrets"), example: "{admin: {kind: password}}"),
      Field(
        "groups", .map(key: Grammar.name, value: .object(group)), "Quorum groups, by name.",
        example: "{store: {service: store, voters: [node01, node02, node03]}}"),
      Field(
        "inputs", .map(key: Grammar.name, value: .object(input)), "Inputs of the fleet's flake, by name.",
        effect: .nixosAlternative, example: "{nixpkgs: {github: NixOS/nixpkgs, ref: nixos-25.11}}"),
      Field(
        "cluster-config", .object(clusterConfig), "Configuration file for the first-boot units on the node.",
        effect: .outputs([.extraFiles]), example: "{primary: store, groups: [store], tls: cluster}"),
      Field(
        "defaults", .object(ObjectSchema("a node", keys: NodeKeys.settings)),
        "Default settings for every node.",
        example: "{access: {user: root}, machine: {memory: 4GiB}}"),
    ])

  private static let directory = ScalarType("the path of a directory, such as ../..") {
    !$0.isEmpty && Grammar.text.accepts($0)
  }

  static let identity = ObjectSchema(
    "a fleet's identity",
    [
      Field(
        "schema", .scalar(Grammar.integer(1...1, "the schema version, 1")), required: true,
        "Version of the profile language.", example: "1"),
      Field(
        "name", .scalar(Grammar.name), required: true,
        "Name of the fleet, its output directory and the cluster.", example: "mycloud"),
      Field("domain", .scalar(Grammar.nodeDomain), "DNS domain of the nodes.", example: "my.example"),
      Field(
        "imagegen", .scalar(Grammar.version),
        "Lowest version of imagegen that can read the fleet. It also turns on the safety checks and defaults up to that version; without it, all of them are off.",
        example: ToolVersion.number),
      Field(
        "formed", .scalar(Grammar.boolean),
        "Whether the cluster already exists. If true, no node may bootstrap it.", default: .value("false"),
        example: "true"),
    ])

  static let release = ObjectSchema(
    "a release",
    [
      Field(
        "from", .scalar(Grammar.choice(["git"])),
        "Take version, sequence and date from the checked-out commit.",
        example: "git"),
      Field(
        "version", .scalar(Grammar.version), required: true, unless: ["from"],
        "Version number, such as 0.1.0.",
        example: "0.1.0"),
      Field(
        "sequence", .scalar(Grammar.integer(1...999_999_999, "a number from 1 to 999999999")), required: true,
        unless: ["from"],
        "Release number that grows with every release; nodes refuse a lower one.", example: "1"),
      Field(
        "epoch", .scalar(Grammar.date), required: true, unless: ["from"],
        "Date used for all timestamps in the outputs.",
        example: "2025-12-12"),
      Field(
        "compression", .scalar(Grammar.choice(Release.Compression.self)),
        "Compression of programs in bundles.", default: .value("none"), effect: .outputs([.bundle]),
        example: "zstd"),
    ])

  static let rollout = ObjectSchema(
    "a rollout",
    [
      Field(
        "at-once", .scalar(atOnce),
        "Most nodes of one service that restart together, after the first has gone alone. `--at-once` overrides it.",
        default: .described("a third of the service's nodes"), example: "25%"),
      Field(
        "after", .either(.scalar(Grammar.text), .list(.scalar(Grammar.text.asArgument), minimum: 1)),
        "Program that gets the result of each rollout and rollback as JSON, on the operator's machine: a path relative to this file, or that and its arguments.",
        example: "./notify"),
    ])

  private static let atOnce = ScalarType(AtOnce.expected, pattern: "^([1-9][0-9]*|([1-9][0-9]?|100)%)$") {
    AtOnce($0) != nil
  }

  static let network = ObjectSchema(
    "a network",
    [
      Field(
        "cidr", .scalar(Grammar.block), "Address block. Omit it for the public internet.",
        effect: .fact, example: "192.168.100.0/24"),
      Field(
        "gateway", .scalar(Grammar.address), "Default gateway.", effect: .interfaces(isFact: true),
        example: "192.168.100.1"),
      Field(
        "on-link", .scalar(Grammar.boolean),
        """
        Whether nodes reach the gateway directly although its address is outside the block. They always do if the \
        block is a single address or the gateway's address is link-local.
        """, default: .value("false"), effect: .interfaces(isFact: true), example: "true"),
      Field(
        "routes", .map(key: Grammar.block, value: .scalar(Grammar.address)),
        "Static routes: the gateway for each destination.", effect: .interfaces(isFact: false),
        example: "{10.0.0.0/8: 192.168.100.254}"),
      Field(
        "dns", .list(.scalar(Grammar.address), minimum: 0), "DNS servers, in order.",
        effect: .interfaces(isFact: true), example: "[192.168.100.1]"),
      Field(
        "ntp", .list(.scalar(Grammar.host), minimum: 0), "NTP servers.", effect: .interfaces(isFact: false),
        example: "[192.168.100.1]"),
      Field(
        "names", .scalar(Grammar.choice(Network.NameResolution.self)),
        "How a node resolves the names of others. Its hosts file lists the members of its groups, and the nodes that its services refer to.",
        default: .value("hosts-file"), example: "dns"),
      Field(
        "mtu", .scalar(Grammar.integer(576...9216, "an MTU from 576 to 9216")),
        "MTU in bytes.", effect: .interfaces(isFact: false), example: "9000"),
      Field(
        "site", .scalar(Grammar.name),
        "Networks with the same site reach each other through their routers, so their nodes are peers.",
        effect: .fact, example: "dc1"),
      Field(
        "managed", .scalar(Grammar.boolean),
        """
        With `false`, something else configures the network, such as a VPN. Its addresses never go onto a node's \
        interfaces, and its ports are closed there.
        """, default: .value("true"), example: "false"),
    ])

  static let authority = ObjectSchema(
    "a certificate authority",
    [
      Field(
        "key", .scalar(Grammar.choice(Authority.Key.self)), "Key type of the CA and of its certificates.",
        default: .value("ecdsa-p256"), example: "ed25519"),
      Field(
        "days", .scalar(Grammar.integer(1...36500, "a number of days from 1 to 36500")),
        "How long the CA certificate is valid.", default: .value("3650"), example: "1825"),
      Field(
        "leaf-days", .scalar(Grammar.integer(1...3650, "a number of days from 1 to 3650")),
        "How long the certificates it issues are valid.", default: .value("825"), example: "365"),
      Field(
        "offline", .scalar(Grammar.boolean),
        "Keeps the CA's key out of the secret store. `imagegen secrets --ca-key` takes it when a certificate is due.",
        default: .value("false"), example: "true"),
    ])

  static let secret = ObjectSchema(
    "a secret",
    [
      Field(
        "kind", .scalar(Grammar.choice(SecretDeclaration.Kind.self)), required: true,
        "Type of secret. given and given-certificate are never generated: `imagegen secrets set` stores them.",
        example: "password"),
      Field(
        "per", .scalar(Grammar.choice(SecretDeclaration.Scope.self)),
        "Whether all nodes share one secret, or each node has its own.", default: .value("fleet"),
        example: "node"),
      Field(
        "names", .list(.scalar(certificateName), minimum: 1),
        "DNS names, wildcards and addresses that a given-certificate must cover.",
        example: "[shop.my.example, \"*.shop.my.example\"]"),
    ])

  private static let certificateName = ScalarType(
    "a DNS name in lower case, a wildcard such as *.my.example, or an address", isUnique: true
  ) { $0.hasPrefix("*.") ? Grammar.domain.accepts(String($0.dropFirst(2))) : Grammar.host.accepts($0) }

  static let group = ObjectSchema(
    "a quorum group",
    [
      Field(
        "service", .scalar(Grammar.name), required: true, "Service that forms the group.", example: "store"),
      Field(
        "voters", .list(.scalar(Grammar.name), minimum: 1), required: true,
        "Voting nodes, the initial members of the cluster.", example: "[node01, node02, node03]"),
      Field(
        "leader", .scalar(Grammar.name),
        "Node that joining members ask.", default: .described("the first voter"), example: "node02"),
    ])

  static let clusterConfig = ObjectSchema(
    "a cluster configuration",
    [
      Field(
        "path", .scalar(Grammar.path),
        "Path on the node.", default: .described("`cluster-config.json` in `secrets-directory`"),
        example: "/etc/nixos/secrets/cluster-config.json"),
      Field(
        "primary", .scalar(Grammar.name), required: true, "Group whose facts appear at the top level.",
        example: "store"),
      Field(
        "groups", .list(.scalar(Grammar.name), minimum: 1), required: true, "Groups to include, in order.",
        example: "[store]"),
      Field(
        "raft-port", .scalar(Grammar.name), "Port that peers use.", default: .value("raft"), example: "peers"),
      Field("tls", .scalar(Grammar.name), "CA of the certificates to list.", example: "cluster"),
      Field(
        "webhook", .scalar(Grammar.webAddress), "URL to which nodes report their health after each boot.",
        example: "https://deploy.my.example/nodes"),
    ])
}
