public import Diagnostics

/// What all nodes of a fleet share, and a short entry for each of them.
///
/// A `Node` in full is made from it one at a time: a fleet of ten thousand nodes is never in memory
/// as a whole.
public struct Fleet: Sendable {
  /// The file beside fleet.yaml in which `secrets` names the store.
  public static let storeIdentityFile = "secret-store.id"

  /// Names the output folder and the cluster.
  public var name: Sourced<Name>
  /// The DNS domain of the nodes; without one a node's name is its host name alone.
  @Indirect public var domain: Sourced<DomainName>?
  /// Whether the cluster exists already: then nothing may bootstrap it again.
  @Indirect public var formed: Sourced<Bool>
  /// Version, anti-rollback number and date of what is built.
  @Indirect public var release: Release
  /// Whether the nodes are configurations of the user's flake. imagegen then generates nothing.
  public var hasOwnFlake = false
  /// The most nodes of one service that restart together; `nil` where the profile leaves it to the rollout.
  @Indirect public var atOnce: Sourced<AtOnce>?
  /// The operator's program that gets the result of each rollout, and its arguments; empty if there is none.
  public var rolloutHook: [Sourced<String>] = []
  /// By name.
  public var networks: [Name: Network]
  /// By name.
  public var authorities: [Name: Authority]
  /// By name.
  public var secrets: [Name: SecretDeclaration]
  /// By name.
  public var groups: [Name: QuorumGroup]
  /// Flake inputs, by name.
  public var inputs: [Name: FlakeInput]
  /// What `imagegen pin` has written for them.
  @Indirect public var lock: LockFile?
  /// In order of name.
  public var roster: [NodeEntry]
  /// Services any node runs, by name; as declared, for what does not differ between nodes.
  public var services: [Name: ServiceFacts]

  /// Makes an empty fleet.
  public init(name: Sourced<Name>, release: Release) {
    self.name = name
    self.release = release
    formed = Sourced(false, .standard("fleet.formed"))
    networks = [:]
    authorities = [:]
    secrets = [:]
    groups = [:]
    inputs = [:]
    roster = []
    services = [:]
  }

  /// A node's host name with the fleet's domain behind it, if there is one.
  public func fullName(of entry: NodeEntry) -> String {
    domain.map { entry.host.value + "." + $0.value.description } ?? entry.host.value
  }

  /// How a node becomes a member: a formed cluster is joined, whatever the node was when it was new.
  public func mode(of entry: NodeEntry) -> Sourced<ClusterMode> {
    formed.value ? Sourced(.join, formed.origin) : entry.mode
  }
}

/// Version, sequence and date of a release: the only date that outputs know.
public struct Release: Sendable {
  /// How bundles hold payloads.
  public enum Compression: String, CaseIterable, Sendable {
    /// As zstd frames, where these are shorter.
    case zstd
    /// As they are.
    case none
  }

  /// The commit that a release is made of.
  public struct Commit: Sendable {
    public let id: String
    /// Whether profiles or sources differ from it.
    public let hasChanges: Bool

    public init(id: String, hasChanges: Bool) { (self.id, self.hasChanges) = (id, hasChanges) }
  }

  /// Ends the version of a commit with changes.
  public static let changesSuffix = "+changes"

  /// With `from: git`. Several releases may then have one sequence.
  public var commit: Commit?
  /// Three numbers with dots; from git, a tag or the beginning of the commit's hash.
  public var version: Sourced<String>
  /// Grows with every release; a node refuses a lower one.
  public var sequence: Sourced<Int>
  /// Seconds since 1970-01-01T00:00:00Z, a midnight.
  public var epoch: Sourced<Int>
  /// How its bundles hold payloads.
  public var compression = Sourced(Compression.none, .standard("release.compression"))

  /// That of a fleet with its own flake, whose systems are known by their store paths.
  public static let unnumbered = Release(
    version: Sourced("0.0.0", .standard("flake")), sequence: Sourced(0, .standard("flake")),
    epoch: Sourced(0, .standard("flake")))

  /// Makes a release.
  public init(version: Sourced<String>, sequence: Sourced<Int>, epoch: Sourced<Int>) {
    self.version = version
    self.sequence = sequence
    self.epoch = epoch
  }
}

/// A network that nodes have addresses in.
public struct Network: Sendable {
  /// How peers' names resolve there.
  public enum NameResolution: String, CaseIterable, Sendable {
    /// Every node gets a hosts file.
    case hostsFile = "hosts-file"
    /// The network's DNS servers know them.
    case dns
  }

  /// A way to other networks than through the default router.
  public struct Route: Sendable {
    /// Where it leads.
    public var destination: Sourced<AddressBlock>
    /// The router.
    public var gateway: Sourced<IPAddress>

    /// Makes a route.
    public init(destination: Sourced<AddressBlock>, gateway: Sourced<IPAddress>) {
      self.destination = destination
      self.gateway = gateway
    }
  }

