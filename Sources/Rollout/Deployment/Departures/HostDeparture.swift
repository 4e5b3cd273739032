internal import FleetAccess
internal import Bundles
internal import Diagnostics
internal import Encodings
internal import FleetModel
internal import NodeConnections
internal import RolloutPlanning
internal import SecretStore

/// Takes imagegen off one host that has answered, with or without its services.
struct HostDeparture: Sendable {
  let kind: DeparturePlan.Kind
  @Indirect private(set) var node: FleetNode
  /// `nil` if nothing of imagegen is there, or the node cannot tell.
  private(set) var plan: DeparturePlan?
  private(set) var report: Report = Report()

  init(
    _ kind: DeparturePlan.Kind, node: FleetNode, answer: NodeAnswer, in fleet: ConnectedFleet
  )
    async throws
  {
    (self.kind, self.node) = (kind, node)
    let suggestions: CommandSuggestions = fleet.suggestions
    guard answer.installer != nil || answer.identity != nil || answer.hasKeys || answer.departure != nil
    else { return }
    if answer.departure != kind { report = node.departureFindings(for: answer, suggestions: suggestions) }
    guard !report.hasErrors,
      let prerequisites = try NodePrerequisites.load(for: [node], store: fleet.secrets)[node.name]?.get()
    else {
      return
    }
    let said: (plan: DeparturePlan?, outcome: NodeShell.Outcome)
    do throws(ConnectionFailure) {
      said = try await fleet.shell.plan(
        kind, asking: prerequisites.replacesInstaller(of: answer) ? prerequisites.installer : [],
        on: node.host)
    } catch {
      report = node.finding(for: error, suggestions: suggestions)
      return
    }
    plan = said.plan
    guard plan == nil else { return }
    let refusal: NodeRefusal? = said.outcome.refusals.first
    // A departure has no --skip.
    let repair: String =
      "restore the file on the node, or roll out a new release with "
      + "`\(suggestions.command(.deploy, "--skip", NodeRule.edit.rawValue))`; then run `\(suggestions.retry)`"
    report = node.finding(
      RolloutRules.refused, message: "refuses to \(kind.rawValue) its release: \(said.outcome.message)",
      help: refusal?.rule == .edit
        ? repair : refusal?.help(using: suggestions) ?? "fix the cause, then run `\(suggestions.retry)`"
    )
  }

  /// The lines below its step in a plan.
  var details: String { (plan?.lines ?? []).map { "     \(terminalSafe($0))\n" }.joined() }

  func execute(context: ExecutionContext) async -> Report {
    guard plan != nil else { return Report() }
    context.log(kind == .remove ? "stops its services, and loses its release" : "gets plain files", on: node)
    return await node.reportingConnectionFailure(suggestions: context.suggestions) {
      () async throws(ConnectionFailure) in
      let outcome = try await context.progress.whileWaiting(on: node.name, for: "its services") {
        () throws(ConnectionFailure) in
        try await context.shell.depart(
          kind, run: context.runName.text, seconds: node.activationSeconds, on: node.host)
      }
      for warning in outcome.warnings { context.log(warning, on: node) }
      return context.findings(for: outcome, on: node, message: "has failed in `\(kind.rawValue)`")
    }
  }
}
