internal import Building
internal import CommandLineKit
internal import Deployment
internal import DiagnosticRendering
internal import Diagnostics
internal import Encodings
internal import FleetModel
internal import Host
internal import Labs
internal import Pipeline
internal import Profiles
internal import SecretKeeping
internal import SecretStore

/// `imagegen deploy`, and the other jobs on running nodes.
struct DeployCommand {
  private let session: Session
  private let options: DeployOptions
  private let registry: SourceRegistry
  /// What was found, and is not shown yet.
  private(set) var report: Report
  private(set) var plans: [JSONValue] = []

  private var asks: Bool { options.mayAsk && session.format == .text && HostQuestion.isPossible }

  nonisolated(nonsending) static func run(_ session: Session) async throws(CommandFailure) -> ExitStatus {
    let options = try DeployOptions(session.arguments) {
      (try? FleetSelection(profiles: session.profiles, operands: [$0], takesFleets: true, reading: .salvaging))
        != nil
    }
    session.note(options.notes)
    return try await options.job == .install ? InstallCommand.run(options, session) : run(options, session)
  }

  /// - Parameter installation: What an installation before it adds to the JSON document.
  nonisolated(nonsending) static func run(
    _ options: DeployOptions, _ session: Session, after installation: [JSONValue.Member]? = nil
  ) async throws(CommandFailure) -> ExitStatus {
    let command: DeployCommand = try await done(options, session, isWarned: installation != nil)
    try session.show(
      command.report, sources: command.registry,
      members: (installation ?? []) + [.init("plans", .array(command.plans))],
      isFitted: true)
    return command.report.rolloutStatus
  }

  /// Does the job, and leaves its last findings to the caller.
  ///
  /// - Parameter isWarned: Whether the operator has seen the profiles' warnings.
  nonisolated(nonsending) static func done(_ options: DeployOptions, _ session: Session, isWarned: Bool)
    async throws(CommandFailure) -> DeployCommand
  {
    let job: RolloutJob = options.job
    var selection = try options.operands.select(for: session)
    if job == .leaveClusters { selection = try selection.having(.members) }
    if options.isAboutSecrets { selection = try selection.having(.secrets) }
    if let variation = try options.variation() { selection.vary(variation.apply) }
    try options.check(fleets: selection.parts.count)
    for part in selection.parts { try LabCommand.requireHosts(of: part) }
    var command = DeployCommand(
      session: session, options: options, registry: selection.registry, report: selection.report.errors)
    if job.usesProfiles, !isWarned {
      command.report.merge(warnings(in: try session.warnings(of: selection)))
    }
    // Before the first of several fleets changes.
    for part in selection.parts where job.isRollout {
      command.report.merge(RolloutHook(part.context)?.report ?? Report())
    }
    for part in selection.parts where !command.report.hasErrors {
      if options.builds { command.report.merge(try await command.build(part)) }
      if command.report.hasErrors { break }
      let found = try await session.withNodes(
        of: part, verb: job.verb, words: options.words(for: part), decisions: options.decisions
      ) {
        deployment throws(CommandFailure) in
        try await command.carryOut(on: part, of: deployment)
      }
      command.report.merge(found)
    }
    return command
  }

  private nonisolated(nonsending) mutating func carryOut(
    on part: FleetSelection.Part, of deployment: FleetDeployment
  )
    async throws(CommandFailure) -> Report
  {
    let obstacles: Report = deployment.findings(againstRollbackOf: part.nodes)
    guard !obstacles.hasErrors else { return obstacles }
    report.merge(deployment.caveat)
    try await pin(options.pins, of: deployment)
    if options.job == .eject {
      let choices = try options.choices(for: deployment, nodes: part.nodes, jobs: session.jobs)
      return try await end(in: deployment) { () async throws(CommandFailure) in
        try await FleetEjection(choices, of: deployment)
      }
    }
    guard [.remove, .leaveClusters].contains(options.job), let word = options.operands.subjects.last else {
      return try await update(part.nodes, of: deployment, hook: RolloutHook(part.context))
    }
    let node = try deployment.node(word)
    guard part.nodes.contains(node.name) else {
      throw .usage(
        "--remove names \(word), and the operands do not", help: "run `\(imagegen: .remove, word)`")
    }
    let scope = options.removal
    return try await end(in: deployment) { () async throws(CommandFailure) in
      try await MemberRemoval(of: node, from: deployment, scope)
    }
  }

