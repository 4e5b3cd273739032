internal import Diagnostics
internal import FleetModel

/// The keys at the top of `fleet.yaml`.
enum FleetKeys {
  static let schema: ObjectSchema = .init(
    "a fleet",
    keys: [
      fleet, uses, flake, release, rollout, networks, repositories, authorities, secrets, groups, inputs,
      clusterConfig, defaults,
    ])

  static let fleet: Field = .init(
    "fleet", type: .object(FleetIdentityKeys.schema), isRequired: true,
    summary: "Name and version of the fleet.",
    example: "{schema: 1, name: mycloud, domain: my.example, imagegen: \(ToolVersion.number)}")

  static let uses: Key<String> = .init(
    "uses", type: Grammar.sibling,
    summary: "Relative path to another fleet. Its services, roles, nodes and settings are loaded first.",
    example: "../plasmacloud")

  static let flake: Key<String> = .init(
    "flake", type: directory,
    summary: """
      Directory of your own flake, relative to this file. The nodes are its `nixosConfigurations`, and \
      imagegen generates nothing for them.
      """,
    effect: .command("deploy"), example: "../..")

  static let release: Field = .init(
    "release", type: .object(ReleaseKeys.schema), isRequired: true, unless: ["flake"],
    summary: "Version, sequence and date of the release, unless the fleet has `flake`.",
    example: "{version: 0.1.0, sequence: 1, epoch: 2025-12-12}")

  static let rollout: Field = .init(
    "rollout", type: .object(RolloutKeys.schema), summary: "How `imagegen deploy` changes running nodes.",
    effect: .command("deploy"), example: "{at-once: 2}")

  static let networks: Field = .init(
    "networks", type: .map(key: Grammar.name, value: .object(NetworkKeys.schema)),
    summary: "Networks, by name.",
    example: "{lan: {cidr: 192.168.100.0/24, gateway: 192.168.100.1, dns: [192.168.100.1]}}")

  static let repositories: Field = .init(
    "repositories", type: .map(key: Grammar.name, value: .object(RepositoryKeys.schema)),
    summary: "Sources of packages for apt, by name.",
    effect: .apt(instead: "remove it; NixOS takes packages from `inputs`"),
    example: "{own: {url: \"https://apt.my.example/debian\", suite: trixie, key: keys/apt.asc}}")

  static let authorities: Field = .init(
    "authorities", type: .map(key: Grammar.name, value: .object(AuthorityKeys.schema)),
    summary: "Certificate authorities, by name.", effect: .command("secrets"),
    example: "{cluster: {key: ecdsa-p256, days: 3650}}")

  static let secrets: Field = .init(
    "secrets", type: .map(key: Grammar.name, value: .object(SecretKeys.schema)),
    summary: "Secrets that imagegen generates or an operator supplies, by name.", effect: .command("secrets"),
    example: "{admin: {kind: password}}")

  static let groups: Field = .init(
    "groups", type: .map(key: Grammar.name, value: .object(QuorumGroupKeys.schema)),
    summary: "Quorum groups, by name.",
    example: "{store: {service: store, voters: [node01, node02, node03]}}")

  static let inputs: Field = .init(
    "inputs", type: .map(key: Grammar.name, value: .object(InputKeys.schema)),
    summary: "Inputs of the fleet's flake, by name.", effect: .nixosAlternative,
    example: "{nixpkgs: {github: NixOS/nixpkgs, ref: nixos-25.11}}")

  static let clusterConfig: Field = .init(
    "cluster-config", type: .object(ClusterConfigKeys.schema),
    summary: "Configuration file for the first-boot units on the node.", effect: .outputs([.extraFiles]),
    example: "{primary: store, groups: [store], tls: cluster}")

  static let defaults: Field = .init(
    "defaults", type: .object(ObjectSchema("a node", keys: NodeKeys.settings)),
    summary: "Default settings for every node.", example: "{access: {user: root}, machine: {memory: 4GiB}}")

  private static let directory: ScalarType = .init("the path of a directory, such as ../..") {
    !$0.isEmpty && Grammar.text.accepts($0)
  }
}
