internal import Diagnostics
public import FleetAccess
internal import FleetModel
internal import Host
internal import NodeConnections
internal import SecretStore

/// Fetches the host keys of nodes, and pins them in the secret store.
public struct HostKeyPinning: Sendable {
  private let fleet: ConnectedFleet

  public init(fleet: ConnectedFleet) {
    self.fleet = fleet
  }

  /// Fetches the keys of the plan's unpinned nodes, for the operator to accept. Returns `nil` if there are
  /// none.
  public func fetchOffer(for plan: DeploymentPlan) async -> PinOffer? {
    let unpinnedNodes = fleet.nodes.filter { plan.snapshot?.answers[$0.name] == .failure(.noHostKey) }
    let answers = await unpinnedNodes.mapConcurrently { try? await fleet.shell.offeredKey(of: $0.host) }
    let keys = answers.compactMapValues { $0 }
    return keys.isEmpty ? nil : PinOffer(keys: keys, retryCommand: fleet.suggestions.retry)
  }

  /// Fetches a node's SSH host key, and records it as trusted. Throws unless the key has this fingerprint.
  public func pin(_ node: FleetNode, fingerprint: String) async throws {
    let key: HostKey
    do throws(ConnectionFailure) {
      key = try await fleet.shell.hostKey(of: node.host, preferring: fingerprint)
    } catch {
      throw CommandFailure(
        status: .environment, message: "cannot check the host key: \(node.name) \(error.message)",
        help: "check that `\(node.host.login)` reaches it")
    }
    guard key.fingerprint == fingerprint else {
      throw CommandFailure(
        status: .findings, message: "\(node.name) has the host key \(key.fingerprint), not \(fingerprint)",
        help: "compare the fingerprint with the machine's console before you pin it")
    }
    try HostKeyPins.write(key.text, of: node.pins, in: fleet.secrets)
    try fleet.shell.readPins()
  }
}
