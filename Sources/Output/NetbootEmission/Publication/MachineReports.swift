internal import FleetModel

/// What machines have said of their disks, in a log of HTTP requests. Lines of anything else are passed over, and a log
/// that is read again changes nothing.
public struct MachineReports {
  fileprivate struct Installation {
    let node: String
    let nonce: String
    /// `nil` from images of former versions.
    let number: String?
  }

  /// `GET /report/NODE/installed?nonce=NONCE&number=NUMBER`, by the first 16 digits of the nonce.
  fileprivate var installations: [Substring: [Installation]] = [:]
  /// The nonces of `GET /report/NODE/claimed?nonce=NONCE`.
  fileprivate var claims: Set<String> = []
  /// `GET /report/NODE/fit?mac=MAC&mark=MARK`.
  fileprivate var marks: [MACAddress: DiskMark] = [:]
  /// By node, when its cards last reported a stage past the claim. Earlier images tell a claim in no other way.
  fileprivate var stages: [String: [MACAddress: Int]] = [:]

  /// - Parameter now: The time of lines that have none.
  public init(log: String, now: Int) {
    for line in ReportLine.all(in: log) {
      switch (line.what, line["nonce"], line["mac"].flatMap(MACAddress.init)) {
      case ("installed", let nonce?, _) where BootOrder.isNonce(nonce):
        let number: String? = line["number"].flatMap { DiskMark.isOrder($0) ? $0 : nil }
        installations[nonce.prefix(16), default: []].append(
          Installation(node: line.node, nonce: nonce, number: number))
        stages[line.node] = nil
      case ("claimed", let nonce?, _): claims.insert(nonce)
      case ("fit", _, let mac?): marks[mac] = line["mark"].flatMap(DiskMark.init) ?? marks[mac]
      case ("stage", _, let mac?) where line["stage"].flatMap(InstallStage.init)?.isWriting == true:
        stages[line.node, default: [:]][mac] = line.time ?? now
      default: break
      }
    }
  }
}

extension BootPlan {
  /// Takes note of claims and installations; returns the nodes whose installation has ended.
  public mutating func take(_ reports: MachineReports) -> [String] {
    assignLateInstallations(in: reports)
    for index in departed.indices { _ = departed[index].take(reports) }
    return machines.indices.filter { machines[$0].take(reports) }.map { "\(machines[$0].node)" }
  }

  /// Leaves each reported order to one machine. Several may remember it after names or cards have changed hands.
  private mutating func assignLateInstallations(in reports: MachineReports) {
    var holders: [String: [BootMachine]] = [:]
    for machine in machines + departed {
      for order in machine.history.unfinishedOrders { holders[order, default: []].append(machine) }
    }
    for (order, candidates) in holders where candidates.count > 1 {
      guard let report = reports.installations[order[...]]?.last else { continue }
      let withHardware = candidates.filter { machine in
        machine.cards.contains { machine.history.cardsByOrder[order]?.contains($0.mac) == true }
      }
      // A report names no card. If the machine's cards were split, each leads to the disk, as after a timely report.
      let namesake = candidates.first { $0.node.description == report.node } ?? candidates[0]
      let owners = (withHardware.isEmpty ? [namesake] : withHardware).map(\.identity)
      for index in machines.indices where !owners.contains(machines[index].identity) {
        machines[index].history.forgetUnfinishedOrder(order)
      }
      for index in departed.indices where !owners.contains(departed[index].identity) {
        departed[index].history.forgetUnfinishedOrder(order)
      }
    }
  }

  /// Ends the orders that nobody has claimed in time, and names their machines.
  public mutating func endLapsedOrders(at now: Int) -> [String] {
    let lapsed: [Int] = machines.indices.filter { machines[$0].order?.hasLapsed(at: now) == true }
    for index in lapsed { machines[index].endOrder() }
    return lapsed.map { machines[$0].identity }
  }
}

extension BootMachine {
  /// Whether an installation has ended. That of a former order ends the present one too, which was given before.
  fileprivate mutating func take(_ reports: MachineReports) -> Bool {
    history.reported = cards.compactMap { reports.marks[$0.mac] }.last ?? history.reported
    // The node of a former order may have had another name.
    var ended: [MachineReports.Installation] = history.unfinishedOrders.flatMap {
      reports.installations[$0[...]] ?? []
    }
    if let order {
      ended += (reports.installations[order.nonce.prefix(16)] ?? []).filter {
        $0.nonce == order.nonce && $0.node == "\(node)"
      }
      let stage: Int? = cards.compactMap { reports.stages["\(node)"]?[$0.mac] }.max()
      if reports.claims.contains(order.nonce) || history.reported?.nonce == order.nonce
        || stage.map({ $0 >= order.time ?? 0 }) == true
      {
        self.order?.isClaimed = true
        history.become(.unfinished)
      }
    }
    guard let last = ended.last else { return false }
    endOrder()
    for installation in ended { history.forgetUnfinishedOrder(String(installation.nonce.prefix(16))) }
    history.become(.installed, by: last.number ?? last.nonce, nonce: last.nonce)
    return true
  }
}
