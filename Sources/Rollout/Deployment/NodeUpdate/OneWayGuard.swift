internal import Bundles
internal import Diagnostics
internal import FleetAccess
internal import FleetModel
internal import NodeConnections

/// Keeps a node that returns to its old release from starting the programs that a one-way task has outdated.
///
/// The holds are in place before the switch, so they work even if the node rolls back or reboots by itself.
struct OneWayGuard: NodeOperation {
  let update: NodeUpdate

  private var hasEarlierHolds: Bool { step.answer?.oneWayHolds.isEmpty == false }

  /// The commands that come before the switch. A task that runs during the switch gets its holds only then.
  var commandsBeforeSwitch: [NodeCommand] {
    let isWaived = context.options.skippedRules.contains(NodeRule.oneWay.rawValue)
    let laterTasks = update.switchTasks.map(\.task.name)
    let placement = NodeCommand.placing(step.neededOneWayHolds.filter { !laterTasks.contains($0.task) })
    return [isWaived && hasEarlierHolds ? .liftingOneWayHolds : nil, placement].compactMap(\.self)
  }

  /// Places the holds of a task that is about to run during the switch. Returns whether that has succeeded.
  func placeHolds(for task: NodeTask) async -> Bool {
    guard let command = NodeCommand.placing(step.neededOneWayHolds.filter { $0.task == task.name }) else {
      return true
    }
    return (try? await shell.run(command, on: node.host))?.isDone == true
  }

  /// Removes the holds once another release is confirmed. One that stays behind has no effect on that release.
  func liftHoldsAfterConfirmation() async {
    let isNewRelease = step.changesRelease || step.answer?.status?.unconfirmed != nil
    guard step.action == .install, isNewRelease, hasEarlierHolds || !step.neededOneWayHolds.isEmpty else {
      return
    }
    await liftHolds()
  }

  /// Returns the holds whose units are stopped after a failed switch.
  ///
  /// If the switch has stopped none of them, the node is left as it was, without holds.
  func settleHolds(after answer: NodeAnswer) async -> [OneWayHold] {
    let holds = answer.activeOneWayHolds
    let stopping = holds.filter { answer.status?.down.contains($0.unit) == true }
    if stopping.isEmpty, !holds.isEmpty, !hasEarlierHolds { await liftHolds() }
    return stopping
  }

  private func liftHolds() async {
    guard (try? await shell.run(.liftingOneWayHolds, on: node.host))?.isDone != true else { return }
    log("cannot remove the drop-ins \(OneWayHold.fileName) from /etc/systemd/system.control")
  }
}
