internal import FleetModel
internal import NetbootEmission
internal import NetbootPublishing

/// What a root knows of one node's machine.
struct MachineView: Sendable {
  let machine: BootMachine?
  let seen: Sighting?
  /// By the root's clock, as all times here.
  let now: Int

  init(of node: Node, in view: RootView) {
    machine = view.plan.machine(node.name.value, in: node.fleet)
    seen = node.macAddresses.compactMap { view.sightings[$0.value] }.filter { !$0.isRetired }.max {
      $0.time < $1.time
    }
    now = view.now
  }

  var order: BootOrder? { machine?.order }
  /// The number of the finished installation on its disk.
  var installation: String? { machine?.history.installation }
  var isHalfWritten: Bool { machine?.history.content == .unfinished }
  /// Whether the disk says that it has a finished installation, which no order has begun to wipe since.
  var isMarked: Bool { machine?.history.isMarkedInstalled == true && !isHalfWritten }
  /// The earliest time that a report has which is not known yet.
  var horizon: Int { max(now, (seen?.time ?? 0) + 1) }

  /// A claim that arrives just after its order was ended shows only in the stage.
  var isWriting: Bool {
    order?.isClaimed == true
      || machine?.state == .discover && seen?.installStage?.isWriting == true
        && now - (seen?.time ?? 0) < 3600
  }

  /// - Parameter key: What ssh shows at the node's address. A discovered machine has another address.
  func waitsInImage(showing key: String?) -> Bool {
    guard let seen, seen.leftAt == nil, key == nil || key == seen.hostKey else { return false }
    // Each boot has a key of its own, and only an installation keeps it.
    return key != nil && seen.stage == nil || now - seen.lastHeard <= 90 && seen.installStage != .installed
  }
}
