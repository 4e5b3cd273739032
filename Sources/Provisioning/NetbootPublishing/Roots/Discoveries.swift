public import FleetModel
public import NetbootEmission

/// What a root has seen of the machines that may be those of a fleet's nodes.
public struct Discoveries {
  /// Of machines that are neither installed nor another fleet's, in the order of their MAC addresses.
  public let sightings: [Sighting]
  /// The cards of the machines that the root has as nodes.
  public let published: Set<MACAddress>
  private let taken: Set<IPAddress>
  private let lent: [DiscoveryRange]

  public init(in view: RootView, for fleet: Name) {
    let machines: [BootMachine] = view.plan.machines + view.plan.departed
    let closed: Set<MACAddress> = Set(
      machines.filter { $0.fleet != fleet || $0.history.isInstalled }.flatMap(\.cards).map(\.mac))
    sightings = view.sightings.values.filter { $0.fits != nil && !closed.contains($0.mac) }.sorted {
      $0.mac < $1.mac
    }
    let cards: [BootMachine.Card] = machines.flatMap(\.cards)
    let addresses: [IPAddress?] = cards.map(\.address) + [view.plan.server.flatMap { IPAddress($0) }]
    (published, taken, lent) = (Set(cards.map(\.mac)), Set(addresses.compactMap { $0 }), view.plan.discovery)
  }

  /// Whether the boot server has an address, or hands it out.
  public func uses(_ address: IPAddress) -> Bool {
    taken.contains(address) || lent.contains { $0.contains(address) }
  }
}
