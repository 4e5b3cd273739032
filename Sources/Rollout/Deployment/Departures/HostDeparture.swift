internal import Bundles
internal import Diagnostics
internal import Encodings
internal import FleetAccess
internal import FleetModel
internal import NodeConnections
internal import RolloutPlanning
internal import SecretStore

/// Removes imagegen from one reachable host, with or without its services.
struct HostDeparture: Sendable {
  let kind: DeparturePlan.Kind
  @Indirect private(set) var node: FleetNode
  /// The installer's plan, or `nil` if imagegen is not on the host or planning has failed.
  private(set) var plan: DeparturePlan?
  /// The errors that prevent the departure.
  private(set) var report: Report = .init()

  /// Asks the installer on the node to plan a removal or an ejection, without executing it.
  init(_ kind: DeparturePlan.Kind, node: FleetNode, answer: NodeAnswer, in fleet: ConnectedFleet) async throws
  {
    self.kind = kind
    self.node = node
    let isManaged =
      answer.installer != nil || answer.identity != nil || answer.hasKeys || answer.departure != nil
    guard isManaged else { return }
    let suggestions = fleet.suggestions
    if answer.departure != kind { report = node.departureFindings(for: answer, suggestions: suggestions) }
    guard !report.hasErrors,
      let prerequisites = try NodePrerequisites.load(for: [node], store: fleet.secrets)[node.name]?.get()
    else { return }
    let installer = prerequisites.replacesInstaller(of: answer) ? prerequisites.installer : []
    do throws(ConnectionFailure) {
      let (plan, outcome) = try await fleet.shell.plan(kind, asking: installer, on: node.host)
      self.plan = plan
      if plan == nil {
        report = node.finding(
          RolloutRules.refused, message: "refuses to \(kind.rawValue) its release: \(outcome.message)",
          help: Self.help(for: outcome.refusals.first, suggestions: suggestions))
      }
    } catch {
      report = node.finding(for: error, suggestions: suggestions)
    }
  }

  /// Returns the help text for the error with which the installer has refused the departure.
  private static func help(for error: NodeRefusal?, suggestions: CommandSuggestions) -> String {
    guard error?.rule == .edit else {
      return error?.help(using: suggestions) ?? "fix the cause, then run `\(suggestions.retry)`"
    }
    // Unlike a rollout, a departure has no --skip.
    return "restore the file on the node, or roll out a new release with "
      + "`\(suggestions.command(.deploy, "--skip", NodeRule.edit.rawValue))`; then run `\(suggestions.retry)`"
  }

  /// The installer's plan as indented lines, which follow the host's step in the text of a plan.
  var details: String { (plan?.lines ?? []).map { "     \(terminalSafe($0))\n" }.joined() }

  /// Runs the removal or the ejection on the node, and returns its errors. Does nothing without a plan.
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
