public import Diagnostics
internal import FleetModel
internal import Host
internal import NodeConnections
internal import SecretStore

/// The host keys that a plan lacks.
public struct PinOffer: Sendable {
  /// What each node shows.
  public let pins: [(node: String, fingerprint: String)]
  /// What the operator's own ssh knows of them, and the command that pins them.
  public let text: String
  /// The same before a question; `nil` if the operator's own ssh contradicts a key.
  public let listing: String?
}

extension FleetDeployment {
  /// Asks the nodes whose host keys a plan lacks.
  public func pinOffer(_ plan: DeploymentPlan) async -> PinOffer? {
    let unknown = nodes.filter { plan.survey?.answers[$0.name] == .failure(.noHostKey) }
    let found = await FleetSurvey.each(unknown) { try? await shell.offeredKey(of: $0.host) }
    let offers = found.compactMapValues { $0 }.sorted { $0.key < $1.key }
    guard !offers.isEmpty else { return nil }
    let trusted = offers.filter(\.value.isTrusted).map(\.key)
    let doubtful = offers.filter(\.value.isContradicted).map(\.key)
    var lines = ["", "These host keys are not pinned."]
    if !trusted.isEmpty {
      lines.append("Your own known_hosts already has the same key for \(trusted.listed).")
    }
    if !doubtful.isEmpty {
      lines.append("Warning: your own known_hosts has a different key for \(doubtful.listed).")
    }
    let listing =
      lines + offers.map { "  \($0.key)  \($0.value.shown.fingerprint)" }
      + (trusted.count == offers.count
        ? [] : ["Compare \(trusted.isEmpty ? "them" : "the others") with the machines' consoles."])
    lines.append(
      trusted.count == offers.count
        ? "To pin them, run:"
        : "Compare \(trusted.isEmpty ? "them" : "the others") with the machines' consoles, then run:")
    let pins = offers.map { "\($0.key)=\($0.value.shown.fingerprint)" }
    lines.append(([next.again] + pins).joined(separator: " \\\n  --pin "))
    return PinOffer(
      pins: offers.map { ($0.key.description, $0.value.shown.fingerprint) },
      text: lines.joined(separator: "\n"),
      listing: doubtful.isEmpty ? listing.dropFirst().joined(separator: "\n") : nil)
  }

  /// Pins the host key of a node that has this fingerprint.
  public func pin(_ node: DeploymentNode, fingerprint: String) async throws(CommandFailure) {
    let key: HostKey
    do throws(ConnectionFailure) {
      key = try await shell.hostKey(of: node.host, preferring: fingerprint)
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
    do throws(HostError) {
      try HostKeyPins.write(key.text, of: node.pins, in: secrets)
      try shell.readPins()
    } catch {
      throw .environment(error)
    }
  }
}
