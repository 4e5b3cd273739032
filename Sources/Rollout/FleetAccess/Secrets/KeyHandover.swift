public import Diagnostics
public import FleetModel
internal import Host
internal import NodeConnections
internal import RolloutPlanning
internal import SecretStore

/// What nodes still have of the keys that `secrets rekey` has replaced in the store.
public struct KeyHandover: Sendable {
  /// The files with a former release key that each node trusts.
  public private(set) var releaseKeys: [Name: [String]] = [:]
  public private(set) var authorities: [AuthorityHandover] = []
  /// Nodes for which a former host key is pinned, each with the fingerprint of its successor.
  public private(set) var hostKeys: [Name: String] = [:]

  public init() {}

  /// Needs no key.
  public init(of nodes: [FleetNode], snapshot: FleetSnapshot, fleet: ConnectedFleet)
    throws
  {
    let store: SecretFolder = fleet.secrets
    guard store.isSealed else { return }
    let known: [FleetNode] = nodes.filter {
      snapshot[$0.name].map($0.identityFindings)?.hasErrors == false
    }
    let former: Set<String> = try store.previousReleaseKeyIDs()
    let pins: [Name: HostKeyPins.Pins] = try HostKeyPins.pins(of: known.map(\.pins), in: store)
    for node in known {
      let files: [String] = (snapshot[node.name]?.trust.files ?? [:]).filter { former.contains($0.value) }
        .keys.sorted()
      if !files.isEmpty { releaseKeys[node.name] = files }
      if let own = pins[node.name], !own.former.isEmpty { hostKeys[node.name] = own.current.first }
    }
    authorities = try fleet.model.authorities.keys.sorted().map { name in
      try AuthorityHandover(name, in: store, nodes: known, snapshot: snapshot)
    }.compactMap(\.self)
  }

  public var isEmpty: Bool { releaseKeys.isEmpty && authorities.isEmpty && hostKeys.isEmpty }

  /// Nodes that need a rollout of CA files before any other.
  public var nodesAwaitingTrust: Set<Name> { Set(authorities.flatMap(\.pendingTrustFiles.keys)) }

  /// Whether a rollout leaves former CAs on the nodes, for another one to drop.
  public var leavesPreviousAuthorities: Bool { authorities.contains { $0.transitionalFile != nil } }

  /// Gives nodes the CA files of the rollout in which they learn to trust, or else of the one that follows it.
  public func assignAuthorityFiles(to nodes: inout [FleetNode], isTrustRollout onlyTrust: Bool) {
    for index in nodes.indices {
      let files: [Name: [UInt8]] = authorities.reduce(into: [:]) { files, authority in
        files[authority.name] =
          onlyTrust ? authority.pendingTrustFiles[nodes[index].name] : authority.transitionalFile
      }
      nodes[index].secrets.overrideAuthorityFiles(with: files, removingOtherFiles: onlyTrust)
    }
  }

  /// Lines of a plan before its steps.
  public var linesBeforeSteps: [String] {
    let keys: [String] =
      releaseKeys.isEmpty
      ? [] : ["first: \(releaseKeys.keys.sorted().abridged): the new release key replaces the old one"]
    return keys
      + authorities.filter { !$0.pendingTrustFiles.isEmpty }.map {
        "first: \($0.pendingTrustFiles.keys.sorted().abridged): a rollout adds the new CA \($0.name) to the old one"
      }
  }

  public var linesAfterSteps: [String] {
    authorities.filter { $0.transitionalFile != nil }.map { "then: a rollout drops the old CA \($0.name)" }
      + (hostKeys.isEmpty
        ? [] : ["then: \(hostKeys.keys.sorted().abridged): the new host key replaces the old one"])
  }

  /// For `status`.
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
