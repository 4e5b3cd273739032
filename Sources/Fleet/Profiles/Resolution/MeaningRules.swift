public import Diagnostics

/// Names that stand for something which must exist.
public enum MeaningRules {
  /// All of them, in order of code.
  public static let all: [Rule] = [
    unknownService, unknownRole, unknownAuthority, unknownNetwork, unknownSecret, unknownGroup,
    unresolvablePeer,
    peerList, noGroup, payloadMissing, payloadDigest, conflictingDelivery, duplicateDisk,
    settingWithoutService, clusterConfig,
    wrongDisk, payloadUnusable, UnmanagedNetworks.rule, RepositoryResolution.otherReleaseRule,
    WrapperUnitCheck.rule,
  ]

  static let unknownService = Rule(
    "FL011", "unknown-service",
    finds: "A service that no file in services/ declares.", why: "The node would not run it.",
    example: "services: [chainfyre]", instead: "services: [chainfire]")
  static let unknownRole = Rule(
    "FL012", "unknown-role",
    finds: "A role that no file in roles/ declares.", why: "The node would lack all settings of the role.",
    example: "roles: [controlplane]", instead: "roles: [control-plane]")
  static let unknownAuthority = Rule(
    "FL013", "unknown-authority",
    finds: "A certificate authority that fleet.yaml does not declare.",
    why: "The certificate could not be signed.",
    example: "credentials: {tls: {certificate: clustr}}",
    instead: "credentials: {tls: {certificate: cluster}}")
  static let unknownNetwork = Rule(
    "FL015", "unknown-network",
    finds: "A network that fleet.yaml does not declare, or in which the node has no address.",
    why: "The address would be empty.", example: "addresses: {lna: 192.168.100.11}",
    instead: "addresses: {lan: 192.168.100.11}")
  static let unknownSecret = Rule(
    "FL018", "unknown-secret",
    finds: "A secret that fleet.yaml does not declare.",
    why: "imagegen could neither generate nor deliver the secret.",
    example: "credentials: {route: {secret: clusterpass}}",
    instead: "credentials: {route: {secret: cluster-pass}}")
  static let unknownGroup = Rule(
    "FL019", "unknown-group",
    finds: "A quorum group that fleet.yaml does not declare.",
    why: "Without a group there are no members to wait for.",
    example: "health: {ready: {tcp: api, quorum: flardb}}",
    instead: "health: {ready: {tcp: api, quorum: flaredb}}")
  static let unresolvablePeer = Rule(
    "FL020", "unresolvable-peer",
    finds: "A peer that a node cannot reach by host name or address: no common network, or no DNS servers.",
    why: "The cluster would never form, and the log would only report an unknown host name.",
    example: "networks: {lan: {cidr: 192.168.100.0/24, names: dns}}",
    instead: "networks: {lan: {cidr: 192.168.100.0/24, names: dns, dns: [192.168.100.1]}}")
  static let payloadMissing = Rule(
    "FL043", "payload-missing",
    finds: "A program whose payload is missing from the fleet's directory, or has no sha256.",
    why: "The bundle would lack the program, or contain an unverified one.",
    example: "program: {server: {payload: bin/flaredb}}",
    instead: "program: {server: {payload: bin/flaredb, sha256: …}}")
  static let payloadDigest = Rule(
    "FL044", "payload-digest",
    finds: "A payload whose SHA-256 digest differs from the one in the profile.",
    why: "It is not the program that the profile was written for.",
    example: "program: {server: {payload: bin/flaredb, sha256: 0000…}}",
    instead: "the digest that `sha256sum` prints, once you know why it changed")
  static let peerList = Rule(
    "FL028", "peer-list-differs",
    finds: "A hand-written list of peers that differs from the other members of the group.",
    why: "A node drops a route to itself, and a missing peer splits the cluster when another link fails.",
    example:
      "override: {membershipd: {environment-file: {entries: {ROUTES: \"nats-route://192.0.2.7:6250\"}}}}",
    instead: "# no override: the service generates the list with {each: membershipd, except: self, …}")
  static let noGroup = Rule(
    "FL029", "join-without-group",
    finds: "A service that joins a cluster but has no quorum group.",
    why: "Without a group there is no leader to ask and no list of initial members.",
    example: "join: {…}  # in services/flaredb.yaml, without a group for flaredb",
    instead: "groups: {flaredb: {service: flaredb, voters: […]}}")
  static let conflictingDelivery = Rule(
    "FL046", "conflicting-delivery",
    finds:
      "Two different secrets or certificates with the same path, or one at the path of a service's file.",
    why: "One would overwrite the other.",
    example: "credentials: {a: {secret: a, path: /etc/x/key}, b: {secret: b, path: /etc/x/key}}",
    instead: "credentials: {a: {secret: a, path: /etc/x/a}, b: {secret: b, path: /etc/x/b}}")
  static let duplicateDisk = Rule(
    "FL049", "duplicate-disk",
    finds: "Two nodes with the same disk in /dev/disk/by-id, or with the same `serial` and no `device`.",
    why: """
      The link contains the disk's serial number, so one of the two was copied by mistake, and that \
      node's installation finds no disk.
      """,
    example: "disk: {device: /dev/disk/by-id/virtio-node01, …}  # in nodes/node02.yaml",
    instead: "disk: {device: /dev/disk/by-id/virtio-node02, …}")
  static let settingWithoutService = Rule(
    "FL050", "setting-without-service", .warning,
    finds: "An override or parameter for a service that the node does not run.",
    why: "It has no effect. The service name is probably wrong.",
    example: "services: [flaredb]\noverride: {iam: {…}}",
    instead: "services: [flaredb, iam]\noverride: {iam: {…}}",
    ignoreWhen: "The service will return to the node.")
  static let clusterConfig = Rule(
    "FL052", "cluster-config",
    finds: """
      A cluster-config whose primary is not one of its groups, or with a \
      group whose service has no join step.
      """,
    why: "The node would get an incomplete cluster-config.json, or none.",
    example: "cluster-config: {primary: flaredb, groups: [chainfire]}",
    instead: "cluster-config: {primary: chainfire, groups: [chainfire]}")
  static let wrongDisk = Rule(
    "FL060", "wrong-disk",
    finds: "A device that is a partition, a link by label or UUID, or a disk with a different serial number.",
    why: "The installation would stop at the wrong disk, or find none.",
    example: "disk: {device: /dev/disk/by-id/virtio-node01, serial: node02, …}",
    instead: "disk: {device: /dev/disk/by-id/virtio-node02, serial: node02, …}")
  static let payloadUnusable = Rule(
    "FL070", "payload-unusable",
    finds: """
      A payload that the node cannot run: an empty file, a Git LFS pointer, a web page, an archive, a script without \
      `#!` at its very beginning, or a program for another processor.
      """,
    why: "The service would fail at its first start on the node with `Exec format error`.",
    example: "program: {server: {payload: bin/flaredb, sha256: …}}  # a Git LFS pointer",
    instead: "git lfs pull  # then the same profile")
}
