internal import Bundles
internal import Diagnostics
internal import FleetAccess
internal import FleetModel
internal import NodeConnections
internal import RolloutPlanning
internal import SecretStore

/// The third stage of planning: runs every check before a rollout. An error in any of them refuses the plan.
struct PlanChecker {
  let plan: DeploymentPlan
  let facts: PlanFacts

  private var fleet: Fleet { facts.fleet.model }
  private var suggestions: CommandSuggestions { facts.fleet.suggestions }

  /// Runs the checks, and returns their findings in order. A checkout that the nodes do not trust has no
  /// steps to check.
  func run() -> Report {
    var reports = [facts.previousRollout.warnings, facts.removals.warnings, facts.trustFindings]
    if facts.isTrusted { reports += runChecks() }
    reports.append(facts.nixWarnings)
    return reports.reduce(into: Report()) { $0.merge($1) }
  }

  /// Returns the findings of each check. To add a check, add a line to this list.
  ///
  /// If NixOS systems must be built, the checks also run once before that, without system previews and data facts.
  private func runChecks() -> [Report] {
    let nodeFindings = NodeStateCheck(plan: plan, suggestions: suggestions, runName: facts.runName).report
    let sequenceFindings = SequenceCheck(plan: plan, suggestions: suggestions).report
    let availability = AvailabilityCheck(plan: plan, fleet: fleet, suggestions: suggestions)
    return [
      checkReplacedAuthorities(),
      facts.releaseFindings,
      facts.lockoutFindings,
      OwnFlakeCheck(skippedRules: plan.options.skippedRules, suggestions: suggestions).report(
        on: plan.steps.values),
      checkDependencyCycle(),
      facts.systemBuildFindings,
      nodeFindings,
      availability.quorumFindings(after: nodeFindings),
      sequenceFindings,
      checkCheckout(after: sequenceFindings),
      ActivationCheck(plan: plan, suggestions: suggestions).report,
      NextBootCheck(plan: plan, suggestions: suggestions).report,
      KeptLineCheck(plan: plan, suggestions: suggestions).report,
      MoveCheck(plan).report(in: fleet, suggestions: suggestions),
      checkNewAddresses(),
      availability.newGroupFindings,
      availability.lastNodeFindings,
      SecretCheck(plan: plan, fleet: fleet, suggestions: suggestions).report,
      NodeStateCheck.placeholderFindings(of: plan.nodes),
      checkLeaders(),
      DistributionCheck(plan: plan, isInLab: facts.fleet.secrets.isOfLab, suggestions: suggestions).report,
      OneWayTaskCheck(plan: plan, suggestions: suggestions).report,
      checkData(),
      HomeCheck(plan: plan, suggestions: suggestions).report,
    ]
  }

  /// Reports unselected nodes that a new CA would cut off.
  private func checkReplacedAuthorities() -> Report {
    let namedNodes = plan.options.nodes.union(plan.options.excludedNodes)
    return plan.keyHandover.authorities.reduce(into: Report()) { report, authority in
      let omittedNodes = facts.fleet.nodes.filter { node in
        node.secrets.file(ofAuthority: authority.name) != nil && !namedNodes.contains(node.name)
      }.map(\.name)
      guard !omittedNodes.isEmpty else { return }
      report.add(
        Diagnostic(
          SecretRules.unfinishedRekeying,
          "CA \(authority.name) was replaced, which \(omittedNodes.abridged) must follow in the same run",
          at: nil,
          help: "run `\(suggestions.command(.deploy))`; leave out a node that is down with --without",
          severity: .error))
    }
  }

  /// Reports nodes that require each other's services, so that no order satisfies them all.
  private func checkDependencyCycle() -> Report {
    guard plan.hasDependencyCycle, !plan.steps.isEmpty else { return Report() }
    return Report(
      Diagnostic(
        StackRules.circle, "nodes require each other's services, so the rollout cannot follow `requires`",
        at: nil,
        help: "move a service to another node, or name the nodes that should change first"))
  }

  /// Reports an outdated git checkout, except for nodes that already refuse the release for its sequence number.
  private func checkCheckout(after sequenceFindings: Report) -> Report {
    let refusedSteps = plan.orderedSteps.filter { step in
      step.bundlePreview?.refusals.contains { $0.rule == .floor } == true
    }
    let refusingNodes =
      sequenceFindings.errors.diagnostics.compactMap(\.node) + refusedSteps.map(\.node.name.description)
    return CheckoutCheck(
      plan: plan, fleet: fleet, suggestions: suggestions, refusingNodes: Set(refusingNodes)
    )
    .report
  }

  /// Reports new addresses in the profiles that their machines do not have.
  private func checkNewAddresses() -> Report {
    plan.moves.newAddresses.reduce(into: Report()) { report, address in
      report.merge(
        NewAddressCheck(newAddress: address, plan: plan, fleet: fleet, suggestions: suggestions).report)
    }
  }

  /// Reports services that have no leader, or several.
  private func checkLeaders() -> Report {
    plan.snapshot.map { LeaderCheck(facts.fleet, snapshot: $0).report } ?? Report()
  }

  /// Reports services that would lack their data. It reports nothing until the data directories have been
  /// inspected.
  private func checkData() -> Report {
    facts.data == nil ? Report() : DataCheck(plan: plan, fleet: facts.fleet).report
  }
}
