public import Diagnostics

/// A node, resolved: every value is final, every reference replaced.
public struct Node: Sendable {
  /// Its name in the fleet.
  public var name: Sourced<Name>
  /// Its host name, without the domain.
  @Indirect public var hostName: Sourced<DomainName>
  /// Host name and domain.
  public var fullName: String
  /// The fleet's name.
  public var fleet: Name
  /// Eight hexadecimal digits: `networking.hostId`; from the profile or derived from the name.
  @Indirect public var hostID: Sourced<String>
  /// In the order given.
  public var roles: [Sourced<Name>]
  /// `node_role` of `cluster-config.json`: `control-plane`, `worker` or `all-in-one`.
  public var clusterRole: String
  /// How it becomes a member.
  @Indirect public var mode: Sourced<ClusterMode>
  /// The operating system it gets or has.
  @Indirect public var target: Target
  /// Its name in `nixosConfigurations` of the user's flake, which then decides all that `target` says but NixOS; `nil` where
  /// imagegen generates the node.
  @Indirect public var ownConfiguration: Sourced<String>?
  /// What is written for it.
  public var outputs: Set<Output>
  /// In the order written.
  public var links: [Link]
  /// Its addresses in networks with `managed: false`, in the order written. No link has them.
  public var unmanagedAddresses: [LinkAddress] = []
  /// Its disk; `nil` when the host is not ours to partition.
  @Indirect public var disk: DiskRequest?
  /// Disks of a disko file of the user's, which takes the place of `disk`.
  @Indirect public var ownDisks: OwnDisks?
  /// In order of name.
  public var services: [Service]
  /// First-boot units beyond the services' own.
  @Indirect public var firstBoot: FirstBoot
  /// Names of peers and their addresses, for the hosts file, in order.
  public var hosts: [HostsEntry]
  /// Addresses of the fleet's nodes in those of its networks that have no block.
  public var neighbours: [IPAddress] = []
  /// For each of those networks, another node that may be in it and has no known address there.
  public var unknownNeighbours: [UnknownNeighbour] = []
  /// Groups, in order of name, that this node is a member of or joins.
  public var memberships: [Membership]
  /// How operators reach it.
  @Indirect public var access: Access
  /// `net.core.somaxconn` and the like, in order of key.
  public var sysctl: [(key: String, value: Sourced<String>)]
  /// Kernel modules loaded at boot.
  public var kernelModules: [Sourced<String>]
  /// Kernel modules that must be there before `/` is mounted.
  public var bootModules: [Sourced<String>] = []
  /// Words added to the kernel's command line.
  public var kernelArguments: [Sourced<String>]
  /// Package names of the target, without those of its services.
  public var packages: [Sourced<String>]
  /// Packages that apt may remove to install those.
  public var replacedPackages: [Sourced<String>] = []
  /// In order of name; none without apt.
  public var repositories: [Repository] = []
  /// The distribution's own sources of packages.
  @Indirect public var mirrors = Mirrors()
  /// Accounts made for services that ask for a static one.
  public var accounts: [Account]
  /// Every secret file the node needs.
  public var deliveries: [Delivery]
  /// `cluster-config.json`, where the fleet has one.
  @Indirect public var clusterConfig: ClusterConfig?
  /// NixOS modules of the user's: those of the fleet, then of the roles, then the node's own.
  public var ownModules: [OwnModule] = []
  /// What its machine was found to be; `nil` where nobody looked.
  @Indirect public var hardware: HardwareReport?
  /// Memory and processors of the QEMU node.
  @Indirect public var machine: Machine
  /// Whether a host without NixOS gets its links' configuration: systemd-networkd's files.
  @Indirect public var hasNetworkFiles = Sourced(false, .standard("node.networkd"))
  /// What the profile says of the firewall.
  @Indirect public var firewall: Sourced<FirewallMode>?
  /// Its time zone, such as `Europe/Berlin`, or `nil` if the profile leaves that to the system.
  @Indirect public var timeZone: Sourced<String>?
  /// What it is known by and boots where it boots from the network.
  @Indirect public var netboot = Netboot()
  /// Its BMC; `nil` where the profile gives no address of one.
  @Indirect public var power: PowerControl?

