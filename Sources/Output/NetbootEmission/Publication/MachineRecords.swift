internal import DiskGuard
public import FleetModel

/// Finds what a root knows of a machine: by any of its cards, and by its name.
struct MachineRecords {
  private let all: [BootMachine]
  private var byName: [String: Int] = [:]
  private var byCard: [MACAddress: Int] = [:]

  init(of plan: BootPlan) {
    all = plan.departed + plan.machines
    for (place, record) in all.enumerated() {
      byName[record.identity] = place
      for mac in record.everyCard { byCard[mac] = place }
    }
  }

  /// Those of its cards come first, as a disk stays with the hardware.
  subscript(machine: BootMachine) -> [BootMachine] {
    var seen: Set<Int> = []
    return (machine.cards.map { byCard[$0.mac] } + [byName[machine.identity]]).compactMap(\.self)
      .filter { seen.insert($0).inserted }.map { all[$0] }
  }
}

extension BootPlan {
  /// Puts machines in the place of those of their names. Each gets the history of its name and its cards.
  ///
  /// - Parameter leaves: Says which of the other machines are no longer published.
  public mutating func put(
    _ published: [BootMachine], dropping leaves: (BootMachine) -> Bool = { _ in false }
  ) {
    let records: MachineRecords = MachineRecords(of: self)
    let (names, macs): (Set<String>, Set<MACAddress>) = (
      Set(published.map(\.identity)), Set(published.flatMap(\.cards).map(\.mac))
    )
    let known: Set<String> = Set((machines + departed).map(\.identity))
    let newcomers: Set<MACAddress> = Set(
      published.filter { !known.contains($0.identity) }.flatMap(\.cards).map(\.mac))
    let others: BootPlan = keeping { !names.contains($0.identity) }
    departed = (others.departed + others.machines.filter(leaves)).compactMap { record in
      var record: BootMachine = record
      record.endOrder()
      // It boots its disk from now on, and publishing it again must not change that.
      record.history.bootsImage = false
      let isRenamed: Bool = record.cards.contains { newcomers.contains($0.mac) }
      record.cards.removeAll { macs.contains($0.mac) }
      return isRenamed || record.cards.isEmpty || record.history == DiskHistory() ? nil : record
    }
    machines = (others.machines.filter { !leaves($0) } + published.map { $0.succeeding(records[$0]) })
      .sorted { ($0.fleet, $0.node) < ($1.fleet, $1.node) }
    // A card belongs to one record.
    var taken: Set<MACAddress> = Set((machines + departed).flatMap(\.cards).map(\.mac))
    for index in machines.indices {
      machines[index].history.formerCards.removeAll { !taken.insert($0).inserted }
    }
    for index in departed.indices {
      departed[index].history.formerCards.removeAll { !taken.insert($0).inserted }
    }
  }

  /// This plan's images and settings, with the histories and orders of the present one.
  public func restored(over present: BootPlan) -> BootPlan {
    var plan: BootPlan = self
    (plan.machines, plan.departed) = (present.machines, present.departed)
    plan.put(machines) { _ in true }
    plan.keepPorts(of: present)
    return plan
  }

  /// Whether an installed machine has this node's name or one of its cards.
  public func hasInstalled(_ node: Node) -> Bool {
    let macs: Set<MACAddress> = Set(node.macAddresses.map(\.value))
    return (machines + departed).contains {
      !macs.isDisjoint(with: $0.installedCards)
        || $0.history.isInstalled && ($0.fleet, $0.node) == (node.fleet, node.name.value)
    }
  }

  /// The cards of installed machines that are not published now, each with its node.
  var unpublishedCards: [(mac: MACAddress, node: Name)] {
    machines.flatMap { machine in machine.history.formerCards.map { ($0, machine.node) } }
      + departed.flatMap { machine in machine.installedCards.map { ($0, machine.node) } }
  }
}

extension BootMachine {
  fileprivate var everyCard: [MACAddress] { cards.map(\.mac) + history.formerCards }
  fileprivate var installedCards: [MACAddress] { history.isInstalled ? everyCard : history.formerCards }

  /// Of several records, "installed" wins and no order carries over.
  fileprivate func succeeding(_ found: [BootMachine]) -> BootMachine {
    var machine: BootMachine = self
    // A rollback brings a retired machine back with the history that it had.
    var records = found.isEmpty ? [self] : found.filter(sharesNameOrCard)
    if !found.allSatisfy(sharesNameOrCard) {
      // A card that another machine once had says only that its disk is installed.
      var formerHardware = withoutHistory
      formerHardware.history.content = .installed
      records.append(formerHardware)
    }
    if found.count != 1 || !obeysOrder(of: records[0]) {
      for index in records.indices { records[index].endOrder() }
    }
    (machine.history, machine.order) = (records[0].history, records[0].order)
    // The report of an installation may still come from any of its cards.
    for record in records.dropFirst() {
      for order in record.history.unfinishedOrders {
        let reporters = record.everyCard + (record.history.cardsByOrder[order] ?? [])
        guard cards.contains(where: { reporters.contains($0.mac) }) else { continue }
        machine.history.remember(order, isInstalled: false)
        machine.history.cardsByOrder[order] = record.history.cardsByOrder[order]
      }
    }
    let installed: [DiskHistory] = records.map(\.history).filter(\.isInstalled)
    if let first = installed.first {
      (machine.history.content, machine.history.installation) = (.installed, first.installation)
      machine.history.installationNonce = first.installationNonce
      machine.history.bootsImage = installed.allSatisfy(\.bootsImage)
    }
    machine.history.formerCards = records.flatMap(\.installedCards)
    return machine
  }

  /// Returns whether another record is about this node or its present hardware.
  func sharesNameOrCard(with other: BootMachine) -> Bool {
    identity == other.identity || !Set(other.cards.map(\.mac)).isDisjoint(with: cards.map(\.mac))
  }

  /// An order is for the node, the machine and the disks that were shown with it.
  private func obeysOrder(of other: BootMachine) -> Bool {
    guard let order = other.order, identity == other.identity else { return false }
    let isShown: Bool = disks.allSatisfy { disk in
      other.disks.contains { ($0.device, $0.serial, $0.isKept) == (disk.device, disk.serial, disk.isKept) }
    }
    // Former versions recorded no disks.
    let isRecorded: Bool = !other.disks.isEmpty || order.time != nil
    let isSameMachine: Bool =
      Set(cards.map(\.mac)).isSubset(of: other.cards.map(\.mac)) && (uuid ?? other.uuid) == other.uuid
      && (serial ?? other.serial) == other.serial
    // `--wipe` names disks by the profile's names, which must still mean the same ones.
    let keepsNames: Bool = order.terms.named.isEmpty || disks.map(\.device) == other.disks.map(\.device)
    return (isShown || !isRecorded) && isSameMachine && keepsNames
  }
}
