internal import FleetAccess
internal import Diagnostics
internal import Digests
internal import FleetModel
internal import NodeConnections
internal import RolloutPlanning
internal import SecretGeneration
internal import SecretStore

/// Nodes change one after the other, so those with the new CA files and those with the old ones have to trust each other.
/// The first certificate of a CA file signs; all of them are trusted.
struct TrustCheck {
  private typealias Keys = [[UInt8]]

  let plan: DeploymentPlan
  let suggestions: CommandSuggestions

  var report: Report {
    var built: [Name: Keys] = [:]
    for step in plan.steps.values where step.sendsSecrets && step.answer != nil {
      for file in step.node.secrets.files {
        if case .authority(let name) = file.role, built[name] == nil {
          built[name] = file.bytes.map(Self.keys)
        }
      }
    }
    var report = Report()
    for node in plan.nodes {
      // A node that is down loses nothing, and neither does one without peers, or one that changes with all of them.
      let groups = node.groups.filter { $0.voters.count > 1 && !changesAtOnce($0) }.map(\.name.value)
      guard let answer = plan.snapshot?[node.name], plan.snapshot?.state(of: node).state == .ready,
        !groups.isEmpty
      else { continue }
      for file in node.secrets.files {
        // Such a node gets another file first.
        guard case .authority(let name) = file.role, let new = built[name],
          !plan.keyHandover.authorities.contains(where: {
            $0.name == name && $0.pendingTrustFiles[node.name] != nil
          }
          ),
          let old = answer.certificates[file.path].map(Self.keys), !Self.agree(old, new)
        else { continue }
        built[name] = nil
        let atOnce =
          "`\(suggestions.removingOption("without").command(.deploy))"
          + groups.filter { !plan.options.simultaneousGroups.contains($0) }.map { " --together \($0)" }
          .joined() + "`"
        let help =
          rotation(of: name, from: old, to: new, store: node.secrets.store?.directory).map {
            "run \($0), and deploy each step of the rotation before the next"
          }
          ?? "get the secret store with the CA that the nodes use; if that is lost, run \(atOnce) to replace it with an interruption"
        report.merge(
          node.finding(
            RolloutRules.distrust,
            message: "and the updated nodes would not trust each other's certificates of CA \(name)",
            help: help))
      }
    }
    return report
  }

  private func changesAtOnce(_ group: QuorumGroup) -> Bool {
    plan.options.simultaneousGroups.contains(group.name.value)
      && group.voters.allSatisfy { plan.steps[$0.value] != nil || plan.snapshot?[$0.value] == nil }
  }

  /// The commands for the furthest step of the store's rotation that a node can take; `nil` if none leads on from what it has.
  private func rotation(of authority: Name, from running: Keys, to built: Keys, store: SecretFolder?)
    -> String?
  {
    let keys = { (generation: SecretFile.Generation) in
      (try? store?.read(SecretFile.authority(authority, generation: generation).certificate)).map(Self.keys)
    }
    guard let old = keys(.old), let new = keys(.new) else { return nil }
    let command = { (step: RotationStep) in
      "`\(suggestions.command(.secrets, "--rotate", authority.description, "--step", step.rawValue))`"
    }
    if Self.agree(running, new + old) { return command(.sign) }
    guard Self.agree(running, old + new) else { return nil }
    // Straight after `retire`, `trust` would begin the next rotation.
    return (built == new ? "\(command(.sign)), then " : "") + command(.trust)
  }

  private static func agree(_ one: Keys, _ other: Keys) -> Bool {
    one.prefix(1).allSatisfy(other.contains) && other.prefix(1).allSatisfy(one.contains)
  }

  /// What identifies the CAs of a file. A CA keeps its key when its certificate is renewed.
  private static func keys(_ pem: [UInt8]) -> Keys {
    CertificateFacts.all(in: pem).map { $0.keyIdentifier ?? Array($0.fingerprint.description.utf8) }
  }
}
