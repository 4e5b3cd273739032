internal import FleetAccess
internal import Diagnostics
internal import NodeConnections

extension ExecutionContext {
  /// The lifetime of a lease, which is how long other operators wait for a run that has died.
  var leaseSeconds: Int { 2 * min(options.confirmWithin ?? 120, 120) }

  /// Takes or renews the lease of a node. Returns an error if another run holds it.
  func renewLease(on node: FleetNode) async throws(ConnectionFailure) -> Report {
    leaseFindings(for: try await shell.run(leaseCommand(for: node), on: node.host), on: node)
  }

  /// Returns the remote command that takes or renews the lease of a node.
  func leaseCommand(for node: FleetNode) -> NodeCommand {
    .hold(runName.text, seconds: leaseSeconds, hasInstaller: node.system.needsInstaller)
  }

  /// Returns an error if the outcome of `leaseCommand(for:)` is a failure.
  func leaseFindings(for outcome: NodeShell.Outcome, on node: FleetNode) -> Report {
    findings(for: outcome, on: node, message: "is not free")
  }
}
