internal import FleetAccess
internal import Diagnostics
internal import FleetModel
internal import NodeConnections
internal import RolloutPlanning
internal import SecretStore

/// The values that a plan replaces only where `--replace-key` names them.
struct ReplacementCheck {
  private struct Replacement {
    let name: Name
    let node: Name
    let rule: Rule
    /// What follows the secret's name, around the nodes.
    let words: (before: String, after: String)
    /// How the nodes keep their value.
    let keeping: String
  }

  let plan: DeploymentPlan
  let suggestions: CommandSuggestions

  /// - Parameter stale: Names that another finding is about.
  func report(on deliveries: [SecretDelivery], ignoring stale: [String]) -> Report {
    let all: [Replacement] = deliveries.flatMap {
      dataKeys(of: $0) + returningKeys(of: $0) + secondValues(of: $0)
    }
    var (report, unused): (Report, Set<Name>) = (Report(), plan.options.secrets.replacedKeys)
    for same in all.grouped(by: \.name).sorted(by: { $0[0].name < $1[0].name }) {
      let (first, name): (Replacement, Name) = (same[0], same[0].name)
      guard unused.remove(name) == nil, !stale.contains(name.description),
        !plan.options.secrets.restored.contains(name)
      else { continue }
      let nodes: String = Set(same.map(\.node)).sorted().abridged
      let consent: String =
        first.rule.code == SecretRules.dataKey.code ? "if no data needs it any more" : "to replace it"
      report.add(
        Diagnostic(
          first.rule, "\(first.words.before) on \(nodes)\(first.words.after)", at: nil,
          help: "\(first.keeping); \(consent), run `\(suggestions.retry) --replace-key \(name)`",
          node: first.node.description))
    }
    for name in unused.sorted() {
      report.add(
        Diagnostic(
          SecretRules.dataKey,
          "--replace-key \(name) has no effect: this plan replaces no key32 of that name", at: nil,
          help: "remove the option", severity: .warning))
    }
    return report
  }

  private static let risk: String = ", where data may be encrypted with it"

  private func dataKeys(of delivery: SecretDelivery) -> [Replacement] {
    delivery.replacedDataKeys.compactMap { file, former in
      guard let name = file.declaration?.name else { return nil }
      let other: Name? = former.flatMap { SecretFile($0)?.secret }.flatMap { $0 == name ? nil : $0 }
      let keeping: String =
        other.map {
          "if it is the same key under a new name, run `\(suggestions.renameCommand(forSecret: $0.description, to: name.description))`"
        }
        ?? "run `\(suggestions.recoverCommand(forSecret: name.description))` to keep the nodes' key"
      return Replacement(
        name: name, node: delivery.step.node.name, rule: SecretRules.dataKey,
        words: (
          other.map { "key \($0) would be replaced by \(name)" } ?? "key \(name) would be replaced", Self.risk
        ),
        keeping: keeping)
    }
  }

  /// A kept release may read another secret than the active one does.
  private func returningKeys(of delivery: SecretDelivery) -> [Replacement] {
    guard let target = delivery.step.rollbackTarget, let changes = delivery.step.answer?.history,
      let history = delivery.history
    else { return [] }
    return changes.otherReadings(of: target.release).compactMap { active, returning in
      guard !history.dataKeys.isDisjoint(with: [active, returning]), let name = SecretFile(active)?.secret,
        let now = history.entries[active], let then = history.entries[returning], now.value != then.value
      else { return nil }
      return Replacement(
        name: name, node: delivery.step.node.name, rule: SecretRules.dataKey,
        words: ("key \(name) would be replaced by \(SecretFile(returning)?.name ?? returning)", Self.risk),
        keeping: "deploy a later release instead")
    }
  }

  private func secondValues(of delivery: SecretDelivery) -> [Replacement] {
    guard let store = delivery.step.node.secrets.store?.directory, let running = delivery.history?.activeKeys
    else {
      return []
    }
    return delivery.files.compactMap { file in
      guard let name = file.declaration?.name, let stored = file.stored, running.contains(stored.path),
        delivery.replacesValue(of: file), store.isFirstValue(stored)
      else { return nil }
      return Replacement(
        name: name, node: delivery.step.node.name, rule: SecretRules.generatedTwice,
        words: ("secret \(name) was generated here, although it has a value", ", which git may lack"),
        keeping: "run `\(suggestions.recoverCommand(forSecret: name.description))` to keep the nodes' value")
    }
  }
}
