internal import FleetAccess
internal import Bundles
internal import Diagnostics
internal import FleetModel
internal import Host
internal import NodeConnections
internal import RolloutPlanning

/// Holds the releases of a plan against what the nodes ran, and who brought that.
struct SequenceCheck {
  let plan: DeploymentPlan
  let suggestions: CommandSuggestions

  var report: Report {
    var (report, warned) = (Report(), Set<Code>())
    for step in plan.orderedSteps where step.action == .install {
      // A warning is about the release, so one node stands for all.
      for finding in findings(of: step).diagnostics
      where finding.severity == .error || warned.insert(finding.code).inserted {
        report.add(finding)
      }
    }
    return report
  }

  private func findings(of step: DeploymentStep) -> Report {
    guard let answer = step.answer, let status = answer.status, let release = step.targetRelease,
      step.changesRelease, !step.node.identityFindings(for: answer).hasErrors
    else { return Report() }
    let origin = answer.history.origin
    let credit = origin.map { "; \($0.to.version) was \($0.attribution)" } ?? ""
    if let sequence = release.sequence, sequence < status.floor, !plan.options.allowsDowngrade {
      return refusal(
        .floor,
        "sequence \(sequence) is lower than \(status.floor), which was already active on this node\(credit)",
        step: step)
    }
    if plan.checkout.derivesVersionFromGit, let origin, origin.to.sequence == release.sequence,
      let problem = loss(of: origin), !plan.options.allowsDowngrade
    {
      return refusal(.floor, problem + credit, step: step)
    }
    guard let sequence = release.sequence, step.currentRelease?.sequence == sequence, step.isContentKnown,
      !plan.checkout.derivesVersionFromGit
    else {
      guard let rollback = answer.history.rollback(from: release) else { return Report() }
      return step.node.finding(
        HistoryRules.takenBack,
        message: "gets \(release.version) again, which was rolled back \(rollback.author)",
        help:
          "fix or revert the change in the \(release.sequence == nil ? "flake" : "profiles") first, unless the release was not at fault"
      )
    }
    if let origin, isForeign(origin), !plan.options.skippedRules.contains(NodeRule.otherSet.rawValue) {
      return refusal(
        .otherSet, "another checkout has deployed other content with sequence \(sequence)\(credit)",
        step: step)
    }
    return step.node.finding(
      HistoryRules.sameSequence, message: "gets other content under the same sequence \(sequence)",
      help: "increase release.version and release.sequence in fleet.yaml for every change")
  }

  /// What the node would lose to a release from git with the same sequence. A commit that this checkout has amended, and its
  /// own uncommitted changes, are meant to go.
  private func loss(of change: NodeChange) -> String? {
    guard let theirs = change.commit, let ours = plan.checkout.commit else { return nil }
    let git = plan.checkout.git
    if theirs.id != ours.id, git.isAncestor(ours.id, of: theirs.id) { return "the node runs a later commit" }
    guard !plan.checkout.hasMade(change) else { return nil }
    if theirs.isDirty { return "the node runs uncommitted changes of another checkout" }
    return git.isAncestor(theirs.id, of: ours.id)
      ? nil : "the node runs a commit that this one does not include"
  }

  /// Two checkouts of one commit have the same profiles, even if their versions of imagegen build them differently.
  private func isForeign(_ change: NodeChange) -> Bool {
    !plan.checkout.hasMade(change)
      && (change.commit?.isDirty != false || change.commit != plan.checkout.commit)
  }

  /// In the installer's form, unless that has said it.
  private func refusal(_ rule: NodeRule, _ message: String, step: DeploymentStep) -> Report {
    guard step.bundlePreview?.refusals.contains(where: { $0.rule == rule }) != true else { return Report() }
    let refusal = NodeRefusal(
      rule, message, help: "merge that change if you lack it, and increase release.sequence in fleet.yaml")
    return step.node.finding(
      RolloutRules.refused, message: "refuses the release: \(refusal.text)",
      help: refusal.help(using: suggestions))
  }
}