  /// Its name in the fleet.
  public var name: Sourced<Name>
  /// Its addresses; `nil` for the public internet.
  public var block: Sourced<AddressBlock>?
  /// The default router.
  public var gateway: Sourced<IPAddress>?
  /// Whether the profile says that the router is a neighbour although its address is outside the block.
  public var isGatewayOnLink = Sourced(false, .standard("network.on-link"))
  /// In the order written.
  public var routes: [Route] = []
  /// Resolvers, in order.
  public var dns: [Sourced<IPAddress>]
  /// Time servers, names or addresses.
  public var ntp: [Sourced<String>]
  /// How peers' names resolve.
  public var names: Sourced<NameResolution>
  /// Largest packet in bytes.
  public var mtu: Sourced<Int>?

  /// Networks with the same site reach each other through their routers.
  public var site: Sourced<Name>?
  /// The blocks of the other networks of its site and its address family, in order of their names.
  public var routed: [AddressBlock] = []
  /// Whether its addresses go onto the nodes' links. Otherwise something else configures them, such as a VPN.
  public var isManaged: Bool = true

  /// Makes a network with nothing but a name.
  public init(name: Sourced<Name>) {
    self.name = name
    dns = []
    ntp = []
    names = Sourced(.hostsFile, .standard("network.names"))
  }

  /// The router for all other destinations: the `gateway`, or else that of a default route in `routes`.
  public var defaultRouter: IPAddress? {
    gateway?.value ?? routes.first { $0.destination.value.prefix == 0 }?.gateway.value
  }

  /// Whether nodes reach a router there without another one: it is in the block, has an address of the link alone, or
  /// there are no others in the block that it could be among.
  public func hasNeighbour(_ router: IPAddress) -> Bool {
    guard let block = block?.value else { return true }
    guard router.width == block.base.width else { return false }
    return block.contains(router) || isGatewayOnLink.value || block.prefix == block.base.width
      || (router.isLinkLocal && router.width == 128)
  }
}

/// A certificate authority of the fleet.
public struct Authority: Sendable {
  /// Kinds of key that the tool mints.
  public enum Key: String, CaseIterable, Sendable {
    /// NIST P-256 with SHA-256.
    case ecdsaP256 = "ecdsa-p256"
    /// NIST P-384 with SHA-384.
    case ecdsaP384 = "ecdsa-p384"
    /// RFC 8410.
    case ed25519
  }

  /// Its name in the fleet.
  public var name: Sourced<Name>
  /// Kind of its key and of the keys it certifies.
  public var key: Sourced<Key>
  /// Days its own certificate is valid.
  public var days: Sourced<Int>
  /// Days the certificates it signs are valid.
  public var leafDays: Sourced<Int>
  /// Whether its key is kept outside the store, and only brought when a certificate is due.
  public var isOffline = false

  /// Makes an authority.
  public init(
    name: Sourced<Name>, key: Sourced<Key>, days: Sourced<Int>, leafDays: Sourced<Int>
  ) {
    self.name = name
    self.key = key
    self.days = days
    self.leafDays = leafDays
  }
}

/// A secret that `imagegen secrets` mints, or that an operator supplies. Profiles never hold its value.
public struct SecretDeclaration: Sendable {
  /// What the secret is made of.
  public enum Kind: String, CaseIterable, Sendable {
    /// 32 random bytes as 64 hexadecimal digits and a line feed.
    case hex32
    /// 24 random bytes in URL-safe base64 and a line feed.
    case password
    /// 32 random bytes, raw.
    case key32
    /// A value that an operator supplies.
    case given
    /// A certificate of another CA and its key, which an operator supplies.
    case givenCertificate = "given-certificate"

    /// Whether only an operator can supply it.
    public var isGiven: Bool { self == .given || self == .givenCertificate }
  }

  /// Who shares it.
  public enum Scope: String, CaseIterable, Sendable {
    /// One for all nodes.
    case fleet
    /// One for each node.
    case node
  }

  /// Its name in the fleet.
  public var name: Sourced<Name>
  /// What it is made of.
  public var kind: Sourced<Kind>
  /// Who shares it.
  public var scope: Sourced<Scope>
  /// DNS names, wildcards and addresses that a given certificate must cover.
  public var names: [Sourced<String>] = []
  /// A line that makes it the password of a BMC. No node gets such a secret.
  public var powerUse: Origin?

  /// Makes a declaration.
  public init(name: Sourced<Name>, kind: Sourced<Kind>, scope: Sourced<Scope>) {
    self.name = name
    self.kind = kind
    self.scope = scope
  }
}

/// The nodes whose majority a replicated service needs.
public struct QuorumGroup: Sendable {
  /// Its name in the fleet.
  public var name: Sourced<Name>
  /// The service that forms it.
  public var service: Sourced<Name>
  /// The members that vote, in the order written.
  public var voters: [Sourced<Name>]
  /// The node that joining members ask; the first voter unless the profile names another.
  public var leader: Sourced<Name>

  /// Makes a group.
  public init(
    name: Sourced<Name>, service: Sourced<Name>, voters: [Sourced<Name>], leader: Sourced<Name>
  ) {
    self.name = name
    self.service = service
    self.voters = voters
    self.leader = leader
  }

  /// How many voters must be up: more than half.
  public var majority: Int { voters.count / 2 + 1 }
}