  /// Makes a node with nothing but names.
  public init(
    name: Sourced<Name>, hostName: Sourced<DomainName>, fullName: String, fleet: Name,
    hostID: Sourced<String>, mode: Sourced<ClusterMode>, target: Target, access: Access,
    firstBoot: FirstBoot, machine: Machine
  ) {
    self.name = name
    self.hostName = hostName
    self.fullName = fullName
    self.fleet = fleet
    self.hostID = hostID
    self.mode = mode
    self.target = target
    self.access = access
    self.firstBoot = firstBoot
    self.machine = machine
    roles = []
    clusterRole = "control-plane"
    outputs = []
    links = []
    services = []
    hosts = []
    memberships = []
    sysctl = []
    kernelModules = []
    kernelArguments = []
    packages = []
    accounts = []
    deliveries = []
  }

  /// Whether only those whom `from` names reach the services' ports.
  public var hasFirewall: Sourced<Bool> {
    firewall?.map(\.isEnforced)
      ?? Sourced(target.isNixOS, .standard(target.isNixOS ? "nixos.firewall" : "node.firewall"))
  }

  /// `FLEET/NODE`.
  public var identity: String { "\(fleet)/\(name.value)" }

  /// Kernel arguments for the serial line and the screen, unless the profile chooses consoles.
  public var defaultConsoles: [String] {
    let serial: String =
      switch target.architecture.value {
      case .x86_64: "console=ttyS0,115200"
      case .aarch64: "console=ttyAMA0,115200"
      }
    // The serial console first; what comes last becomes /dev/console.
    return kernelArguments.contains { $0.value.hasPrefix("console=") } ? [] : [serial, "console=tty0"]
  }

  /// The services whose units imagegen writes.
  public var generatedServices: [Service] { services.filter(\.isGenerated) }

  /// The units of the others.
  public var existingUnits: [String] { services.compactMap(\.existingUnit?.value) }

  /// Its own packages, then those of its services; each once.
  public var allPackages: [Sourced<String>] {
    var seen: Set<String> = []
    let secure: [Sourced<String>] = repositories.filter { $0.url.value.hasPrefix("https:") }.map {
      $0.url.map { _ in "ca-certificates" }
    }
    let zones = target.hasApt ? timeZone.map { [$0.map { _ in "tzdata" }] } ?? [] : []
    return (packages + services.flatMap(\.packages) + secure + zones).filter {
      seen.insert($0.value).inserted
    }
  }

  /// The packages that apt may remove: its own, then those of its services.
  public var allReplacedPackages: [Sourced<String>] {
    replacedPackages + services.flatMap(\.replacedPackages)
  }

  /// The files for root alone that the build makes of the profiles. They come with the secrets.
  public var builtSecrets: [TargetPath] {
    let password = access.consolePassword.flatMap { $0.hash == nil ? nil : $0.path }
    return [clusterConfig?.path.value, password].compactMap(\.self)
  }

  /// Whether its release needs files that only `deploy` brings.
  public var needsSecrets: Bool { !deliveries.isEmpty || !builtSecrets.isEmpty }

  /// The users to whom a bundle gives keys, in order of name.
  public var logins: [Admin] {
    guard target.hasApt else { return [] }
    var keys: [AccountName: Admin] = [:]
    for admin in [Admin(name: access.user, keys: access.authorizedKeys)] + access.admins
      + access.users.map(\.login)
    where !admin.keys.isEmpty {
      keys[admin.name.value, default: Admin(name: admin.name, keys: [])].keys += admin.keys
    }
    return keys.values.sorted { $0.name.value.description < $1.name.value.description }
  }

  /// All addresses of all links, in order.
  public var addresses: [LinkAddress] { links.flatMap(\.addresses) }

