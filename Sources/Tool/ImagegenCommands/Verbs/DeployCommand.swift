internal import Building
internal import CommandLineKit
internal import Deployment
internal import DiagnosticRendering
internal import Diagnostics
internal import Encodings
internal import FleetModel
internal import Host
internal import Pipeline
internal import Profiles
internal import SecretKeeping
internal import SecretStore

/// `imagegen deploy` and `imagegen rollback`: releases on running nodes.
struct DeployCommand {
  private let session: Session
  private let options: DeployOptions
  private var plans: [JSONValue] = []

  nonisolated(nonsending) static func run(_ session: Session) async throws(CommandFailure) -> ExitStatus {
    let options = try DeployOptions(session.arguments) {
      (try? FleetSelection(profiles: session.profiles, operands: [$0], takesFleets: true)) != nil
    }
    var command = DeployCommand(session: session, options: options)
    var selection = try options.nodes.select(in: session.profiles)
    if options.removed != nil { selection = try selection.having(.members) }
    if options.secrets.isAboutSecrets { selection = try selection.having(.secrets) }
    try options.check(fleets: selection.parts.count)
    var report = selection.report.errors
    for part in selection.parts where !report.hasErrors {
      if options.builds, part.context.fleet.hasOwnFlake {
        report.merge(FleetChecking.report(on: part.nodes, in: part.context).errors)
        if report.hasErrors { break }
      } else if options.builds {
        let secrets = FleetSecrets(part.context.fleet, profiles: part.context.profiles.folder)
        report.merge(secrets.findings(ofAbsent: session.secrets.folder(of: part.context.fleet.name.value)))
        if report.hasErrors { break }
        let built = try await FleetBuild(part, registry: selection.registry, settings: BuildSettings(session))
          .run()
        // Of the warnings, only those about certificates and lost secrets concern a rollout.
        for finding in built.report.diagnostics
        where finding.severity == .error || finding.name.hasPrefix("certificate-")
          || finding.name == "last-copy"
        {
          report.add(finding)
        }
        if report.hasErrors { break }
      }
      let found = try await session.withNodes(
        of: part, words: options.words(for: part.context.fleet), decisions: options.decisions
      ) {
        deployment throws(CommandFailure) in
        for pin in options.pins {
          try await deployment.pin(deployment.node(pin.node), fingerprint: pin.fingerprint)
        }
        guard let word = options.removed else { return try await command.update(part.nodes, of: deployment) }
        let node = try deployment.node(word)
        guard part.nodes.contains(node.name) else {
          throw .usage(
            "--remove names \(word), and the operands do not", help: "name the fleet instead of a node")
        }
        return try await command.remove(node, from: deployment)
      }
      report.merge(found)
    }
    try session.show(report, sources: selection.registry, members: [.init("plans", .array(command.plans))])
    return report.rolloutStatus
  }

  private nonisolated(nonsending) mutating func update(_ nodes: [Name], of deployment: FleetDeployment)
    async throws(CommandFailure) -> Report
  {
    let choices = try options.choices(for: deployment, nodes: nodes, jobs: session.jobs)
    if options.secrets.recovers { return try await recover(choices, of: deployment) }
    let plan = try await deployment.plan(choices, isOffline: options.isOffline, talk: session.rolloutTalk)
    let isPossible = !plan.report.hasErrors && !plan.isEmpty
    try show(plan.text, plan.value, isPossible: isPossible, of: deployment)
    if let offer = await deployment.pinOffer(plan) { session.tell(offer) }
    var report = plan.report
    if options.isAnswered, plan.isEmpty, !report.hasErrors { try deployment.close(plan) }
    guard options.isAnswered, isPossible else { return report }
    let start = HostClock.milliseconds
    report.merge(try await deployment.carryOut(plan, talk: session.rolloutTalk))
    let seconds = (HostClock.milliseconds - start) / 1000
    if !report.hasErrors { session.tell("\(deployment.fleet.name.value): \(plan.summary) in \(seconds) s") }
    return report
  }

  private nonisolated(nonsending) mutating func remove(
    _ node: DeploymentNode, from deployment: FleetDeployment
  ) async throws(CommandFailure) -> Report {
    let removal = try await MemberRemoval(of: node, from: deployment)
    var report = removal.report
    try show(removal.text, removal.value, isPossible: !report.hasErrors, of: deployment)
    guard options.isAnswered, !report.hasErrors else { return report }
    report.merge(try await removal.carryOut(in: deployment, talk: session.rolloutTalk))
    if !report.hasErrors {
      session.tell(
        "removed \(node.name); delete it from the profiles or replace its machine, then run `\(deployment.next.command("deploy"))`"
      )
    }
    return report
  }

  private nonisolated(nonsending) mutating func recover(
    _ choices: DeploymentChoices, of deployment: FleetDeployment
  )
    async throws(CommandFailure) -> Report
  {
    let recovery = try await StoreRecovery(choices, of: deployment)
    let isPossible = !recovery.report.hasErrors && !recovery.isEmpty
    try show(recovery.text, recovery.value, isPossible: isPossible, of: deployment)
    guard options.isAnswered, isPossible else { return recovery.report }
    let report = try await recovery.carryOut(talk: session.rolloutTalk)
    if !report.hasErrors {
      session.tell("done; commit or back up the store, then run `\(deployment.next.command("deploy"))`")
    }
    return report
  }

  private mutating func show(
    _ text: String, _ value: JSONValue, isPossible: Bool, of deployment: FleetDeployment
  ) throws(CommandFailure) {
    plans.append(value)
    guard session.format == .text else { return }
    let offer =
      isPossible && !options.isAnswered
      ? "nothing was changed; run `\(deployment.next.again) --yes` to do this\n" : ""
    try Console.print("\(deployment.fleet.name.value): " + text + offer)
  }
}
