internal import Diagnostics
internal import FleetModel
internal import Host
internal import NodeConnections
internal import RolloutPlanning
internal import SecretStore

/// What nodes still have of the keys that `secrets rekey` has replaced in the store.
struct KeyHandover: Sendable {
  /// The files with a former release key that each node trusts.
  private(set) var releaseKeys: [Name: [String]] = [:]
  private(set) var authorities: [AuthorityHandover] = []
  /// Nodes for which a former host key is pinned, each with the fingerprint of its successor.
  private(set) var hostKeys: [Name: String] = [:]

  init() {}

  /// Needs no key.
  init(of nodes: [DeploymentNode], _ survey: FleetSurvey, _ deployment: FleetDeployment)
    throws(CommandFailure)
  {
    let store: SecretFolder = deployment.secrets
    guard store.isSealed else { return }
    let known: [DeploymentNode] = nodes.filter {
      survey[$0.name].map($0.identityFindings)?.hasErrors == false
    }
    do throws(HostError) {
      let former: Set<String> = try store.formerReleaseKeyIDs()
      let pins: [Name: HostKeyPins.Pins] = try HostKeyPins.pins(of: known.map(\.pins), in: store)
      for node in known {
        let files: [String] = (survey[node.name]?.trust.files ?? [:]).filter { former.contains($0.value) }
          .keys.sorted()
        if !files.isEmpty { releaseKeys[node.name] = files }
        if let own = pins[node.name], !own.former.isEmpty { hostKeys[node.name] = own.current.first }
      }
    } catch {
      throw .environment(error)
    }
    do throws(SecretError) {
      authorities = try deployment.fleet.authorities.keys.sorted().map { name throws(SecretError) in
        try AuthorityHandover(name, in: store, nodes: known, survey)
      }.compactMap(\.self)
    } catch {
      throw error.failure
    }
  }

  var isEmpty: Bool { releaseKeys.isEmpty && authorities.isEmpty && hostKeys.isEmpty }

  /// Nodes that need a rollout of CA files before any other.
  var untrusting: Set<Name> { Set(authorities.flatMap(\.untrusting.keys)) }

  /// Whether a rollout leaves former CAs on the nodes, for another one to drop.
  var leavesAuthorities: Bool { authorities.contains { $0.bridge != nil } }

  /// Gives nodes the CA files of the rollout in which they learn to trust, or else of the one that follows it.
  func apply(to nodes: inout [DeploymentNode], onlyTrust: Bool) {
    for index in nodes.indices {
      let files: [Name: [UInt8]] = authorities.reduce(into: [:]) { files, authority in
        files[authority.name] = onlyTrust ? authority.untrusting[nodes[index].name] : authority.bridge
      }
      nodes[index].secrets.trust(files, alone: onlyTrust)
    }
  }

  /// Lines of a plan before its steps.
  var linesBefore: [String] {
    let keys: [String] =
      releaseKeys.isEmpty
      ? [] : ["first: \(releaseKeys.keys.sorted().abridged): the new release key replaces the old one"]
    return keys
      + authorities.filter { !$0.untrusting.isEmpty }.map {
        "first: \($0.untrusting.keys.sorted().abridged): a rollout adds the new CA \($0.name) to the old one"
      }
  }

  var linesAfter: [String] {
    authorities.filter { $0.bridge != nil }.map { "then: a rollout drops the old CA \($0.name)" }
      + (hostKeys.isEmpty
        ? [] : ["then: \(hostKeys.keys.sorted().abridged): the new host key replaces the old one"])
  }

  /// Says if a plan leaves out nodes that a new CA would cut off.
  func findings(on choices: DeploymentChoices, _ deployment: FleetDeployment) -> Report {
    authorities.reduce(into: Report()) { report, authority in
      let others: [Name] = deployment.nodes.filter {
        $0.secrets.file(ofAuthority: authority.name) != nil
          && !choices.nodes.union(choices.without).contains($0.name)
      }.map(\.name)
      guard !others.isEmpty else { return }
      report.add(
        Diagnostic(
          SecretRules.unfinishedRekeying,
          "CA \(authority.name) was replaced, which \(others.abridged) must follow in the same run",
          at: nil,
          help: "run `\(deployment.next.command(.deploy))`; leave out a node that is down with --without",
          severity: .error))
    }
  }

  /// For `status`.
  func warnings(_ next: NextCommands) -> Report {
    let kinds: [(nodes: [Name], text: String)] =
      [(Array(releaseKeys.keys), "the former release key is still trusted by")]
      + authorities.map { ($0.behind, "the former CA \($0.name) is still trusted by") }
      + [(Array(hostKeys.keys), "a former host key is still pinned for")]
    return kinds.filter { !$0.nodes.isEmpty }.reduce(into: Report()) { report, kind in
      report.add(
        Diagnostic(
          SecretRules.unfinishedRekeying, "\(kind.text) \(kind.nodes.sorted().abridged)", at: nil,
          help: "run `\(next.command(.deploy))`, and commit what that changes in the secret store"))
    }
  }
}
