internal import Diagnostics
internal import FleetAccess
internal import NodeConnections

extension ExecutionContext {
  private static let maxLeaseSeconds: Int = 240

  /// The lifetime of a lease, which is how long other operators wait for a run that has died.
  var leaseSeconds: Int {
    guard let timeout = options.confirmWithin else { return Self.maxLeaseSeconds }
    return 2 * min(timeout, Self.maxLeaseSeconds / 2)
  }

  /// Takes or renews the expiring lock that keeps other runs off a node. Returns an error if another run holds it.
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
