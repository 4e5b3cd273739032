public import Diagnostics

/// What must hold over a whole fleet, or over all services of one node.
public enum FleetRules {
  /// All of them, in order of code.
  public static let all: [Rule] = [
    duplicateNode, duplicateHostName, duplicateMAC, duplicateHostID, duplicateMachine, portOwnedTwice,
    unknownMember, unfitForDistribution, PeopleCheck.rule, PathEntryCheck.rule, idleRestore,
    requirementMissing, duplicateBMC,
    serviceCycle, evenGroup, smallGroup, memberWithoutService, peersDisagree, joiningPeer, unknownLeader,
    postureDiffers, duplicateAddress, addressOutside, addressReserved, documentationAddress,
    overlappingNetworks, groupTwice,
    leafOutlivesAuthority, reservedNodeName, directoryShared, neverReady, unknownLink, vlanTwice, unusableMTU,
    noRoute, networkOnTwoLinks, twoGateways, reservedLinkName, noAddress, bridgeMember, impossibleMethod,
    unmatchedLink, singleReplica,
    OpenPortCheck.containerRule, ContainerCheck.storedSecret, OpenPortCheck.rule,
    HealthWaitCheck.missingCheckRule, HealthWaitCheck.noEffectRule,
    PortConflictCheck.lockoutRule, PortSourceCheck.rule, PortSourceCheck.outsideTunnelRule,
    SSHPortCheck.lockoutRule, BroadcastPortCheck.rule,
  ].sorted { $0.code < $1.code }

