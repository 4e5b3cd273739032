internal import FleetAccess
internal import Bundles
internal import Diagnostics
internal import FleetModel
internal import NodeConnections
internal import RolloutPlanning

/// Asks whether the checkout is current: whether the nodes would lose a commit, or admit a key again that was removed.
struct CheckoutCheck {
  let plan: DeploymentPlan
  let fleet: Fleet
  let suggestions: CommandSuggestions
  /// Nodes that refuse the release for its sequence, which says the same.
  let refusingNodes: Set<String>

  /// The commits that a message lists.
  private static let listed: Int = 10

  private var checkout: Checkout { plan.checkout }

  var report: Report {
    let steps: [DeploymentStep] = plan.orderedSteps.filter { step in
      step.answer.map(step.node.identityFindings)?.hasErrors == false
        && !refusingNodes.contains(step.node.name.description)
    }
    var report: Report = Report()
    // A resumed rollout brings what was built before, whatever is checked out now.
    let origins: [(step: DeploymentStep, change: NodeChange)] = steps.filter {
      $0.changesRelease && !plan.options.isResuming
    }
    .compactMap { step in step.answer?.history.origin.map { (step, $0) } }
    .filter { checkout.derivesVersionFromGit || !checkout.hasMade($0.change) }
    for same in origins.grouped(by: \.change.commit) {
      report.merge(loss(of: same[0].change, on: same.map(\.step.node.name)))
      report.merge(missingTag(of: same[0].change, step: same[0].step))
    }
    report.merge(returningKeys(steps))
    return report
  }

  private func loss(of change: NodeChange, on nodes: [Name]) -> Report {
    guard let commit = change.commit else { return Report() }
    let finding = { (lack: String, help: String?, isRefused: Bool) -> Report in
      Report(
        Diagnostic(
          CheckoutRules.stale,
          "this checkout \(lack) that \(nodes.abridged) \(nodes.count == 1 ? "runs" : "run"): \(change.attribution)",
          at: nil, help: help, severity: isRefused ? nil : .warning, node: nodes[0].description))
    }
    switch checkout.ancestry(of: change) {
    case .contains:
      guard commit.isDirty, !checkout.hasMade(change) else { return Report() }
      return finding("may lack the uncommitted changes", "check that they were committed since", false)
    case .unknown:
      return finding(
        "has too little history to find the commit", "deploy from a full clone: `git fetch --unshallow`",
        false)
    case .lacks:
      let waiver: String = NodeRule.otherSet.rawValue
      let isWaived: Bool = plan.options.allowsDowngrade || plan.options.skippedRules.contains(waiver)
      let lost: String =
        checkout.missingCommits(upTo: commit.id).map {
          "the nodes would lose: "
            + terminalSafe($0.map { "\"\($0.prefix(80))\"" }.abridged(to: Self.listed))
        } ?? "git does not have that commit here: `git fetch` gets it once it is pushed"
      // With numbers in fleet.yaml, a higher one says that the release is meant to follow.
      let isRefused: Bool = !isWaived && (checkout.derivesVersionFromGit || fleet.hasOwnFlake)
      let remedy: String =
        isRefused
        ? "; pull or merge, then run `\(suggestions.retry)`; after a squash merge, or to drop it, run `\(suggestions.retry) --skip \(waiver)`"
        : ""
      return finding("lacks the commit", lost + remedy, isRefused)
    }
  }

  /// Two clones that name one commit differently would replace each other's release for ever.
  private func missingTag(of change: NodeChange, step: DeploymentStep) -> Report {
    guard checkout.derivesVersionFromGit, let commit = checkout.commit, !commit.isDirty,
      commit == change.commit,
      let version = step.targetRelease?.version, commit.matches(name: version),
      !commit.matches(name: change.to.version)
    else { return Report() }
    return step.node.finding(
      CheckoutRules.stale,
      message: "runs this commit as \(terminalSafe(change.to.version)), and this checkout lacks that tag",
      help: "run `git fetch --tags`; in CI, fetch the whole history", severity: .warning)
  }

  private func returningKeys(_ steps: [DeploymentStep]) -> Report {
    guard !plan.options.skippedRules.contains(NodeRule.formerKey.rawValue) else { return Report() }
    var (report, known): (Report, [String: Ancestry]) = (Report(), [:])
    for step in steps where step.bundlePreview?.refusals.contains(where: { $0.rule == .formerKey }) != true {
      for (key, removal) in removedKeys(of: step) {
        let ancestry: Ancestry = known[removal.run.id] ?? checkout.ancestry(of: removal)
        known[removal.run.id] = ancestry
        let isBack: Bool =
          step.rollbackTarget != nil || (step.targetRelease?.sequence ?? .max) < (removal.to.sequence ?? 0)
        // Whoever has the removal has added the key again on purpose.
        let hasRemoval: Bool =
          ancestry == .contains && removal.commit?.isDirty == false
          || ancestry != .lacks && checkout.hasMade(removal)
        guard isBack || !hasRemoval else { continue }
        let refusal: NodeRefusal = NodeRefusal(
          .formerKey, "it admits the key \(terminalSafe(key)), which was removed \(removal.author)",
          help: step.rollbackTarget == nil
            ? "pull, or delete that key from `access`" : "deploy a later release instead")
        let isRefused: Bool = isBack || ancestry != .unknown
        report.merge(
          step.node.finding(
            RolloutRules.refused,
            message: "\(isRefused ? "refuses the release" : "gets a doubtful release"): \(refusal.text)",
            help: isRefused ? refusal.help(using: suggestions) : "check that it is meant to come back",
            severity: isRefused ? nil : .warning))
        break
      }
    }
    return report
  }

  /// The installer judges the rollback of a bundle.
  private func removedKeys(of step: DeploymentStep) -> [(key: String, removal: NodeChange)] {
    guard let history = step.answer?.history else { return [] }
    var keys: [(fingerprint: String, label: String)] = []
    if step.changesRelease, !plan.options.isResuming {
      keys = step.node.loginKeys.map { ($0.fingerprint, $0.label) }
    } else if let target = step.rollbackTarget, target.details == nil {
      keys = (history.deployment(of: target.release)?.logins ?? []).map { ($0, $0) }
    }
    return keys.compactMap { key in history.removal(ofLogin: key.fingerprint).map { (key.label, $0) } }
  }
}
