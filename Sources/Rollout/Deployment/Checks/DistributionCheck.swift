internal import Bundles
internal import Diagnostics
internal import FleetAccess
internal import FleetModel
internal import NodeConnections
internal import RolloutPlanning

/// Checks the parts of a node that a rollback does not restore: logins, packages, the network setup and data.
struct DistributionCheck {
  let plan: DeploymentPlan
  let isInLab: Bool
  let suggestions: CommandSuggestions

  var report: Report {
    let steps = plan.orderedSteps
    var report = exampleKeyFindings(of: steps.filter { $0.action == .install }.map(\.node.profile))
    for step in steps where step.action == .upgrade && !step.node.profile.target.hasApt {
      report.merge(
        step.node.finding(
          RolloutRules.unsupported, message: "has no apt to upgrade with",
          help: step.node.system.upgradeHelp(for: step.node.name, suggestions: suggestions)))
    }
    for step in steps where step.action == .install { report.merge(networkToolFindings(of: step)) }
    for step in steps { report.merge(rollbackFindings(of: step)) }
    return report
  }

  /// Reports a rollback to a release that predates a one-way task, or that admits a removed login key.
  private func rollbackFindings(of step: DeploymentStep) -> Report {
    var report = Report()
    guard let target = step.rollbackTarget else { return report }
    if let task = (target.details?.oneWayTasks ?? step.systemPreview?.oneWayTasks)?.first {
      let cause = "the one-way task \(task) has run since \(target.release.version)"
      report.merge(
        rollbackError(
          for: step, rule: .oneWay, cause: cause, waiverCondition: "the earlier one works with today's data"))
    }
    if let login = target.details?.plan.granted.first {
      let what = login.contains(": SHA256:") ? "admits a removed key as" : "gives a removed right back to"
      let cause = "\(target.release.version) \(what) \(terminalSafe(login))"
      report.merge(
        rollbackError(for: step, rule: .formerKey, cause: cause, waiverCondition: "the key may log in again"))
    }
    return report
  }

  /// Returns the error for a rollback that breaks a rule, or an empty report if the operator has waived the
  /// rule.
  ///
  /// - Parameters:
  ///   - step: The step that rolls the node back.
  ///   - rule: The installer's rule that the step breaks.
  ///   - cause: The reason, for the message.
  ///   - waiverCondition: The condition under which the help suggests `--skip`.
  private func rollbackError(for step: DeploymentStep, rule: NodeRule, cause: String, waiverCondition: String)
    -> Report
  {
    guard !plan.options.skippedRules.contains(rule.rawValue) else { return Report() }
    return step.node.finding(
      RolloutRules.refused, message: "refuses the rollback: \(rule.rawValue): \(cause)",
      help:
        "fix the release and run `\(suggestions.command(.deploy))`; if \(waiverCondition), run `\(suggestions.retry) --skip \(rule.rawValue)`"
    )
  }

  /// Reports a node that gets systemd-networkd files while another tool also configures its network.
  private func networkToolFindings(of step: DeploymentStep) -> Report {
    guard step.node.profile.hasNetworkFiles.value, let files = step.answer?.networkFiles, !files.isEmpty
    else { return Report() }
    // netplan starts systemd-networkd only while it has interfaces for it.
    let enableCommand = suggestions.command(
      running: "systemctl enable systemd-networkd", on: step.node.name.description)
    return step.node.finding(
      HostRules.otherNetworkTool,
      message: "has `networkd: true`, but also configures its network in \(terminalSafe(files.abridged()))",
      help:
        "remove `networkd: true`; or after this rollout run `\(enableCommand)`, and remove the profile's interfaces from there"
    )
  }

  /// Reports logins that still have the public key of the examples, except in a lab.
  private func exampleKeyFindings(of nodes: [Node]) -> Report {
    guard !isInLab else { return Report() }
    let keys = nodes.flatMap { $0.nodeSystem.grantedKeys(of: $0) }
    let spans = Set(keys.filter { $0.value.contains(Admin.exampleKey) }.map(\.span))
    return spans.reduce(into: Report()) { report, span in
      report.add(
        Diagnostic(
          StackRules.exampleKey, "this is the key of the examples", at: span,
          help: "replace it with your own public key"))
    }
  }
}