  private nonisolated(nonsending) func build(_ part: FleetSelection.Part) async throws(CommandFailure)
    -> Report
  {
    let fleet = part.context.fleet
    guard !fleet.hasOwnFlake else { return FleetChecking.report(on: part.nodes, in: part.context).errors }
    let secrets = FleetSecrets(fleet, profiles: part.context.profiles.folder)
    var report = secrets.findings(ofAbsent: session.secrets.folder(of: fleet.name.value))
    report.merge(part.context.shipping)
    guard !report.hasErrors else { return report }
    let built = try await FleetBuild(part, registry: registry, settings: BuildSettings(session)).run()
    report.merge(built.report.errors)
    report.merge(Self.warnings(in: built.report))
    return report
  }

  /// Without those that are left to `check`. A job runs the build steps that it needs, and no edit ends the warning of an
  /// app that can share its data with its twin.
  private static func warnings(in found: Report) -> Report {
    let silent: [Code] = [ShippingRules.notBuilt.code, OutageRules.sharedData.code]
    var report: Report = Report()
    for warning in found.only(.warning).diagnostics where !silent.contains(warning.code) {
      report.add(warning)
    }
    return report
  }

  private nonisolated(nonsending) mutating func update(
    _ nodes: [Name], of deployment: FleetDeployment, hook: RolloutHook?
  ) async throws(CommandFailure) -> Report {
    let choices = try options.choices(for: deployment, nodes: nodes, jobs: session.jobs)
    if !options.job.isRollout { return try await recover(choices, of: deployment) }
    session.note(deployment.notes(on: choices))
    var plan = try await deployment.plan(choices, isOffline: options.isOffline, talk: session.rolloutTalk)
    var offer = await deployment.pinOffer(plan)
    if asks, let pins = offer?.pins, let listing = offer?.listing {
      Console.say(listing + "\n")
      if Console.agrees("Pin them?") {
        try await pin(pins, of: deployment)
        plan = try await deployment.plan(choices, isOffline: false, talk: session.rolloutTalk)
        offer = nil
      }
    }
    let isPossible = !plan.report.hasErrors && !plan.isEmpty
    try show(plan.text(deployment.next), plan.value, isOffered: isPossible && !asks, of: deployment)
    if let offer { session.tell(offer.text) }
    if options.isAnswered, plan.isEmpty, !plan.report.hasErrors { try deployment.close(plan) }
    guard isPossible, options.isAnswered || asks else { return plan.report }
    report.merge(plan.report)
    if asks {
      guard try agrees(to: plan.text(deployment.next), of: deployment) else { return Report() }
      let changes = await deployment.changes(since: plan)
      guard !changes.hasErrors else { return changes }
    } else if session.format == .text, !report.diagnostics.isEmpty {
      // A warning may explain why the rollout fails.
      try session.show(report, sources: registry, isFitted: true)
      report = Report()
    }
    return try await carryOut(plan, of: deployment, hook: hook)
  }

  private nonisolated(nonsending) func pin(
    _ pins: [(node: String, fingerprint: String)], of deployment: FleetDeployment
  ) async throws(CommandFailure) {
    for pin in pins { try await deployment.pin(deployment.node(pin.node), fingerprint: pin.fingerprint) }
  }