  static let duplicateNode = Rule(
    "FL001", "duplicate-node", finds: "Two files that declare the same node.",
    why: "One of them would be ignored.", example: "node: node01  # in nodes/node02.yaml",
    instead: "node: node02  # in nodes/node02.yaml")
  static let duplicateHostName = Rule(
    "FL002", "duplicate-host-name", finds: "Two nodes with the same host name.",
    why: "Peers reach whichever address the resolver returns first.",
    example: "hostname: node01  # in nodes/node02.yaml",
    instead: "hostname: node02  # in nodes/node02.yaml")
  static let duplicateMAC = Rule(
    "FL003", "duplicate-mac", finds: "Two network interfaces with the same MAC address.",
    why: "The PXE server would boot both machines as the same node, and could wipe the wrong disk.",
    example: "mac: \"52:54:00:00:01:01\"  # in two nodes",
    instead: "the MAC address of each node's own interface")
  static let duplicateHostID = Rule(
    "FL004", "duplicate-host-id", finds: "Two nodes with the same host-id.",
    why: "ZFS would take a pool that the other node uses for its own, and import it.",
    example: "host-id: 0a0b0c0d  # in two nodes",
    instead: "# no host-id: it is derived from the node name")
  static let duplicateMachine = Rule(
    "FL005", "duplicate-machine", finds: "Two nodes with the same machine UUID or serial number.",
    why: "The boot server would boot both machines as the same node, and could wipe the wrong disk.",
    example: "netboot: {serial: CZ1234567A}  # in two nodes",
    instead: "the values that `dmidecode -t system` prints on each machine")
  static let duplicateBMC: Rule = Rule(
    "FL006", "duplicate-bmc", finds: "Two nodes with the same BMC address and `system`.",
    why: "The BMC switches the same machine for both.",
    example: "power: {address: 10.0.9.11}  # in two nodes",
    instead: "power: {address: 10.0.9.11, system: Blade2}  # or another address")
  static let portOwnedTwice = Rule(
    "FL010", "port-owned-twice",
    finds: """
      Two services on one node that listen on the same port and protocol, \
      possibly through a wildcard address.
      """,
    why: "Whichever starts second fails, and that can change from boot to boot.",
    example: "ports: {http: {tcp: 80}}  # in both flashdns and fiberlb", instead: "a different port for each")
  static let unknownMember = Rule(
    "FL014", "unknown-member", finds: "A voter of a quorum group that is not a node of the fleet.",
    why: "The group would wait for it forever.",
    example: "groups: {flaredb: {service: flaredb, voters: [node01, node02, node30]}}",
    instead: "groups: {flaredb: {service: flaredb, voters: [node01, node02, node03]}}")
  static let requirementMissing = Rule(
    "FL016", "requirement-missing",
    finds: "A service that requires another service, or its join step, although the node does not have it.",
    why: "At boot systemd starts the unit anyway; when you start it by hand it fails.",
    example: "services: [flaredb]  # which requires chainfire.joined",
    instead: "services: [chainfire, flaredb]")
  public static let serviceCycle = Rule(
    "FL017", "service-cycle", finds: "Services that depend on each other in a cycle.",
    why: "systemd breaks the cycle by skipping one of them, and it may pick a different one at each boot.",
    example: "requires: [iam]  # in chainfire, while iam requires chainfire",
    instead: "requires: [chainfire]  # in iam alone")
  static let evenGroup = Rule(
    "FL021", "even-group", .warning, finds: "A quorum group with an even number of voters.",
    why: "Four voters tolerate one failure, just like three, and add one more machine that can fail.",
    example: "groups: {flaredb: {service: flaredb, voters: [node01, node02, node03, node04]}}",
    instead: "three or five voters; more nodes may join without a vote",
    ignoreWhen: "You are replacing a voter.")
  static let smallGroup = Rule(
    "FL022", "small-group", finds: "A quorum group with fewer than three voters.",
    why: "With two voters, the cluster stops when either fails. With one, there is no redundancy.",
    example: "groups: {flaredb: {service: flaredb, voters: [node01, node02]}}",
    instead: "groups: {flaredb: {service: flaredb, voters: [node01, node02, node03]}}")
  static let memberWithoutService = Rule(
    "FL023", "member-without-service", finds: "A voter that does not run the group's service.",
    why: "It never votes, so the group tolerates fewer failures than its size suggests.",
    example: "a voter without the role that runs flaredb",
    instead: "add the role to the node, or remove the node from voters")
  static let peersDisagree = Rule(
    "FL024", "peers-disagree", finds: "A node whose mode or initial members contradict its quorum group.",
    why: "Two separate clusters can form, and each considers itself the only one.",
    example: "mode: bootstrap  # on a node that is not a voter",
    instead: "mode: join")
  static let joiningPeer = Rule(
    "FL025", "joining-peer",
    finds: "An initial member of a cluster that has not formed yet, with `mode: join` or no `mode`.",
    why: "The other members wait for its vote, while it waits for them to form the cluster.",
    example: "mode: join  # on a voter",
    instead: "mode: bootstrap  # or remove the node from voters")
  static let unknownLeader = Rule(
    "FL026", "unknown-leader", finds: "A group leader that is not a node of the fleet or not a voter.",
    why: "Joining nodes would ask a node that cannot admit them.",
    example: "groups: {flaredb: {service: flaredb, voters: [node01, node02, node03], leader: node09}}",
    instead: "groups: {flaredb: {service: flaredb, voters: [node01, node02, node03], leader: node01}}")
  static let postureDiffers = Rule(
    "FL027", "posture-differs",
    finds:
      "Members that differ in authentication, access control, TLS, storage, replicas or cluster name.",
    why:
      "The least protected member weakens the whole cluster, and different replica settings can lose data.",
    example: "parameters: {membershipd: {replicas: 1}}  # on a single node",
    instead: "defaults: {parameters: {membershipd: {replicas: 3}}}  # in fleet.yaml")
  static let singleReplica = Rule(
    "FL071", "single-replica",
    finds: "A service with one replica in a group of several voters.",
    why: "All data is on one node. While that node is down, no member can serve.",
    example: "parameters: {store: {replicas: 1}}  # with three voters",
    instead: "parameters: {store: {replicas: 3}}")
  static let duplicateAddress = Rule(
    "FL031", "duplicate-address", finds: "Two nodes with the same address in one network.",
    why: "Packets go to whichever node answered ARP last.",
    example: "addresses: {lan: 192.168.100.11}  # in two nodes", instead: "a free address of the network")
  static let addressOutside = Rule(
    "FL032", "address-outside",
    finds: "An address outside its network, or a gateway that nodes cannot reach from there.",
    why: "The node cannot reach its gateway.",
    example: "addresses: {lan: 192.168.101.11}  # in 192.168.100.0/24",
    instead: "addresses: {lan: 192.168.100.11}")
  static let addressReserved = Rule(
    "FL033", "address-reserved",
    finds:
      "An address that is the network's, the broadcast address or the gateway's, or that no host can use.",
    why: "It belongs to another device, or to no single host.",
    example: "addresses: {lan: 192.168.100.1}  # the gateway's address",
    instead: "a free address of the network")
  static let documentationAddress = Rule(
    "FL034", "documentation-address", .note,
    finds: "An address reserved for documentation (RFC 5737, RFC 3849).",
    why: "It comes from an example. No machine answers there, and imagegen refuses to deploy to it.",
    example: "addresses: {public: 203.0.113.10}", instead: "the machine's address",
    ignoreWhen: "The profile is an example.")
  static let overlappingNetworks = Rule(
    "FL035", "overlapping-networks", finds: "A node in two networks with overlapping address blocks.",
    why: "The kernel uses only one of the two routes, so peers in the other network are unreachable.",
    example: "networks: {lan: {cidr: 10.0.0.0/16}, mesh: {cidr: 10.0.1.0/24}}",
    instead: "networks: {lan: {cidr: 10.0.0.0/16}, mesh: {cidr: 10.1.0.0/24}}")
  static let groupTwice = Rule(
    "FL036", "group-twice", finds: "Two quorum groups for the same service.",
    why: "A service joins one cluster, so the other group's voters are never used.",
    example: "groups: {a: {service: flaredb, voters: [node01]}, b: {service: flaredb, voters: [node02]}}",
    instead: "groups: {flaredb: {service: flaredb, voters: [node01, node02, node03]}}")
  static let leafOutlivesAuthority = Rule(
    "FL037", "leaf-outlives-authority",
    finds: "A CA whose certificates are valid for longer than the CA itself.",
    why: "When the CA expires, all of its certificates fail, even those with a later expiry date.",
    example: "authorities: {cluster: {days: 365, leaf-days: 825}}",
    instead: "authorities: {cluster: {days: 3650, leaf-days: 825}}")
  static let reservedNodeName = Rule(
    "FL038", "reserved-node-name",
    finds: "A node or host name that is reserved: flake, keys, authorities or localhost.",
    why:
      "imagegen uses directories of those names for other files, and every machine calls itself localhost.",
    example: "node: flake", instead: "node: node01")
  static let directoryShared = Rule(
    "FL039", "directory-shared",
    finds: "Two services on one node with the same state directory or runtime directory.",
    why: """
      systemd gives the directory to whichever service starts last, and removes a runtime \
      directory when either one stops.
      """,
    example: "state: {data: {path: shared}}  # in two services", instead: "a different directory for each")
  static let neverReady = Rule(
    "FL051", "never-ready", .warning,
    finds: """
      A service that waits for another one to be ready, although that \
      service's type cannot report readiness.
      """,
    why: """
      With type simple, exec or oneshot, `ready` means no more than `started`, so the \
      first requests fail at some boots.
      """,
    example: "requires: [iam.ready]  # where iam has type simple", instead: "requires: [iam.healthy]",
    ignoreWhen: "The service retries by itself.")
  static let unknownLink = Rule(
    "FL053", "unknown-link",
    finds: "A VLAN or bridge on a link that does not exist on the node, or a VLAN on itself.",
    why: "The interface is never created.", example: "links: {storage: {vlan: 20, on: lna}}",
    instead: "links: {storage: {vlan: 20, on: lan}}")
  static let vlanTwice = Rule(
    "FL054", "vlan-twice", finds: "Two VLANs with the same ID on one link.",
    why: "The kernel creates the first and refuses the second.",
    example: "links: {a: {vlan: 20, on: lan}, b: {vlan: 20, on: lan}}",
    instead: "a different VLAN ID for each")
  static let unusableMTU = Rule(
    "FL055", "unusable-mtu",
    finds:
      "An invalid MTU: a VLAN's is larger than its parent link's, or it is below 1280 with IPv6.",
    why: "The kernel refuses the first, and disables IPv6 for the second (RFC 8200, section 5).",
    example: "links: {lan: {mac: …}, storage: {vlan: 20, on: lan, mtu: 9000}}",
    instead: "links: {lan: {mac: …, mtu: 9000}, storage: {vlan: 20, on: lan, mtu: 9000}}")
  static let networkOnTwoLinks = Rule(
    "FL056", "network-on-two-links", finds: "A node with addresses in the same network on two links.",
    why: "Replies always leave through the first link, and peers know only one of the addresses.",
    example: "links: {a: {mac: …, addresses: {lan: …}}, b: {mac: …, addresses: {lan: …}}}",
    instead: "a bond of both interfaces")
  static let twoGateways = Rule(
    "FL057", "two-gateways", .warning,
    finds: "A node in two networks that both have a gateway for the same address family.",
    why: "The node gets two default routes with the same metric, so traffic may leave through either.",
    example: "networks: {lan: {gateway: 10.0.0.1}, public: {gateway: 203.0.113.1}}",
    instead: "a gateway only for the network that leads to the internet",
    ignoreWhen: "Both routers lead to the same networks.")
  static let reservedLinkName = Rule(
    "FL059", "reserved-link-name",
    finds: "A bond, VLAN or bridge named lo, all or default, or like a network card.",
    why: "The kernel uses lo for the loopback interface, and all and default for settings in /proc/sys/net.",
    example: "links: {all: {vlan: 20, on: lan}}", instead: "links: {storage: {vlan: 20, on: lan}}")
  static let noAddress = Rule(
    "FL061", "no-address",
    finds: "A node whose network the profile configures, without an address in any network.",
    why: "The node starts, but nobody can reach it, and it reaches nobody.",
    example: "mac: \"52:54:00:00:01:01\"  # and no addresses",
    instead: "mac: \"52:54:00:00:01:01\"\naddresses: {lan: dhcp}")
  static let noRoute = Rule(
    "FL065", "no-route", .warning,
    finds: "A node whose addresses lead to no other host, or to none of its DNS servers.",
    why: "The node starts, but cannot be reached or resolves no names.",
    example: "networks: {lan: {cidr: 10.0.0.0/24, dns: [9.9.9.9]}}",
    instead: "networks: {lan: {cidr: 10.0.0.0/24, gateway: 10.0.0.1, dns: [9.9.9.9]}}",
    ignoreWhen: "A module of your own or a routing daemon adds the route.")
  static let bridgeMember = Rule(
    "FL062", "bridge-member",
    finds:
      "A member of a bridge that has an address or a smaller MTU, is a bridge, or is a member of another one.",
    why:
      "The kernel gives everything that arrives at a member to its bridge, so the member's address is dead.",
    example: "links: {port: {mac: …, addresses: {lan: …}}, br0: {bridge: [port]}}",
    instead: "links: {port: {mac: …}, br0: {bridge: [port], addresses: {lan: …}}}")
  static let impossibleMethod = Rule(
    "FL063", "no-slaac-there",
    finds: "SLAAC in a network of IPv4, or in one that is not a /64.",
    why:
      "Routers announce IPv6 prefixes alone, and nodes only use those of 64 bits: they would get no address.",
    example: "addresses: {lan: slaac}  # in 192.168.100.0/24", instead: "addresses: {lan: dhcp}")
  public static let unmatchedLink = Rule(
    "FL064", "unmatched-link",
    finds: "A link whose card systemd-networkd or the boot image cannot identify.",
    why: """
      The link would stay down. networkd finds a card by its `mac` or its `interface`, and the boot image only by its \
      `mac`. A bridge needs the `mac` of a member, because it takes that address.
      """,
    example: "networkd: true\naddresses: {lan: 192.168.100.11}",
    instead: "networkd: true\nmac: \"52:54:00:00:01:01\"\naddresses: {lan: 192.168.100.11}")

  static let idleRestore: Rule = Rule(
    "FL091", "restore-without-data",
    finds: "A task with `when: restore` that has no data of its own on its node.",
    why: "It would never run, and nothing would keep a new server from going live.",
    example: "tasks: {restore: {when: restore, script: ./restore}}",
    instead: "state: {data: 1GiB}\ntasks: {restore: {when: restore, run-as: root, script: ./restore}}")

  static let unfitForDistribution = Rule(
    "FL090", "unfit-for-distribution",
    finds:
      "A package name that Debian cannot have, a unit that is both replaced and used, or an admin whose account a service runs as.",
    why: "apt would refuse the name, systemd the masked unit, and the service could become root.",
    example: "packages: [python3Packages.requests]  # on Debian", instead: "packages: [python3-requests]")
}