/// What the whole fleet needs to know of one node. Kept small: there is one for each.
public struct NodeEntry: Sendable {
  /// An address in a network.
  public struct Address: Sendable {
    /// The network.
    public var network: Name
    /// The address and where it was written.
    public var address: Sourced<IPAddress>
    /// Length of its prefix where it has one of its own.
    public var prefix: UInt8?
    /// Whether the same interface has another one before it in the same network, by which peers know the node.
    public var isFurther: Bool

    /// Makes an address.
    public init(
      network: Name, address: Sourced<IPAddress>, prefix: UInt8? = nil, isFurther: Bool = false
    ) {
      self.network = network
      self.address = address
      self.prefix = prefix
      self.isFurther = isFurther
    }
  }

  /// A network in which something else gives the node its address.
  public struct AutomaticAddress: Sendable {
    /// The network.
    public var network: Name
    /// Who gives it.
    public var method: Sourced<AddressMethod>

    /// Makes an address that is not known yet.
    public init(network: Name, method: Sourced<AddressMethod>) {
      self.network = network
      self.method = method
    }
  }

  /// The node.
  public var name: Sourced<Name>
  /// Its host name when it differs from its name.
  public var hostName: Sourced<DomainName>?
  /// Bootstrap or join, as written; `Fleet.mode(of:)` says what it comes to.
  public var mode: Sourced<ClusterMode>
  /// Who decides which callers reach its ports.
  public var firewall: FirewallMode = .disabled
  /// Whether its services' ports are open to those alone whom `from` names.
  public var hasFirewall: Bool { firewall.isEnforced }
  /// Whether it runs NixOS.
  public var isNixOS: Bool = false
  /// All Ethernet addresses.
  public var macs: [Sourced<MACAddress>]
  /// What else a boot server knows it by: `uuid …`, `serial …`.
  public var machineNumbers: [Sourced<String>]
  /// Its BMC with its system there, as a message names them.
  public var bmc: Sourced<String>?
  /// Those that the profile gives, in the order written.
  public var addresses: [Address]
  /// Networks in which it has an address that no profile knows.
  public var automatic: [AutomaticAddress]
  /// Eight hexadecimal digits, when the profile gives them.
  public var hostID: Sourced<String>?
  /// In the order given.
  public var roles: [Name]
  /// Names of the services it runs, in order of name.
  public var services: [Name]
  /// Node lists that override a group's voters, by group.
  public var initialPeers: [Name: [Sourced<Name>]]
  /// Facts that must be the same on all members, by service; only of services whose facts differ
  /// here from `ServiceFacts.posture`.
  public var posture: [Name: [PostureFact]]
  /// Ports that differ here from the service's own, by service and port.
  public var portOverrides: [Name: [Name: Port]]

  /// Makes an entry with nothing but a name and a mode.
  public init(name: Sourced<Name>, mode: Sourced<ClusterMode>) {
    self.name = name
    self.mode = mode
    macs = []
    machineNumbers = []
    addresses = []
    automatic = []
    roles = []
    services = []
    initialPeers = [:]
    posture = [:]
    portOverrides = [:]
  }

  /// What it is called on the network: its host name or, without one of its own, its name.
  public var host: Sourced<String> { hostName.map { $0.map(\.description) } ?? name.map(\.description) }

  /// The address in a network.
  public func address(in network: Name) -> Sourced<IPAddress>? {
    addresses.first { $0.network == network }?.address
  }

  /// Whether it has an address in a network, known or not.
  public func isIn(_ network: Name) -> Bool {
    addresses.contains { $0.network == network } || automatic.contains { $0.network == network }
  }
}

/// A fact of a service that must be the same on every node of its cluster.
public struct PostureFact: Sendable {
  /// For example `auth`, `store`, `replicas`.
  public var key: String
  /// Its value on this node, as text.
  public var value: Sourced<String>

  /// Makes a fact.
  public init(key: String, value: Sourced<String>) {
    self.key = key
    self.value = value
  }
}

/// How a node becomes a member.
public enum ClusterMode: String, CaseIterable, Sendable {
  /// One of the first members: they form the cluster together.
  case bootstrap
  /// Asks the leader of a cluster that exists.
  case join
}

/// What the fleet needs to know of a service as declared.
public struct ServiceFacts: Sendable {
  /// Its name and where it is declared.
  public var name: Sourced<Name>
  /// Services it names in `requires`, `wants` and `after`.
  public var dependencies: [Sourced<Name>]
  /// What must be the same on all members, as it is where no node overrides anything.
  public var posture: [PostureFact]
  /// Whether the system brings its unit, and so decides how a node becomes a member.
  public var hasExistingUnit = false
  /// The services whose health it waits for on any node.
  public var awaitedServices: Set<Name> = []
  /// The services that it depends on, or whose quorum its readiness check needs, on any node.
  public var prerequisites: Set<Name> = []

  /// Makes facts.
  public init(name: Sourced<Name>, dependencies: [Sourced<Name>], posture: [PostureFact]) {
    self.name = name
    self.dependencies = dependencies
    self.posture = posture
  }
}
