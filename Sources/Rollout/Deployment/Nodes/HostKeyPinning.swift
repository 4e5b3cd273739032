public import Diagnostics
internal import FleetModel
internal import Host
internal import NodeConnections
internal import SecretStore

extension FleetDeployment {
  /// `NODE=FINGERPRINT` for the nodes of a plan that have no pinned host key. Nothing but the handshake happens.
  public func unpinned(_ plan: DeploymentPlan) async -> [String] {
    let unknown = nodes.filter { plan.survey?.answers[$0.name] == .failure(.noHostKey) }
    let keys = await FleetSurvey.each(unknown) { node in await shell.hostKey(of: node.host) }
    return keys.compactMap { name, key in key.flatMap(HostKeyFingerprint.init).map { "\(name)=\($0)" } }
      .sorted()
  }

  /// Pins the host key of a node, if it has this fingerprint.
  public func pin(_ node: DeploymentNode, fingerprint: String) async throws(CommandFailure) {
    guard let key = await shell.hostKey(of: node.host), let found = HostKeyFingerprint(key) else {
      throw CommandFailure(
        status: .environment, message: "\(node.name) does not answer, so its host key cannot be checked",
        help: "check that ssh reaches \(node.host.destination)")
    }
    guard found.description == fingerprint else {
      throw CommandFailure(
        status: .findings, message: "\(node.name) has the host key \(found), not \(fingerprint)",
        help: "compare the fingerprint with the machine's console before you pin it")
    }
    do throws(HostError) {
      try HostFile.makeDirectories(secrets.path, mode: 0o700)
      _ = try HostKeyPins.write(key, of: node.pins, in: secrets)
    } catch {
      throw .environment(error)
    }
  }
}
