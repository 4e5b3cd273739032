internal import Bundles
public import Diagnostics
public import Encodings
internal import FleetModel
internal import NodeConnections
internal import RolloutPlanning
internal import SecretStore

/// A plan that ends a node's part in its fleet.
public protocol FinalPlan: Sendable {
  /// What speaks against it.
  var report: Report { get }
  /// For people, after the fleet's name.
  var text: String { get }
  /// For programs.
  var value: JSONValue { get }
  /// Whether there is nothing to do.
  var isEmpty: Bool { get }
  /// What was done and what to do next, once it was carried out.
  func summary(_ next: NextCommands) -> String
  /// Does it.
  func carryOut(in deployment: FleetDeployment, talk: RolloutTalk) async throws(CommandFailure) -> Report
}

/// Takes imagegen off one host that has answered, with or without its services.
struct HostDeparture: Sendable {
  let kind: DeparturePlan.Kind
  @Indirect private(set) var node: DeploymentNode
  /// `nil` if nothing of imagegen is there, or the node cannot tell.
  private(set) var plan: DeparturePlan?
  private(set) var report: Report = Report()

  init(
    _ kind: DeparturePlan.Kind, _ node: DeploymentNode, _ answer: NodeAnswer, in deployment: FleetDeployment
  )
    async throws(CommandFailure)
  {
    (self.kind, self.node) = (kind, node)
    let next: NextCommands = deployment.next
    guard answer.installer != nil || answer.identity != nil || answer.hasKeys || answer.departure != nil
    else { return }
    if answer.departure != kind { report = node.departureFindings(answer, next) }
    guard !report.hasErrors,
      let supplies = try Supplies.each(for: [node], deployment.secrets)[node.name]?.get()
    else {
      return
    }
    let said: (plan: DeparturePlan?, outcome: NodeShell.Outcome)
    do throws(ConnectionFailure) {
      said = try await deployment.shell.plan(
        kind, asking: supplies.replacesInstaller(of: answer) ? supplies.installer : [], on: node.host)
    } catch {
      report = node.finding(error, next)
      return
    }
    plan = said.plan
    guard plan == nil else { return }
    let refusal: NodeRefusal? = said.outcome.refusals.first
    // A departure has no --skip.
    let repair: String =
      "restore the file on the node, or roll out a new release with "
      + "`\(next.command(.deploy, "--skip", NodeRule.edit.rawValue))`; then run `\(next.again)`"
    report = node.finding(
      RolloutRules.refused, "refuses to \(kind.rawValue) its release: \(said.outcome.message)",
      help: refusal?.rule == .edit ? repair : refusal?.help(next) ?? "fix the cause, then run `\(next.again)`"
    )
  }

  /// The lines below its step in a plan.
  var details: String { (plan?.lines ?? []).map { "     \(RolloutTalk.printable($0))\n" }.joined() }

  func carryOut(_ context: RunContext) async -> Report {
    guard plan != nil else { return Report() }
    context.tell(node, kind == .remove ? "stops its services, and loses its release" : "gets plain files")
    return await node.attempt(context.next) { () async throws(ConnectionFailure) in
      let outcome = try await context.talk.waiting(node.name, for: "its services") {
        () throws(ConnectionFailure) in
        try await context.shell.depart(
          kind, run: context.name.text, seconds: node.activationSeconds, on: node.host)
      }
      for warning in outcome.warnings { context.tell(node, warning) }
      return context.refusal(outcome, node, "has failed in `\(kind.rawValue)`")
    }
  }
}

extension DeploymentNode {
  /// Says if a departure was interrupted.
  func departureFindings(_ answer: NodeAnswer, _ next: NextCommands) -> Report {
    guard let kind = answer.departure else { return Report() }
    return finding(
      DepartureRules.unfinished, "was interrupted in `\(kind.rawValue)`",
      help: "run `\(kind == .remove ? next.remove("\(name)") : next.eject("\(name)"))` to finish that")
  }
}

extension FleetDeployment {
  /// The nodes whose leases a departure may take. That brings the installer, which must not return to a host that it has left.
  func managedNodes(_ survey: FleetSurvey, with changing: [DeploymentNode]) -> [DeploymentNode] {
    nodes.filter { node in
      survey[node.name]?.status?.release != nil || changing.contains { $0.name == node.name }
    }
  }
}
