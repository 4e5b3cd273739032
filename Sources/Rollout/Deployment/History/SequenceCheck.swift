internal import Bundles
internal import Diagnostics
internal import FleetAccess
internal import FleetModel
internal import Host
internal import NodeConnections
internal import RolloutPlanning

/// Checks that each release of a plan may follow the node's active one, given their sequences (the numbers that order
/// releases) and the checkouts that they come from.
struct SequenceCheck {
  let plan: DeploymentPlan
  let suggestions: CommandSuggestions

  /// The errors of all nodes, and the first warning of each kind.
  var report: Report {
    var report = Report()
    var warningCodes = Set<Code>()
    for step in plan.orderedSteps where step.action == .install {
      // A warning is about the release, so one node stands for all.
      for finding in findings(for: step).diagnostics
      where finding.severity == .error || warningCodes.insert(finding.code).inserted {
        report.add(finding)
      }
    }
    return report
  }

  /// Reports a step whose release is a downgrade, reuses the active sequence, or was rolled back before.
  private func findings(for step: DeploymentStep) -> Report {
    guard let answer = step.answer, let status = answer.status, let release = step.targetRelease,
      step.changesRelease, !step.node.identityFindings(for: answer).hasErrors
    else { return Report() }
    let origin = answer.history.origin
    let attribution = origin.map { "; \($0.to.version) was \($0.attribution)" } ?? ""
    if let sequence = release.sequence, sequence < status.floor, !plan.options.allowsDowngrade {
      let reason = "sequence \(sequence) is lower than \(status.floor), which was already active on this node"
      return releaseError(rule: .floor, message: reason + attribution, step: step)
    }
    if plan.checkout.derivesVersionFromGit, let origin, origin.to.sequence == release.sequence,
      let reason = describeLostWork(replacing: origin), !plan.options.allowsDowngrade
    {
      return releaseError(rule: .floor, message: reason + attribution, step: step)
    }
    guard let sequence = release.sequence, step.currentRelease?.sequence == sequence, step.isContentKnown,
      !plan.checkout.derivesVersionFromGit
    else { return rolledBackFindings(for: release, on: step.node, history: answer.history) }
    if let origin, isFromOtherProfiles(origin),
      !plan.options.skippedRules.contains(NodeRule.otherSet.rawValue)
    {
      let reason = "another checkout has deployed other content with sequence \(sequence)"
      return releaseError(rule: .otherSet, message: reason + attribution, step: step)
    }
    return step.node.finding(
      HistoryRules.sameSequence, message: "gets other content under the same sequence \(sequence)",
      help: "increase release.version and release.sequence in fleet.yaml for every change")
  }

  /// Reports that the node gets a release from which it was rolled back earlier.
  private func rolledBackFindings(for release: NodeStatus.Release, on node: FleetNode, history: NodeHistory)
    -> Report
  {
    guard let rollback = history.rollback(from: release) else { return Report() }
    let source = release.sequence == nil ? "flake" : "profiles"
    return node.finding(
      HistoryRules.takenBack,
      message: "gets \(release.version) again, which was rolled back \(rollback.author)",
      help: "fix or revert the change in the \(source) first, unless the release was not at fault")
  }

  /// Describes the commits or uncommitted edits of `change` that a node would lose to this checkout's release with the
  /// same sequence number. Returns `nil` if it loses none.
  ///
  /// A commit that this checkout has amended, and its own uncommitted changes, are meant to be replaced.
  private func describeLostWork(replacing change: NodeChange) -> String? {
    guard let deployed = change.commit, let local = plan.checkout.commit else { return nil }
    let git = plan.checkout.git
    if deployed.id != local.id, git.isAncestor(local.id, of: deployed.id) {
      return "the node runs a later commit"
    }
    guard !plan.checkout.hasMade(change) else { return nil }
    if deployed.isDirty { return "the node runs uncommitted changes of another checkout" }
    return git.isAncestor(deployed.id, of: local.id)
      ? nil : "the node runs a commit that this one does not include"
  }

  /// Returns whether another checkout made the change, from profiles that may differ from these.
  ///
  /// Two checkouts of one commit have the same profiles, even if their versions of imagegen build them
  /// differently.
  private func isFromOtherProfiles(_ change: NodeChange) -> Bool {
    let isSameCleanCommit = change.commit?.isDirty == false && change.commit == plan.checkout.commit
    return !plan.checkout.hasMade(change) && !isSameCleanCommit
  }

  /// Returns the error that the node refuses the release, worded like the installer's errors. The report is
  /// empty if the installer has already reported that rule.
  private func releaseError(rule: NodeRule, message: String, step: DeploymentStep) -> Report {
    guard step.bundlePreview?.refusals.contains(where: { $0.rule == rule }) != true else { return Report() }
    let error = NodeRefusal(
      rule, message, help: "merge that change if you lack it, and increase release.sequence in fleet.yaml")
    return step.node.finding(
      RolloutRules.refused, message: "refuses the release: \(error.text)",
      help: error.help(using: suggestions))
  }
}
