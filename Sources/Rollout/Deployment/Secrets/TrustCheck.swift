internal import Diagnostics
internal import Digests
internal import FleetAccess
internal import FleetModel
internal import NodeConnections
internal import RolloutPlanning
internal import SecretGeneration
internal import SecretStore

/// Checks that nodes with the new CA files and nodes with the old ones trust each other's certificates.
///
/// Nodes change one after the other, so both kinds run at the same time.
struct TrustCheck {
  /// The identifiers of the CAs in a CA file. The first CA signs, and all of them are trusted.
  private typealias KeyIDs = [[UInt8]]

  let plan: DeploymentPlan
  let suggestions: CommandSuggestions

  /// One error for each CA whose new file would cut a node off from its peers.
  var report: Report {
    var unreportedAuthorities = deliveredAuthorities
    var report = Report()
    for node in plan.nodes {
      // A node loses nothing if it is down, has no peers, or changes together with all of them.
      let groups = node.groups.filter { $0.voters.count > 1 && !changesAtOnce($0) }.map(\.name.value)
      guard let answer = plan.snapshot?[node.name], plan.snapshot?.state(of: node).state == .ready,
        !groups.isEmpty
      else { continue }
      for file in node.secrets.files {
        guard case .authority(let name) = file.role, let newKeys = unreportedAuthorities[name],
          !sendsTransitionalFile(of: name, to: node),
          let currentKeys = answer.certificates[file.path].map(Self.keyIDs),
          !Self.hasMutualTrust(between: currentKeys, and: newKeys)
        else { continue }
        unreportedAuthorities[name] = nil
        let commands = rotationCommands(
          for: name, from: currentKeys, to: newKeys, store: node.secrets.store?.directory)
        let rotationHelp = commands.map { "run \($0), and deploy each step of the rotation before the next" }
        report.merge(
          node.finding(
            RolloutRules.distrust,
            message: "and the updated nodes would not trust each other's certificates of CA \(name)",
            help: rotationHelp ?? lostAuthorityHelp(interrupting: groups)))
      }
    }
    return report
  }

  /// The keys in the CA files that the plan delivers, by the name of the CA.
  private var deliveredAuthorities: [Name: KeyIDs] {
    var authorities: [Name: KeyIDs] = [:]
    for step in plan.steps.values where step.sendsSecrets && step.answer != nil {
      for file in step.node.secrets.files {
        if case .authority(let name) = file.role, authorities[name] == nil {
          authorities[name] = file.bytes.map(Self.keyIDs)
        }
      }
    }
    return authorities
  }

  /// Returns whether the plan first sends the node a file with which it trusts both the old and the new CA.
  private func sendsTransitionalFile(of authority: Name, to node: FleetNode) -> Bool {
    plan.keyHandover.authorities.contains { $0.name == authority && $0.pendingTrustFiles[node.name] != nil }
  }

  /// Returns whether the plan updates all reachable voters of the group at the same time.
  private func changesAtOnce(_ group: QuorumGroup) -> Bool {
    plan.options.simultaneousGroups.contains(group.name.value)
      && group.voters.allSatisfy { plan.steps[$0.value] != nil || plan.snapshot?[$0.value] == nil }
  }

  /// Returns the help for a store without the nodes' CA: find the right store, or update the groups at once.
  private func lostAuthorityHelp(interrupting groups: [Name]) -> String {
    let command = suggestions.removingOption("without").command(.deploy)
    let options = groups.filter { !plan.options.simultaneousGroups.contains($0) }.map { " --together \($0)" }
    return "get the secret store with the CA that the nodes use; if that is lost, "
      + "run `\(command)\(options.joined())` to replace it with an interruption"
  }

  /// Returns the commands that select the furthest step of a CA's rotation that a node with `currentKeys` can
  /// take, or `nil` if there is no such step.
  private func rotationCommands(
    for authority: Name, from currentKeys: KeyIDs, to deliveredKeys: KeyIDs, store: SecretFolder?
  ) -> String? {
    let readKeys = { (generation: SecretFile.Generation) in
      (try? store?.read(SecretFile.authority(authority, generation: generation).certificate)).map(Self.keyIDs)
    }
    guard let oldKeys = readKeys(.old), let newKeys = readKeys(.new) else { return nil }
    let command = { (step: RotationStep) in
      "`\(suggestions.command(.secrets, "--rotate", authority.description, "--step", step.rawValue))`"
    }
    if Self.hasMutualTrust(between: currentKeys, and: newKeys + oldKeys) { return command(.sign) }
    guard Self.hasMutualTrust(between: currentKeys, and: oldKeys + newKeys) else { return nil }
    // Directly after `retire`, `trust` would begin the next rotation.
    return (deliveredKeys == newKeys ? "\(command(.sign)), then " : "") + command(.trust)
  }

  /// Returns whether each of two CA files trusts the CA that signs in the other.
  private static func hasMutualTrust(between keys: KeyIDs, and otherKeys: KeyIDs) -> Bool {
    keys.prefix(1).allSatisfy(otherKeys.contains) && otherKeys.prefix(1).allSatisfy(keys.contains)
  }

  /// Returns the identifiers of the CAs in a PEM file. A CA keeps its key when its certificate is renewed.
  private static func keyIDs(inPEM pem: [UInt8]) -> KeyIDs {
    CertificateFacts.all(in: pem).map { $0.keyIdentifier ?? Array($0.fingerprint.description.utf8) }
  }
}