  /// The addresses of its links, and then those that something else configures.
  public var allAddresses: [LinkAddress] { addresses + unmanagedAddresses }

  /// Where ssh connects to if the node's name does not resolve.
  public var sshAddress: IPAddress? { sshAddress(among: allAddresses) }

  /// The same during an installation, when the node has only the addresses of its links.
  public var installerSSHAddress: IPAddress? { sshAddress(among: addresses) }

  private func sshAddress(among candidates: [LinkAddress]) -> IPAddress? {
    access.namesHost ? nil : candidates.map(\.address.value).first { !$0.isDocumentation }
  }

  /// Whether it is a virtual machine: what the profile says, else the hardware report, else the names of its disks.
  public var isVirtual: Bool {
    machine.isVirtual?.value ?? hardware?.isVirtual ?? hasVirtioDisks
  }

  /// The disks that profiles name, the first first.
  public var machineDisks: [DiskRequest.Disk] {
    disk.map { [$0.first] + $0.others } ?? ownDisks?.machineDisks ?? []
  }

  /// The disk that an order to wipe is about without naming it. Of a disko file with several disks, only one that is
  /// called `main` is known to be that.
  public var systemDisk: DiskRequest.Disk? {
    let disks: [DiskRequest.Disk] = machineDisks
    return disks.count == 1 ? disks.first : disks.first { $0.name.value == .main }
  }

  /// Whether the profile says how to partition the machine. Without that, imagegen cannot install it.
  public var hasDiskLayout: Bool { disk != nil || ownDisks != nil }

  /// Which firmware it has to boot with; `nil` where no profile says it.
  public var firmware: DiskRequest.Firmware? { disk?.firmware.value ?? ownDisks?.firmware.value }

  /// Whether all of its disks have names that only QEMU's have.
  public var hasVirtioDisks: Bool {
    !machineDisks.isEmpty
      && machineDisks.allSatisfy { disk in
        let name = disk.device.value.description
        return ["/dev/disk/by-id/virtio-", "/dev/vd"].contains(where: name.hasPrefix)
          || name.contains("QEMU_")
      }
  }
}

/// The operating system of a node.
public struct Target: Sendable {
  /// Who writes the system's configuration.
  public enum System: Hashable, Sendable {
    /// NixOS with this `system.stateVersion`.
    case nixos(stateVersion: String)
    /// A distribution that is there already, `debian 12`.
    case distribution(id: String, version: String)
  }

  /// The system.
  public var system: Sourced<System>
  /// The systemd version units are written for.
  public var systemdVersion: Sourced<Int>
  /// The processor architecture.
  public var architecture: Sourced<Architecture>

  /// Makes a target.
  public init(
    system: Sourced<System>, systemdVersion: Sourced<Int>, architecture: Sourced<Architecture>
  ) {
    self.system = system
    self.systemdVersion = systemdVersion
    self.architecture = architecture
  }

  /// Whether Nix writes the system.
  public var isNixOS: Bool {
    if case .nixos = system.value { true } else { false }
  }
}

/// Processor architectures the tool builds for.
public enum Architecture: String, CaseIterable, Sendable {
  /// AMD64.
  case x86_64
  /// ARM64.
  case aarch64
}

/// A network interface of a node.
public struct Link: Sendable {
  /// What the interface is made of.
  public enum Kind: Sendable {
    /// A card, matched by its address.
    case ethernet(Sourced<MACAddress>)
    /// A card, matched by the name that the system gives it.
    case named(Sourced<String>)
    /// All wired cards, each of which asks the network for its address.
    case wired
    /// Several cards as one; the mode is systemd.netdev(5)'s.
    case bond(members: [Sourced<MACAddress>], mode: Sourced<String>)
    /// A tagged network on another link.
    case vlan(id: Sourced<Int>, on: Sourced<Name>)
    /// A switch between other links; without any, between what programs plug into it.
    case bridge(members: [Sourced<Name>])
    /// A card that the host's own configuration brings up: only its addresses are known.
    case unmanaged
  }