  /// Asks the person at the terminal, who has to see the plan and its warnings first.
  private mutating func agrees(to plan: String, of deployment: FleetDeployment) throws(CommandFailure)
    -> Bool
  {
    if !HostTerminal.isTerminal(.standardOutput) {
      Console.say(text(plan, of: deployment))
    }
    try session.show(report, sources: registry, isFitted: true)
    report = Report()
    // After the rollout of an earlier fleet, Ctrl-C no longer ends the program.
    if !HostInterruption.isWanted, Console.agrees("Carry out this plan?"), !HostInterruption.isWanted {
      return true
    }
    session.tell("nothing was changed")
    return false
  }

  private nonisolated(nonsending) func carryOut(
    _ plan: DeploymentPlan, of deployment: FleetDeployment, hook: RolloutHook?
  ) async throws(CommandFailure) -> Report {
    let (start, talk) = (HostClock.milliseconds, session.talk(isTimed: true))
    let outcome: Result<(report: Report, summary: String), CommandFailure>
    do throws(CommandFailure) { outcome = .success(try await deployment.carryOut(plan, talk: talk)) } catch {
      outcome = .failure(error)
    }
    let seconds = (HostClock.milliseconds - start) / 1000
    if case .success(let done) = outcome, !done.report.hasErrors {
      session.tell("\(deployment.fleet.name.value): \(done.summary) in \(seconds) s")
    }
    let ending: Result<Report, CommandFailure> = outcome.map(\.report)
    guard let hook else { return try ending.get() }
    let result = await deployment.result(of: plan, ending: ending, seconds: seconds)
    var report = await hook.run(with: result, talk: talk)
    report.merge(try ending.get())
    return report
  }

  private nonisolated(nonsending) mutating func end(
    in deployment: FleetDeployment, _ planning: @Sendable () async throws(CommandFailure) -> any FinalPlan
  ) async throws(CommandFailure) -> Report {
    let plan = try await planning()
    var report = plan.report
    let isPossible = !report.hasErrors && !plan.isEmpty
    try show(plan.text, plan.value, isOffered: isPossible && !asks, of: deployment)
    guard isPossible, options.isAnswered || asks else { return report }
    if asks {
      self.report.merge(report)
      report = Report()
      guard try agrees(to: plan.text, of: deployment) else { return report }
      // Voters may have failed while the question was open.
      let current = try await planning()
      guard !current.report.hasErrors else { return current.report }
    }
    report.merge(try await plan.carryOut(in: deployment, talk: session.rolloutTalk))
    if !report.hasErrors { session.tell(plan.summary(deployment.next)) }
    return report
  }

  private nonisolated(nonsending) mutating func recover(
    _ choices: DeploymentChoices, of deployment: FleetDeployment
  )
    async throws(CommandFailure) -> Report
  {
    let recovery = try await StoreRecovery(choices, of: deployment)
    let isPossible = !recovery.report.hasErrors && !recovery.isEmpty
    try show(recovery.text, recovery.value, isOffered: isPossible && !asks, of: deployment)
    guard isPossible, options.isAnswered || asks else { return recovery.report }
    if asks, try !agrees(to: recovery.text, of: deployment) { return recovery.report }
    let report = try await recovery.carryOut(talk: session.rolloutTalk)
    if !report.hasErrors {
      session.tell("done; commit or back up the secret store, then run `\(deployment.next.command(.deploy))`")
    }
    return report
  }

  /// - Parameter isOffered: Whether `--yes` would carry it out.
  private mutating func show(
    _ plan: String, _ value: JSONValue, isOffered: Bool, of deployment: FleetDeployment
  ) throws(CommandFailure) {
    plans.append(value)
    guard session.format == .text else { return }
    let offer =
      isOffered && !options.isAnswered
      ? "nothing was changed; run `\(deployment.next.again) --yes` to do this\n" : ""
    try Console.print(text(plan + offer, of: deployment))
  }

  private func text(_ plan: String, of deployment: FleetDeployment) -> String {
    FittedText.of("\(deployment.fleet.name.value): " + plan)
  }
}
