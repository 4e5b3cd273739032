internal import FleetModel

/// The keys of a fleet's `cluster-config`.
enum ClusterConfigKeys {
  static let schema: ObjectSchema = .init(
    "a cluster configuration", keys: [path, primary, groups, raftPort, tls, webhook])

  static let path: Key<TargetPath> = .init(
    "path", type: Grammar.path, summary: "Path on the node.",
    defaultDescription: "`cluster-config.json` in `secrets-directory`",
    example: "/etc/nixos/secrets/cluster-config.json")

  static let primary: Key<Name> = .init(
    "primary", type: Grammar.name, isRequired: true, summary: "Group whose facts appear at the top level.",
    example: "store")

  static let groups: ListKey<Name> = .init(
    "groups", of: Grammar.name, minimum: 1, isRequired: true, summary: "Groups to include, in order.",
    example: "[store]")

  static let raftPort: DefaultedKey<Name> = .init(
    "raft-port", type: Grammar.name, summary: "Port that peers use.", default: "raft", example: "peers")

  static let tls: Key<Name> = .init(
    "tls", type: Grammar.name, summary: "CA of the certificates to list.", example: "cluster")

  static let webhook: Key<String> = .init(
    "webhook", type: Grammar.webAddress, summary: "URL to which nodes report their health after each boot.",
    example: "https://deploy.my.example/nodes")
}