  /// Its name: `lan`. systemd-networkd's file and, for bonds and VLANs, the interface.
  public var name: Sourced<Name>
  /// What it is made of.
  public var kind: Kind
  /// Those that the profile gives.
  public var addresses: [LinkAddress]
  /// Networks in which it asks for one.
  public var automatic: [AutomaticAddress] = []
  /// Largest packet in bytes.
  public var mtu: Sourced<Int>?

  /// The links that carry its frames: a VLAN's parent, or a bridge's members.
  public var lowerLinks: [Name] {
    switch kind {
    case .vlan(_, let parent): [parent.value]
    case .bridge(let members): members.map(\.value)
    case .ethernet, .named, .wired, .bond, .unmanaged: []
    }
  }

  /// Makes a link.
  public init(name: Sourced<Name>, kind: Kind, addresses: [LinkAddress], mtu: Sourced<Int>?) {
    self.name = name
    self.kind = kind
    self.addresses = addresses
    self.mtu = mtu
  }

  /// A network in which the link asks for its address.
  public struct AutomaticAddress: Sendable {
    /// The network.
    public var network: Network
    /// Who gives the address.
    public var method: Sourced<AddressMethod>

    /// Makes an address that is not known yet.
    public init(network: Network, method: Sourced<AddressMethod>) {
      self.network = network
      self.method = method
    }
  }

  /// The networks it is in, each once.
  public var networks: [Network] {
    var seen = Set<Name>()
    return (addresses.map(\.network) + automatic.map(\.network)).filter {
      seen.insert($0.name.value).inserted
    }
  }
}

/// An address of a node with what belongs to its network.
public struct LinkAddress: Sendable {
  /// The network.
  public var network: Network
  /// The address.
  public var address: Sourced<IPAddress>
  /// Length of its prefix where it has one of its own.
  public var ownPrefix: Int?

  /// Makes an address.
  public init(network: Network, address: Sourced<IPAddress>, ownPrefix: Int? = nil) {
    self.network = network
    self.address = address
    self.ownPrefix = ownPrefix
  }

  /// Length of the prefix: its own, the network's, or the whole address where neither has one.
  public var prefix: Int { ownPrefix ?? network.block?.value.prefix ?? address.value.width }
}

/// One line of a hosts file.
public struct HostsEntry: Sendable {
  /// The address.
  public var address: Sourced<IPAddress>
  /// Full name first.
  public var names: [String]

  /// Makes an entry.
  public init(address: Sourced<IPAddress>, names: [String]) {
    self.address = address
    self.names = names
  }
}

/// A quorum group as one node sees it.
public struct Membership: Sendable {
  /// A voter with what others need to reach it.
  public struct Peer: Sendable {
    /// The node.
    public var node: Name
    /// Its host name, without the domain.
    public var hostName: String
    /// The ports of the group's service on that voter to which this node can connect.
    public var endpoints: [Endpoint]

    /// Makes a peer.
    public init(node: Name, hostName: String, endpoints: [Endpoint]) {
      self.node = node
      self.hostName = hostName
      self.endpoints = endpoints
    }
  }

  /// A port of a voter, and the way to reach it.
  public struct Endpoint: Sendable {
    public let port: Port
    /// The address to which the port is bound, or `nil` if the voter's name leads to the port.
    public let address: IPAddress?

    public init(port: Port, address: IPAddress? = nil) {
      self.port = port
      self.address = address
    }
  }

  /// The group.
  public var group: QuorumGroup
  /// Whether this node is one of the voters.
  public var votes: Bool
  /// The voters that form the cluster, in the group's order.
  public var initialPeers: [Peer]

  /// Makes a membership.
  public init(group: QuorumGroup, votes: Bool, initialPeers: [Peer]) {
    self.group = group
    self.votes = votes
    self.initialPeers = initialPeers
  }
}

