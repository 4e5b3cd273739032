public import Diagnostics
public import FleetModel
internal import Host
internal import NodeConnections
internal import RolloutPlanning
internal import SecretStore

/// The keys that `secrets rekey` has replaced in the store, but that nodes still use.
public struct KeyHandover: Sendable {
  /// The files of the previous release keys that each node trusts.
  public private(set) var releaseKeys: [Name: [String]] = [:]
  public private(set) var authorities: [AuthorityHandover] = []
  /// The fingerprint of the new host key of each node for which a previous one is still pinned.
  public private(set) var hostKeys: [Name: String] = [:]

  /// Creates a handover with nothing to replace.
  public init() {}

  /// Finds the replaced release keys, CAs and host keys that these nodes still use. It decrypts nothing.
  public init(of nodes: [FleetNode], snapshot: FleetSnapshot, fleet: ConnectedFleet) throws {
    let store = fleet.secrets
    guard store.isSealed else { return }
    let verifiedNodes = nodes.filter { node in
      snapshot[node.name].map(node.identityFindings)?.hasErrors == false
    }
    let previousKeyIDs = try store.previousReleaseKeyIDs()
    let pinsByNode = try HostKeyPins.pins(of: verifiedNodes.map(\.pins), in: store)
    for node in verifiedNodes {
      let keyIDsByFile = snapshot[node.name]?.trust.files ?? [:]
      let outdatedFiles = keyIDsByFile.filter { previousKeyIDs.contains($0.value) }.keys.sorted()
      if !outdatedFiles.isEmpty { releaseKeys[node.name] = outdatedFiles }
      if let pins = pinsByNode[node.name], !pins.former.isEmpty { hostKeys[node.name] = pins.current.first }
    }
    authorities = try fleet.model.authorities.keys.sorted().compactMap { name in
      try AuthorityHandover(name, in: store, nodes: verifiedNodes, snapshot: snapshot)
    }
  }

  public var isEmpty: Bool { releaseKeys.isEmpty && authorities.isEmpty && hostKeys.isEmpty }

  /// The nodes that need a rollout of CA files before any other rollout.
  public var nodesAwaitingTrust: Set<Name> { Set(authorities.flatMap(\.pendingTrustFiles.keys)) }

  /// Whether a rollout leaves previous CAs on the nodes, for another one to drop.
  public var leavesPreviousAuthorities: Bool { authorities.contains { $0.transitionalFile != nil } }

  /// Sets the CA certificates that a rollout will deliver to each node while a CA is being replaced.
  ///
  /// - Parameter isTrustRollout: Pass `true` for the first rollout, which only makes nodes trust the new
  ///   CAs, and `false` for the one that follows it.
  public func assignAuthorityFiles(to nodes: inout [FleetNode], isTrustRollout: Bool) {
    for index in nodes.indices {
      let files: [Name: [UInt8]] = authorities.reduce(into: [:]) { files, authority in
        files[authority.name] =
          isTrustRollout ? authority.pendingTrustFiles[nodes[index].name] : authority.transitionalFile
      }
      nodes[index].secrets.overrideAuthorityFiles(with: files, removingOtherFiles: isTrustRollout)
    }
  }

  /// The lines of a plan that describe the key changes before its steps.
  public var linesBeforeSteps: [String] {
    var lines: [String] = []
    if !releaseKeys.isEmpty {
      lines.append("first: \(releaseKeys.keys.sorted().abridged): the new release key replaces the old one")
    }
    for authority in authorities where !authority.pendingTrustFiles.isEmpty {
      let nodes = authority.pendingTrustFiles.keys.sorted()
      lines.append("first: \(nodes.abridged): a rollout adds the new CA \(authority.name) to the old one")
    }
    return lines
  }

  /// The lines of a plan that describe the key changes after its steps.
  public var linesAfterSteps: [String] {
    authorities.filter { $0.transitionalFile != nil }.map { "then: a rollout drops the old CA \($0.name)" }
      + (hostKeys.isEmpty
        ? [] : ["then: \(hostKeys.keys.sorted().abridged): the new host key replaces the old one"])
  }

  /// Returns the warnings that `status` shows about replaced keys that are still in use.
  public func warnings(suggestions: CommandSuggestions) -> Report {
    let kinds: [(nodes: [Name], text: String)] =
      [(Array(releaseKeys.keys), "the former release key is still trusted by")]
      + authorities.map { ($0.outdatedNodes, "the former CA \($0.name) is still trusted by") }
      + [(Array(hostKeys.keys), "a former host key is still pinned for")]
    return kinds.filter { !$0.nodes.isEmpty }.reduce(into: Report()) { report, kind in
      report.add(
        Diagnostic(
          SecretRules.unfinishedRekeying, "\(kind.text) \(kind.nodes.sorted().abridged)", at: nil,
          help: "run `\(suggestions.command(.deploy))`, and commit what that changes in the secret store"))
    }
  }
}
