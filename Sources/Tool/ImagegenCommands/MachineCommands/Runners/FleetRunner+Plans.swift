internal import Deployment
internal import Diagnostics

/// The plans that are executed at once, without the steps of a rollout.
extension FleetRunner {
  /// Plans the removal or ejection of nodes, has the plan confirmed, and executes it.
  nonisolated(nonsending) func runRemoval(
    in deployment: FleetDeployment, makePlan: nonisolated(nonsending) () async throws -> any FinalPlan
  ) async throws -> Report {
    let plan = try await makePlan()
    report.merge(plan.report)
    let summary = PlanSummary(
      text: plan.text, json: plan.value, isExecutable: !plan.report.hasErrors && !plan.isEmpty)
    // Voters may have failed while the question was open.
    let decision = try await confirm(summary, for: deployment) { try await makePlan().report }
    guard decision.isAccepted else { return decision.errors }
    let findings = try await plan.carryOut(in: deployment, talk: session.rolloutTalk)
    if !findings.hasErrors { session.tell(plan.summary(deployment.next)) }
    return findings
  }

  /// Plans to copy secrets from the nodes into the secret store, has the plan confirmed, and executes it.
  nonisolated(nonsending) func recoverSecrets(from deployment: FleetDeployment, settings: DeploymentChoices)
    async throws -> Report
  {
    let plan = try await StoreRecovery(settings, of: deployment)
    let summary = PlanSummary(
      text: plan.text, json: plan.value, isExecutable: !plan.report.hasErrors && !plan.isEmpty)
    let decision = try await confirm(summary, for: deployment, recheck: { Report() })
    guard decision.isAccepted else { return plan.report }
    let findings = try await plan.carryOut(talk: session.rolloutTalk)
    if !findings.hasErrors {
      session.tell("done; commit or back up the secret store, then run `\(deployment.next.command(.deploy))`")
    }
    return findings
  }
}
