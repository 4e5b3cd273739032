internal import Bundles
internal import Diagnostics
internal import FleetAccess
internal import FleetModel
internal import NodeConnections
internal import RolloutPlanning

/// Checks that the checkout is up to date, so that no node loses a commit or admits a removed login key again.
struct CheckoutCheck {
  let plan: DeploymentPlan
  let fleet: Fleet
  let suggestions: CommandSuggestions
  /// The nodes that refuse the release for its sequence. They are skipped, because that error says the same.
  let refusingNodes: Set<String>

  private static let listedCommitLimit: Int = 10
  private static let commitLineLengthLimit: Int = 80

  private var checkout: Checkout { plan.checkout }

  /// The findings about missing commits, missing tags and readmitted login keys.
  var report: Report {
    let steps = plan.orderedSteps.filter { step in
      step.answer.map(step.node.identityFindings)?.hasErrors == false
        && !refusingNodes.contains(step.node.name.description)
    }
    let origins = steps.compactMap { step -> (step: DeploymentStep, change: NodeChange)? in
      // A resumed rollout deploys what was built before, whatever is checked out.
      guard step.changesRelease, !plan.options.isResuming, let change = step.answer?.history.origin,
        checkout.derivesVersionFromGit || !checkout.hasMade(change)
      else { return nil }
      return (step, change)
    }
    var report = Report()
    for group in origins.grouped(by: \.change.commit) {
      report.merge(missingCommitFindings(for: group[0].change, on: group.map(\.step.node.name)))
      report.merge(missingTagFindings(for: group[0].change, step: group[0].step))
    }
    report.merge(readmittedKeyFindings(for: steps))
    return report
  }

  // MARK: Commits

  /// Reports that the checkout lacks, or may lack, the commit or the uncommitted edits that `change` deployed.
  private func missingCommitFindings(for change: NodeChange, on nodes: [Name]) -> Report {
    guard let commit = change.commit else { return Report() }
    let problem: String
    var help: String
    var isRefused = false
    switch checkout.ancestry(of: change) {
    case .contains:
      guard commit.isDirty, !checkout.hasMade(change) else { return Report() }
      problem = "may lack the uncommitted changes"
      help = "check that they were committed since"
    case .unknown:
      problem = "has too little history to find the commit"
      help = "deploy from a full clone: `git fetch --unshallow`"
    case .lacks:
      problem = "lacks the commit"
      help = describeMissingCommits(upTo: commit)
      let rule = NodeRule.otherSet.rawValue
      let isWaived = plan.options.allowsDowngrade || plan.options.skippedRules.contains(rule)
      // If fleet.yaml states the sequence, a higher one says that the release is meant to follow.
      isRefused = !isWaived && (checkout.derivesVersionFromGit || fleet.hasOwnFlake)
      if isRefused {
        help +=
          "; pull or merge, then run `\(suggestions.retry)`; after a squash merge, or to drop it, run `\(suggestions.retry) --skip \(rule)`"
      }
    }
    let verb = nodes.count == 1 ? "runs" : "run"
    return Report(
      Diagnostic(
        CheckoutRules.stale, "this checkout \(problem) that \(nodes.abridged) \(verb): \(change.attribution)",
        at: nil, help: help, severity: isRefused ? nil : .warning, node: nodes[0].description))
  }

  /// Returns a text that lists the commits that the nodes would lose, or advises a fetch if git lacks them.
  private func describeMissingCommits(upTo commit: NodeChange.Commit) -> String {
    guard let lines = checkout.missingCommits(upTo: commit.id) else {
      return "git does not have that commit here: `git fetch` gets it once it is pushed"
    }
    let quotedLines = lines.map { "\"\($0.prefix(Self.commitLineLengthLimit))\"" }
    return "the nodes would lose: " + terminalSafe(quotedLines.abridged(to: Self.listedCommitLimit))
  }

  /// Warns if the node runs the same commit under a git tag that this checkout lacks.
  ///
  /// Two clones that name one commit differently would replace each other's release forever.
  private func missingTagFindings(for change: NodeChange, step: DeploymentStep) -> Report {
    guard checkout.derivesVersionFromGit, let commit = checkout.commit, !commit.isDirty,
      commit == change.commit, let version = step.targetRelease?.version,
      commit.matches(name: version), !commit.matches(name: change.to.version)
    else { return Report() }
    return step.node.finding(
      CheckoutRules.stale,
      message: "runs this commit as \(terminalSafe(change.to.version)), and this checkout lacks that tag",
      help: "run `git fetch --tags`; in CI, fetch the whole history", severity: .warning)
  }

  // MARK: Login keys

  /// Reports the first removed login key that each step would admit again by accident.
  private func readmittedKeyFindings(for steps: [DeploymentStep]) -> Report {
    guard !plan.options.skippedRules.contains(NodeRule.formerKey.rawValue) else { return Report() }
    var report = Report()
    var ancestryByRun: [String: Ancestry] = [:]
    for step in steps where step.bundlePreview?.refusals.contains(where: { $0.rule == .formerKey }) != true {
      for (label, removal) in readmittedKeys(of: step) {
        let ancestry = ancestryByRun[removal.run.id] ?? checkout.ancestry(of: removal)
        ancestryByRun[removal.run.id] = ancestry
        let isOlderRelease =
          step.rollbackTarget != nil || (step.targetRelease?.sequence ?? .max) < (removal.to.sequence ?? 0)
        // A checkout that includes the removal has added the key again on purpose.
        let includesRemoval =
          (ancestry == .contains && removal.commit?.isDirty == false)
          || (ancestry != .lacks && checkout.hasMade(removal))
        guard isOlderRelease || !includesRemoval else { continue }
        let isRefused = isOlderRelease || ancestry != .unknown
        report.merge(finding(forKey: label, removedBy: removal, step: step, isRefused: isRefused))
        break
      }
    }
    return report
  }

  /// Returns the finding that a step admits a removed login key: an error if `isRefused`, or else a warning.
  private func finding(
    forKey label: String, removedBy removal: NodeChange, step: DeploymentStep, isRefused: Bool
  ) -> Report {
    let error = NodeRefusal(
      .formerKey, "it admits the key \(terminalSafe(label)), which was removed \(removal.author)",
      help: step.rollbackTarget == nil
        ? "pull, or delete that key from `access`" : "deploy a later release instead")
    guard isRefused else {
      return step.node.finding(
        RolloutRules.refused, message: "gets a doubtful release: \(error.text)",
        help: "check that it is meant to come back", severity: .warning)
    }
    return step.node.finding(
      RolloutRules.refused, message: "refuses the release: \(error.text)",
      help: error.help(using: suggestions))
  }

  /// Returns the login keys of a step's release that were removed earlier, each with the change that did so.
  ///
  /// The rollback of a bundle has none, because the installer checks it.
  private func readmittedKeys(of step: DeploymentStep) -> [(label: String, removal: NodeChange)] {
    guard let history = step.answer?.history else { return [] }
    var keys: [(fingerprint: String, label: String)] = []
    if step.changesRelease, !plan.options.isResuming {
      keys = step.node.loginKeys.map { ($0.fingerprint, $0.label) }
    } else if let target = step.rollbackTarget, target.details == nil {
      keys = (history.deployment(of: target.release)?.logins ?? []).map { (fingerprint: $0, label: $0) }
    }
    return keys.compactMap { key in history.removal(ofLogin: key.fingerprint).map { (key.label, $0) } }
  }
}
