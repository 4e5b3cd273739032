internal import Bundles
internal import Diagnostics
internal import FleetModel
internal import NodeConnections
internal import RolloutPlanning

/// What speaks against activating the NixOS systems of a plan.
struct ActivationCheck {
  let plan: DeploymentPlan
  let next: NextCommands

  var report: Report {
    plan.orderedSteps.reduce(into: Report()) { report, step in
      report.merge(findings(of: step))
      report.merge(doubts(about: step.node))
    }
  }

  private func findings(of step: DeploymentStep) -> Report {
    let node = step.node
    if step.changesSystem, let status = step.answer?.status, status.isOnTrial {
      return node.finding(
        RolloutRules.held, "has booted a system that is not confirmed",
        help:
          "wait until it has rebooted into the previous one in \(status.unconfirmed ?? 0) s, then run `\(next.again)`"
      )
    }
    guard let system = step.system else { return Report() }
    guard system.missingUnits.isEmpty else {
      return node.finding(
        ActivationRules.missingUnit, "would run a system without \(system.missingUnits.abridged())",
        help: "correct `existing-unit`, or enable the service in the node's NixOS configuration")
    }
    guard !step.isTrialBoot else { return Report() }
    guard system.inhibitors.isEmpty else {
      return node.finding(
        ActivationRules.inhibited, "cannot switch while it runs: \(system.inhibitors.abridged())",
        help: "run `\(next.dropping("reboot").again) --reboot needed`")
    }
    guard system.activation == nil else { return Report() }
    var finding = Diagnostic(
      ActivationRules.dryRun, "\(node.name) cannot tell what its new system restarts", at: nil,
      help: "fix the cause; if a check asks for a reboot, use --reboot always", node: node.name.description)
    finding.quotation = system.said.map(RolloutTalk.printable)
    return Report(finding)
  }

  /// A check of an existing unit may be wrong, or made for the next system. Its node may then well be a working voter.
  private func doubts(about node: DeploymentNode) -> Report {
    guard let survey = plan.survey, let status = survey[node.name]?.status,
      let service = status.services.first(where: { status.doubted.contains($0.unit) })
    else { return Report() }
    let message =
      "runs \(service.unit), which fails its health check before the update: \(service.reason ?? "")"
    for group in node.groups
    where survey.service(of: group, on: node) == .doubtful
      && !plan.choices.interrupted.contains(group.name.value)
    {
      // Voters that are down, and change, come first.
      let others = plan.nodes.count { voter in
        voter.name != node.name && group.voters.contains { $0.value == voter.name }
          && (survey.service(of: group, on: voter) != .down || plan.steps[voter.name] != nil)
      }
      guard others < group.majority else { continue }
      return node.finding(
        RolloutRules.majority, "\(message); group \(group.name.value) may not be able to spare it",
        help:
          "correct `health`, or run `\(next.again) --interrupt \(group.name.value)` to accept an interruption"
      )
    }
    return node.finding(
      RolloutRules.unhealthy, message,
      help: "correct `health` of the service, unless it is meant for the new system",
      severity: .warning)
  }
}
