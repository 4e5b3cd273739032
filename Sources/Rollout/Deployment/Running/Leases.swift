internal import Diagnostics
internal import FleetModel
internal import NodeConnections
internal import RolloutPlanning
internal import SecretStore

/// The leases of a run: on the nodes that change, and on the other voters of their groups. Without those, two operators who
/// each update one node would take two voters at once.
struct Leases: Sendable {
  private let nodes: [DeploymentNode]
  private let survey: FleetSurvey
  private var supplies: [Name: Supplies] = [:]

  /// Fails if this host lacks what one of the nodes needs, such as the installer of its architecture.
  init(changing: [DeploymentNode], among all: [DeploymentNode], survey: FleetSurvey, _ secrets: SecretFolder)
    throws(CommandFailure)
  {
    let names = Set(changing.map(\.name))
    let voters = Set(changing.flatMap(\.groups).flatMap(\.voters).map(\.value))
    nodes = all.filter { node in
      guard let answer = survey[node.name] else { return false }
      return names.contains(node.name) || voters.contains(node.name) && answer.isSetUp
    }
    self.survey = survey
    for (name, found) in Supplies.each(for: nodes, secrets).sorted(by: { $0.key < $1.key }) {
      supplies[name] = try found.get()
    }
  }

  /// Does the work while it holds and renews the leases.
  func holding(_ context: RunContext, _ work: () async -> Report) async -> Report {
    // No node gets an installer while one of the machines is not what its profile says.
    var report = Report()
    for node in nodes { report.merge(survey[node.name].map(node.identityFindings) ?? Report()) }
    guard !report.hasErrors else { return report }
    // One node first: of two runs that start together, one then gets all leases.
    for part in [nodes.prefix(1), nodes.dropFirst()] where !report.hasErrors {
      report = await context.each(Array(part)) { node throws(ConnectionFailure) in
        try await context.talk.waiting(node.name, for: "its lease") { () throws(ConnectionFailure) in
          try await take(node, context)
        }
      }
    }
    if !report.hasErrors {
      let renewal = Task { await renew(context) }
      report.merge(await work())
      renewal.cancel()
      await renewal.value
    }
    let released = await FleetSurvey.each(nodes) {
      (try? await context.shell.run(context.lease($0, seconds: nil), on: $0.host)) != nil
    }
    if released.values.allSatisfy(\.self) { context.name.forget() }
    return report
  }

  private func take(_ node: DeploymentNode, _ context: RunContext) async throws(ConnectionFailure) -> Report {
    guard let planned = survey[node.name], let supplies = supplies[node.name] else { return Report() }
    let report = try await supplies.bring(to: node, planned, context)
    guard !report.hasErrors else { return report }
    let (held, active) = try await context.shell.activeRelease(after: context.holding(node), on: node.host)
    guard held.isDone else { return context.refusal(ofLease: held, node) }
    // Only now can nothing else change the node. One that has said whose it is need not be described again.
    if node.system.needsInstaller, planned.identity != nil, let id = planned.status?.release?.id, active == id
    {
      return report
    }
    // An older installer did not name its fleet.
    let answer = try await context.shell.ask(node.host, node.shortQuestion)
    guard answer.status?.release?.id == planned.status?.release?.id else {
      return node.finding(
        RolloutRules.held, "has changed since the plan was made", help: "run `\(context.next.again)`")
    }
    return node.identityFindings(answer)
  }

  private func renew(_ context: RunContext) async {
    while (try? await Task.sleep(for: .seconds(context.leaseSeconds / 4))) != nil {
      _ = await FleetSurvey.each(nodes) { try? await context.hold($0) }
    }
  }
}

extension RunContext {
  /// How long other operators wait for a run that has died.
  fileprivate var leaseSeconds: Int { 2 * min(choices.confirmWithin ?? 120, 120) }

  /// Takes or renews the lease of a node.
  func hold(_ node: DeploymentNode) async throws(ConnectionFailure) -> Report {
    refusal(ofLease: try await shell.run(holding(node), on: node.host), node)
  }

  /// The command for that.
  func holding(_ node: DeploymentNode) -> NodeCommand { lease(node, seconds: leaseSeconds) }

  func refusal(ofLease outcome: NodeShell.Outcome, _ node: DeploymentNode) -> Report {
    refusal(outcome, node, "is not free")
  }

  fileprivate func lease(_ node: DeploymentNode, seconds: Int?) -> NodeCommand {
    .hold(name.text, seconds: seconds, hasInstaller: node.system.needsInstaller)
  }
}
