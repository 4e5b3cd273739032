internal import Deployment
internal import Diagnostics
internal import FleetAccess

/// The plans that are executed at once, without the steps of a rollout.
extension FleetRunner {
  /// Plans the removal or ejection of nodes, has the plan confirmed, and executes it.
  nonisolated(nonsending) func runRemoval(
    in connectedFleet: ConnectedFleet,
    makePlan: nonisolated(nonsending) () async throws -> any DecommissionPlan
  ) async throws -> Report {
    let plan = try await makePlan()
    report.merge(plan.report)
    let summary = PlanSummary(
      text: plan.text, json: plan.json, isExecutable: !plan.report.hasErrors && !plan.isEmpty)
    // Voters may have failed while the question was open.
    let decision = try await confirm(summary, for: connectedFleet) { try await makePlan().report }
    guard decision.isAccepted else { return decision.errors }
    let findings = try await plan.execute(
      with: Deployer(fleet: connectedFleet), progress: session.progressLog)
    if !findings.hasErrors { session.tell(plan.summary(suggestions: connectedFleet.suggestions)) }
    return findings
  }

  /// Plans to copy secrets from the nodes into the secret store, has the plan confirmed, and executes it.
  nonisolated(nonsending) func recoverSecrets(
    from connectedFleet: ConnectedFleet, settings: DeploymentOptions
  )
    async throws -> Report
  {
    let plan = try await StoreRecovery(options: settings, fleet: connectedFleet)
    let summary = PlanSummary(
      text: plan.text, json: plan.json, isExecutable: !plan.report.hasErrors && !plan.isEmpty)
    let decision = try await confirm(summary, for: connectedFleet, recheck: { Report() })
    guard decision.isAccepted else { return plan.report }
    let findings = try await plan.execute(
      with: Deployer(fleet: connectedFleet), progress: session.progressLog)
    if !findings.hasErrors {
      session.tell(
        "done; commit or back up the secret store, then run `\(connectedFleet.suggestions.command(.deploy))`")
    }
    return findings
  }
}
