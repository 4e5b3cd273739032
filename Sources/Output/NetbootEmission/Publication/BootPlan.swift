internal import Diagnostics
internal import Digests
public import FleetModel

/// What a boot server does about DHCP.
public enum DHCPMode: String, CaseIterable, Sendable {
  case own
  /// Another server gives machines their addresses, and this one says what to boot.
  case proxy
  /// Another server does both, and its menu chains to this one.
  case off = "none"
  /// Another server does both, and names the boot files on this one's TFTP server.
  case external

  /// Whether the boot server's dnsmasq answers DHCP requests.
  public var answersRequests: Bool { self == .own || self == .proxy }

  /// Whether the signed GRUB finds its script, which it looks for on the server that the lease names.
  public var supportsGRUB: Bool { self == .own || self == .external }
}

/// Everything that a boot server serves: what is published is a view of this, and `manifest.json` holds it, so that a
/// state can be changed, or a former plan served again, without the profiles.
public struct BootPlan: Sendable {
  /// In order of fleet and name.
  public var machines: [BootMachine]
  /// Machines with a history that are no longer published, and that nobody has retired. They have no orders.
  public var departed: [BootMachine] = []
  /// In order of block and fleet.
  public var subnets: [BootSubnet]
  /// Programs that firmware loads first, by their name below `tftp/`.
  public var loaders: [String: StoredFile]
  /// The server's address, for firmware that boots by HTTP: it takes nothing but whole addresses.
  public var server: String?

  public private(set) var dhcp: DHCPMode = .own
  public var httpPort: Int = Self.defaultHTTPPort
  var formerPorts: [FormerPort] = []
  /// The server's addresses on further cards, where DHCP answers too.
  public var interfaces: [IPAddress] = []

  /// Where machines without a profile get addresses; none get an answer if it is empty.
  public var discovery: [DiscoveryRange] = []
  /// That of nodes which wait to be discovered. A new rack has no machine whose image would do.
  var discoveryImage: DiscoveryImage?

  /// Whether UEFI HTTP boot has programs for single machines.
  var hasUnified: Bool { dhcp == .own && server != nil && machines.contains { !$0.unified.isEmpty } }

  /// Makes an empty plan.
  public init() {
    machines = []
    subnets = []
    loaders = [:]
  }

  /// Where a machine is among the machines, or would be.
  private func place(of node: Name, in fleet: Name) -> Int {
    machines.partitioningIndex { ($0.fleet, $0.node) >= (fleet, node) }
  }

  public func index(of node: Name, in fleet: Name) -> Int? {
    let index = place(of: node, in: fleet)
    return index < machines.count && machines[index].node == node && machines[index].fleet == fleet
      ? index : nil
  }

  public func machine(_ node: Name, in fleet: Name) -> BootMachine? {
    index(of: node, in: fleet).map { machines[$0] }
  }

  /// The same settings with only some of the machines.
  public func keeping(_ isKept: (BootMachine) -> Bool) -> BootPlan {
    var plan: BootPlan = self
    (plan.machines, plan.departed) = (machines.filter(isKept), departed.filter(isKept))
    return plan
  }

  /// Forgets machines, by `FLEET/NODE`, and the subnets in which no other has an address.
  public mutating func retire(_ names: Set<String>) {
    self = keeping { !names.contains($0.identity) }
    put(subnets: [])
  }

  /// Whether two plans differ in nothing but what their machines are to do.
  public func servesSame(as other: BootPlan) -> Bool {
    machines.map(\.withoutHistory) == other.machines.map(\.withoutHistory) && loaders == other.loaders
      && subnets == other.subnets && server == other.server && discovery == other.discovery
      && dhcp == other.dhcp && discoveryImage == other.discoveryImage && httpPort == other.httpPort
      && interfaces == other.interfaces
  }

  /// Says who gives addresses. Where that is another server, machines are told by their command line where to report.
  public mutating func set(dhcp: DHCPMode) {
    self.dhcp = dhcp
    for index in machines.indices { machines[index].reportsTo = reportAddress(for: machines[index].wiring) }
  }

  /// Places of machines whose files are what they were by a former plan.
  ///
  /// - Parameter named: Machines whose files are made again, whether they changed or not.
  public func unchanged(since former: BootPlan, except named: [BootMachine] = []) -> Set<Int> {
    guard former.loaders == loaders, former.subnets == subnets, former.server == server,
      former.dhcp == dhcp
    else { return [] }
    let named = Set(named.map(\.fileName))
    var places: Set<Int> = []
    // Both are in order.
    var rest = former.machines[...]
    for (place, machine) in machines.enumerated() {
      rest = rest.drop { ($0.fleet, $0.node) < (machine.fleet, machine.node) }
      if rest.first == machine, !named.contains(machine.fileName) { places.insert(place) }
    }
    return places
  }

  /// Every file of the store that the plan needs, each once, in order of path.
  public var files: [StoredFile] {
    let files = Set(loaders.values).union(machines.flatMap(\.files)).union(discoveryImage?.files ?? [])
    // In order of path: it starts with the digest.
    return files.sorted { ($0.digest, $0.name) < ($1.digest, $1.name) }
  }
}
