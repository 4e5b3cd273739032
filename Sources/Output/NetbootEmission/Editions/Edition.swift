internal import Diagnostics
public import FleetModel

/// What a checkout asks a root to serve. It says nothing of what is on disks: the root applies it to its present plan.
public struct Edition: Sendable {
  /// Without history.
  public var machines: [BootMachine] = []
  public var subnets: [BootSubnet] = []
  public var loaders: [String: StoredFile] = [:]
  /// Each of these six stays as it is if it is `nil`.
  public var server: String?
  public var httpPort: Int?
  public var interfaces: [IPAddress]?
  public var dhcp: DHCPMode?
  public var discovery: [DiscoveryRange]?
  public var discoveryImage: DiscoveryImage?
  /// Nodes' addresses inside the ranges for discovery, also of nodes that are not published.
  public var taken: [IPAddress] = []
  /// Fleets that have no other machines than these.
  public var wholeFleets: [Name] = []
  /// Whether the checkout has no other fleets than those.
  public var isEverything: Bool = false
  /// By `FLEET/NODE`.
  public var orders: [String: Arming] = [:]
  var groups: [Voters] = []
  /// The groups whose voters may be armed together.
  public var interrupted: [Name] = []
  /// What armed machines install from now on, by the nonces of the orders that the checkout has seen.
  public var installers: [String: [StoredFile]] = [:]
  /// For each machine, the firmware with which it must have passed its boot test; empty if none is asked for.
  public var proofs: [String] = []
  /// Whether everything is checked and nothing written.
  public var isTrial: Bool = false
  /// Whether a machine with neither GRUB nor a unified image returns to iPXE. Otherwise it keeps its boot loader.
  public var resetsLoaders: Bool = false

  public struct Arming: Sendable {
    public var order: BootOrder
    /// The machine's `standing` when the operator was asked.
    public let shown: String

    public init(order: BootOrder, shown: String) { (self.order, self.shown) = (order, shown) }
  }

  /// A group as the checkout has it. The root may have its machines from before it kept their groups.
  struct Voters: Sendable {
    let fleet: Name
    let group: Name
    let nodes: [Name]
  }

  public init() {}

  /// Every file of the store that it names.
  public var files: Set<StoredFile> {
    Set(loaders.values).union(machines.flatMap(\.files)).union(installers.values.joined())
      .union(orders.values.flatMap(\.order.system)).union(discoveryImage?.files ?? [])
  }

  /// Says that the checkout has seen the orders that its machines have in a plan.
  public mutating func acknowledgeOrders(of plan: BootPlan) {
    for order in machines.compactMap({ plan.machine($0.node, in: $0.fleet)?.order }) {
      installers[order.nonce] = order.system
    }
  }

  /// Tells the machines of a fleet in which groups they vote.
  public mutating func addGroups(of fleet: Fleet) {
    var votes: [Name: [Name]] = [:]
    for (name, group) in fleet.groups.sorted(by: { $0.key < $1.key }) {
      groups.append(Voters(fleet: fleet.name.value, group: name, nodes: group.voters.map(\.value)))
      for voter in group.voters { votes[voter.value, default: []].append(name) }
    }
    for index in machines.indices where machines[index].fleet == fleet.name.value {
      guard let own = votes[machines[index].node] else { continue }
      machines[index].groups = own
    }
  }

  /// Adds the networks that the ranges are in, also those of a new rack, which have no machine yet.
  public mutating func prepareDiscovery(in ranges: [DiscoveryRange], of fleets: [Fleet]) {
    for fleet in fleets {
      let networks: [BootSubnet] = fleet.networks.filter(\.value.isManaged).sorted { $0.key < $1.key }
        .compactMap {
          BootSubnet($0.value, of: fleet.name.value)
        }
      for range in ranges {
        taken += fleet.roster.flatMap(\.addresses).map(\.address.value).filter(range.contains)
        if !subnets.contains(where: range.isInside) { subnets += networks.filter(range.isInside).prefix(1) }
      }
    }
  }
}
