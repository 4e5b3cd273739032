internal import Bundles
internal import FleetAccess
internal import NodeConnections

/// One part of a node's update, such as its switch or its reboot.
protocol NodeOperation: Sendable {
  var update: NodeUpdate { get }
}

extension NodeOperation {
  var step: DeploymentStep { update.step }
  var node: FleetNode { update.step.node }
  var context: ExecutionContext { update.context }
  var shell: NodeShell { update.context.shell }
  var progress: ProgressLog { update.context.progress }
  var suggestions: CommandSuggestions { update.context.suggestions }

  /// Logs a line about the node, after its name.
  func log(_ text: String) { context.log(text, on: node) }

  /// Shows the operator which unit the node is waiting for.
  func showWait(_ reason: WaitReason) {
    progress.updateWait(on: node.name, reason: "\(reason.unit): \(reason.text)")
  }
}
