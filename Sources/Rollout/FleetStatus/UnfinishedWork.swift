internal import Bundles
internal import FleetAccess
internal import NodeConnections

/// The reason why a node's installer has work left. The installer reports all of these as an interruption.
enum UnfinishedWork {
  case failedRestart(unit: String?)
  /// The files of a release are in place, but its services have not started.
  case failedStart(unit: String?)
  case interruptedInstallation

  /// Tells the reason from the installer's last run, or else from the last rollout that has reached the node.
  init(lastRun: InstallerStatus.Run?, history: NodeHistory) {
    let failureStatuses = [ExitCode.unhealthy, .rollbackFailed].map { Int($0.rawValue) }
    if let lastRun, failureStatuses.contains(lastRun.status) {
      self =
        lastRun.operation == "restart" ? .failedRestart(unit: lastRun.unit) : .failedStart(unit: lastRun.unit)
    } else if let change = history.changes.last(where: { $0.result != .notStarted }),
      [.restart, .upgrade].contains(change.action), change.result != .done
    {
      self = .failedRestart(unit: nil)
    } else {
      self = .interruptedInstallation
    }
  }

  /// The note in the node's row.
  var note: String {
    switch self {
    case .failedRestart: "restart failed"
    case .failedStart: "start failed"
    case .interruptedInstallation: "interrupted"
    }
  }

  /// The text that follows the node's name in the finding.
  var message: String {
    switch self {
    case .failedRestart(let unit): "has failed to restart \(terminalSafe(unit ?? "its services"))"
    case .failedStart(let unit): "has failed to start \(terminalSafe(unit ?? "its services"))"
    case .interruptedInstallation: "has an interrupted installation"
    }
  }
}
