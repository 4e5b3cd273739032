internal import FleetModel
internal import MachineInstallation
private import Synchronization

/// How far each machine of a run is, and what has to be undone for it.
final class RackBoard: Sendable {
  struct Row: Sendable {
    var stage: String?
    var failure: Objection?
    /// That of the order which this run has given, or tried to give.
    var nonce: String?
    /// Whether its BMC may have been told to boot it from the network.
    var isOverridden: Bool = false
    /// Whether this run may have switched it off, and has not switched it on since.
    var isPowerCut: Bool = false
    /// Whether the run has left it with a disk that is half written.
    var isClaimed: Bool = false
    /// Whether its new system takes a login.
    var isUp: Bool = false
    var isDeployed: Bool = false
  }

  private let rows: Mutex<[Name: Row]> = Mutex([:])
  private let tell: @Sendable (String) -> Void

  init(tell: @escaping @Sendable (String) -> Void) { self.tell = tell }

  /// Only one task at a time changes a row. Each change of its stage is told.
  subscript(node: Name) -> Row {
    get { rows.withLock { $0[node] } ?? Row() }
    set {
      let former: Row? = rows.withLock { $0.updateValue(newValue, forKey: node) }
      if let stage = newValue.stage, stage != former?.stage { tell("\(node): \(stage)") }
      if let failure = newValue.failure, former?.failure == nil { tell("\(node): \(failure.text)") }
    }
  }
}
