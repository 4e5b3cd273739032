internal import FleetAccess
internal import Bundles
internal import Diagnostics
internal import FleetModel
internal import NodeConnections
internal import RolloutPlanning

/// What speaks against a plan in the things that do not go back with a release: logins, packages and data.
struct DistributionCheck {
  let plan: DeploymentPlan
  let isInLab: Bool
  let suggestions: CommandSuggestions

  var report: Report {
    let steps: [DeploymentStep] = plan.orderedSteps
    var report: Report = exampleKeys(of: steps.filter { $0.action == .install }.map(\.node.profile))
    for step in steps where step.action == .upgrade && !step.node.profile.target.hasApt {
      report.merge(
        step.node.finding(
          RolloutRules.unsupported, message: "has no apt to upgrade with",
          help: step.node.system.upgradeHelp(for: step.node.name, suggestions: suggestions)))
    }
    for step in steps where step.action == .install { report.merge(otherNetworkTools(step)) }
    for step in steps {
      guard let target = step.rollbackTarget, let details = target.details else { continue }
      if let task = details.oneWayTasks.first {
        let cause: String = "the one-way task \(task) has run since \(target.release.version)"
        report.merge(refusal(.oneWay, cause, unless: "the earlier one works with today's data", step: step))
      }
      if let login = details.plan.granted.first {
        let cause: String =
          "\(target.release.version) admits a removed key as \(terminalSafe(login))"
        report.merge(refusal(.formerKey, cause, unless: "the key may log in again", step: step))
      }
    }
    return report
  }

  private func refusal(_ rule: NodeRule, _ cause: String, unless exception: String, step: DeploymentStep)
    -> Report
  {
    guard !plan.options.skippedRules.contains(rule.rawValue) else { return Report() }
    return step.node.finding(
      RolloutRules.refused, message: "refuses the rollback: \(rule.rawValue): \(cause)",
      help:
        "fix the release and run `\(suggestions.command(.deploy))`; if \(exception), run `\(suggestions.retry) --skip \(rule.rawValue)`"
    )
  }

  private func otherNetworkTools(_ step: DeploymentStep) -> Report {
    guard step.node.profile.hasNetworkFiles.value, let files = step.answer?.networkFiles, !files.isEmpty
    else { return Report() }
    // netplan starts systemd-networkd only while it has interfaces for it.
    let enable: String = suggestions.command(
      running: "systemctl enable systemd-networkd", on: step.node.name.description)
    return step.node.finding(
      HostRules.otherNetworkTool,
      message: "has `networkd: true`, but also configures its network in \(terminalSafe(files.abridged()))",
      help:
        "remove `networkd: true`; or after this rollout run `\(enable)`, and remove the profile's interfaces from there"
    )
  }

  private func exampleKeys(of nodes: [Node]) -> Report {
    guard !isInLab else { return Report() }
    let keys: [Sourced<String>] = nodes.flatMap { $0.nodeSystem.grantedLogins(of: $0) }.flatMap(
      \.keys)
    return Set(keys.filter { $0.value.contains(Admin.exampleKey) }.map(\.span)).reduce(into: Report()) {
      report, span in
      report.add(
        Diagnostic(
          StackRules.exampleKey, "this is the key of the examples", at: span,
          help: "replace it with your own public key"))
    }
  }
}
