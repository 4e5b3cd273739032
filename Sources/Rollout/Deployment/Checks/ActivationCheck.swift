internal import Bundles
internal import Diagnostics
internal import FleetAccess
internal import FleetModel
internal import NodeConnections
internal import RolloutPlanning

/// Checks that the NixOS systems of a plan can be activated.
struct ActivationCheck {
  let plan: DeploymentPlan
  let suggestions: CommandSuggestions

  var report: Report {
    plan.orderedSteps.reduce(into: Report()) { report, step in
      report.merge(activationFindings(of: step))
      report.merge(healthCheckFindings(of: step.node))
    }
  }

  /// Reports the first reason why a node cannot activate its new NixOS system: an unconfirmed boot, a missing unit, a
  /// change that needs a reboot, or a failed dry run.
  private func activationFindings(of step: DeploymentStep) -> Report {
    let node = step.node
    if step.changesSystem, let status = step.answer?.status, status.isOnTrial {
      return node.finding(
        RolloutRules.held, message: "has booted a system that is not confirmed",
        help:
          "wait until it has rebooted into the previous one in \(status.unconfirmed ?? 0) s, then run `\(suggestions.retry)`"
      )
    }
    guard let preview = step.systemPreview else { return Report() }
    guard preview.missingUnits.isEmpty else {
      return node.finding(
        ActivationRules.missingUnit, message: "would run a system without \(preview.missingUnits.abridged())",
        help: "correct `existing-unit`, or enable the service in the node's NixOS configuration")
    }
    guard !step.isTrialBoot else { return trialBootFindings(of: step) }
    guard preview.inhibitors.isEmpty else {
      return node.finding(
        ActivationRules.inhibited, message: "cannot switch while it runs: \(preview.inhibitors.abridged())",
        help: "run `\(suggestions.removingOption("reboot").retry) --reboot needed`")
    }
    guard preview.activation == nil else { return Report() }
    var finding = Diagnostic(
      ActivationRules.dryRun, "\(node.name) cannot tell what its new system restarts", at: nil,
      help: "fix the cause; if a check asks for a reboot, use --reboot always", node: node.name.description)
    finding.quotation = preview.said.map(terminalSafe)
    return Report(finding)
  }

  /// Reports a migration or a restore that must run between the starts of two units, which only a switch can arrange.
  /// The hold of a new installation outlasts the boot.
  private func trialBootFindings(of step: DeploymentStep) -> Report {
    let task = plan.tasks.first {
      $0.node.name == step.node.name && $0.usesStagedRelease && $0.awaitedUnits != nil
    }
    guard let task, !step.isHeld else { return Report() }
    return step.node.finding(
      RolloutRules.unsupported, message: "would boot its services before task \(task.task.name) has run",
      help: "run `\(suggestions.removingOption("reboot").retry)`; if the system needs a reboot, "
        + "deploy that change in a release of its own first")
  }

  /// Reports an existing unit that runs but fails its health check. It is an error if a group may need the
  /// node's vote.
  ///
  /// The check may be wrong, or written for the next system, so the node may still be a working voter.
  private func healthCheckFindings(of node: FleetNode) -> Report {
    guard let snapshot = plan.snapshot, let status = snapshot[node.name]?.status,
      let service = status.services.first(where: { status.doubted.contains($0.unit) })
    else { return Report() }
    let message =
      "runs \(service.unit), which fails its health check before the update: \(service.reason ?? "")"
    for group in node.groups
    where snapshot.serviceState(of: group, on: node) == .doubtful
      && !plan.options.interruptibleGroups.contains(group.name.value)
    {
      // A voter that is down counts if it has a step, because it is repaired first.
      let otherVoterCount = plan.nodes.count { voter in
        voter.name != node.name && group.voters.contains { $0.value == voter.name }
          && (snapshot.serviceState(of: group, on: voter) != .down || plan.steps[voter.name] != nil)
      }
      guard otherVoterCount < group.majority else { continue }
      return node.finding(
        RolloutRules.majority, message: "\(message); group \(group.name.value) may not be able to spare it",
        help:
          "correct `health`, or run `\(suggestions.retry) --interrupt \(group.name.value)` to accept an interruption"
      )
    }
    return node.finding(
      RolloutRules.unhealthy, message: message,
      help: "correct `health` of the service, unless it is meant for the new system",
      severity: .warning)
  }
}