/// How operators reach a node.
public struct Access: Sendable {
  /// The name or alias ssh connects to.
  public var sshHost: Sourced<String>
  /// Whether the profile gives that name. Otherwise it is the node's own, which may not resolve.
  public var namesHost = true
  /// `nil` leaves it to the operator's ssh.
  public var port: Sourced<PortNumber>?
  /// Jump hosts, as ssh's ProxyJump takes them.
  public var jump: Sourced<String>?
  /// The account that acts.
  public var user: Sourced<AccountName>
  /// Public keys that may log in, as in authorized_keys.
  public var authorizedKeys: [Sourced<String>]
  /// People with an account and sudo, in order of name.
  public var admins: [Admin] = []
  /// People with an account and without sudo, in order of name.
  public var users: [Person] = []
  /// Root's password at the console, where it has one.
  public var consolePassword: ConsolePassword?

  /// Makes an access.
  public init(
    sshHost: Sourced<String>, user: Sourced<AccountName>, authorizedKeys: [Sourced<String>]
  ) {
    self.sshHost = sshHost
    self.user = user
    self.authorizedKeys = authorizedKeys
  }

  /// Where sshd listens on a system that imagegen configures, unless that is 22 alone. Port 22 stays: `port` may be a
  /// router's, which forwards to it.
  public var listeningPorts: Sourced<[Int]>? {
    port.flatMap { port in port.value.value == 22 ? nil : Sourced([22, Int(port.value.value)], port.origin) }
  }
}

/// A user who logs in with keys.
public struct Admin: Sendable {
  public var name: Sourced<AccountName>
  /// As in authorized_keys.
  public var keys: [Sourced<String>]

  /// The key that the manual and the examples show. Nobody knows who has its other half.
  public static let exampleKey: String =
    "AAAAC3NzaC1lZDI1NTE5AAAAIB6tWyKlR4FX9iA6TyKWAi1EFEq8hX1zLPHAAkFCDZZ4"

  public init(name: Sourced<AccountName>, keys: [Sourced<String>]) { (self.name, self.keys) = (name, keys) }
}

/// A way in when ssh does not answer. It comes with the node's secrets.
public struct ConsolePassword: Sendable {
  /// Where it comes from. A secret is among the node's deliveries.
  public enum Source: Sendable {
    /// The profile has it, as in the second field of shadow(5).
    case hash(Sourced<String>)
    /// A given secret has that.
    case givenHash(Sourced<Name>)
    /// A generated secret is the password itself.
    case generated(Sourced<Name>)
  }

  public var source: Source
  /// The file on the node that holds it.
  public var path: TargetPath

  /// The hash, if the profile has it.
  public var hash: Sourced<String>? { if case .hash(let hash) = source { hash } else { nil } }

  /// Whether the file holds a hash.
  public var isHashed: Bool { if case .generated = source { false } else { true } }

  /// The line of the profile that asks for it.
  public var origin: Origin {
    switch source {
    case .hash(let hash): hash.origin
    case .givenHash(let name), .generated(let name): name.origin
    }
  }

  /// Makes a password.
  public init(_ source: Source, path: TargetPath) {
    self.source = source
    self.path = path
  }
}

/// A static account.
public struct Account: Sendable {
  /// The account and its group of the same name.
  public var name: Sourced<AccountName>
  /// Its home; services have none of their own.
  public var home: TargetPath?

  /// Makes an account.
  public init(name: Sourced<AccountName>, home: TargetPath?) {
    self.name = name
    self.home = home
  }
}

/// A virtual machine's size, for the launch script.
public struct Machine: Sendable {
  /// Memory.
  public var memory: Sourced<ByteCount>
  /// Processors.
  public var processors: Sourced<Int>
  /// Whether the node itself is a virtual machine; `nil` where the profile does not say.
  public var isVirtual: Sourced<Bool>?

  /// Its memory as hypervisors take it, rounded up.
  public var mebibytes: UInt64 { (memory.value.bytes >> 20) + min(memory.value.bytes & 0xf_ffff, 1) }

  /// Makes a size.
  public init(memory: Sourced<ByteCount>, processors: Sourced<Int>) {
    self.memory = memory
    self.processors = processors
  }
}
