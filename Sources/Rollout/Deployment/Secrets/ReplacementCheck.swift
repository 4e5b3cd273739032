internal import Diagnostics
internal import FleetAccess
internal import FleetModel
internal import NodeConnections
internal import RolloutPlanning
internal import SecretStore

/// Checks that a plan replaces encryption keys, and secrets that were generated twice, only if
/// `--replace-key` names them.
struct ReplacementCheck {
  /// A change of a secret on one node that needs the operator's consent.
  private struct Replacement {
    let secret: Name
    let node: Name
    let rule: Rule
    /// The part of the message before the list of nodes.
    let summary: String
    /// The part of the message after the list of nodes.
    let risk: String
    /// The help that says how the nodes can keep their value.
    let alternative: String
  }

  private static let encryptionRisk: String = ", where data may be encrypted with it"

  let plan: DeploymentPlan
  let suggestions: CommandSuggestions

  /// Reports each secret whose replacement needs `--replace-key` and lacks it, and warns if the option is unneeded.
  ///
  /// - Parameters:
  ///   - deliveries: The deliveries of the plan.
  ///   - staleSecrets: The names of the secrets that already have another finding.
  func report(on deliveries: [SecretDelivery], ignoring staleSecrets: [String]) -> Report {
    let replacements = deliveries.flatMap { delivery in
      dataKeyReplacements(in: delivery) + rollbackKeyReplacements(in: delivery)
        + regeneratedSecretReplacements(in: delivery)
    }
    let replacementsBySecret = Dictionary(grouping: replacements, by: \.secret)
    let options = plan.options.secrets
    var report = Report()
    for (secret, group) in replacementsBySecret.sorted(by: { $0.key < $1.key }) {
      let isAllowed = options.replacedKeys.contains(secret) || options.restored.contains(secret)
      guard !isAllowed, !staleSecrets.contains(secret.description) else { continue }
      report.add(diagnostic(for: group[0], on: Set(group.map(\.node)).sorted()))
    }
    for secret in options.replacedKeys.subtracting(replacementsBySecret.keys).sorted() {
      report.add(
        Diagnostic(
          SecretRules.dataKey,
          "--replace-key \(secret) has no effect: this plan replaces no key32 of that name", at: nil,
          help: "remove the option", severity: .warning))
    }
    return report
  }

  /// Returns the finding that asks the operator to allow a replacement on these nodes.
  private func diagnostic(for replacement: Replacement, on nodes: [Name]) -> Diagnostic {
    let condition =
      replacement.rule.code == SecretRules.dataKey.code ? "if no data needs it any more" : "to replace it"
    return Diagnostic(
      replacement.rule, "\(replacement.summary) on \(nodes.abridged)\(replacement.risk)", at: nil,
      help:
        "\(replacement.alternative); \(condition), run `\(suggestions.retry) --replace-key \(replacement.secret)`",
      node: replacement.node.description)
  }

  /// Returns the encryption keys that the delivery replaces with another value or another secret.
  private func dataKeyReplacements(in delivery: SecretDelivery) -> [Replacement] {
    delivery.replacedDataKeys.compactMap { key in
      guard let name = key.file.declaration?.name else { return nil }
      let summary: String
      let alternative: String
      if let previousName = key.previousSecret.flatMap({ SecretFile($0)?.secret }), previousName != name {
        let command = suggestions.renameCommand(forSecret: previousName.description, to: name.description)
        summary = "key \(previousName) would be replaced by \(name)"
        alternative = "if it is the same key under a new name, run `\(command)`"
      } else {
        let command = suggestions.recoverCommand(forSecret: name.description)
        summary = "key \(name) would be replaced"
        alternative = "run `\(command)` to keep the nodes' key"
      }
      return Replacement(
        secret: name, node: delivery.step.node.name, rule: SecretRules.dataKey, summary: summary,
        risk: Self.encryptionRisk, alternative: alternative)
    }
  }

  /// Returns the encryption keys that a rollback replaces because its target release reads other secrets.
  private func rollbackKeyReplacements(in delivery: SecretDelivery) -> [Replacement] {
    guard let target = delivery.step.rollbackTarget, let nodeHistory = delivery.step.answer?.history,
      let secretHistory = delivery.history
    else { return [] }
    return nodeHistory.otherReadings(of: target.release).compactMap { activeKey, targetKey in
      guard !secretHistory.dataKeys.isDisjoint(with: [activeKey, targetKey]),
        let name = SecretFile(activeKey)?.secret,
        let activeEntry = secretHistory.entries[activeKey],
        let targetEntry = secretHistory.entries[targetKey],
        activeEntry.value != targetEntry.value
      else { return nil }
      return Replacement(
        secret: name, node: delivery.step.node.name, rule: SecretRules.dataKey,
        summary: "key \(name) would be replaced by \(SecretFile(targetKey)?.name ?? targetKey)",
        risk: Self.encryptionRisk, alternative: "deploy a later release instead")
    }
  }

  /// Returns the secrets that the store generated because it had no value, although the node already uses one.
  private func regeneratedSecretReplacements(in delivery: SecretDelivery) -> [Replacement] {
    guard let store = delivery.step.node.secrets.store?.directory,
      let activeKeys = delivery.history?.activeKeys
    else { return [] }
    return delivery.files.compactMap { file in
      guard let name = file.declaration?.name, let stored = file.stored, activeKeys.contains(stored.path),
        delivery.replacesValue(of: file), store.isFirstValue(stored)
      else { return nil }
      let command = suggestions.recoverCommand(forSecret: name.description)
      return Replacement(
        secret: name, node: delivery.step.node.name, rule: SecretRules.generatedTwice,
        summary: "secret \(name) was generated here, although it has a value", risk: ", which git may lack",
        alternative: "run `\(command)` to keep the nodes' value")
    }
  }
}
