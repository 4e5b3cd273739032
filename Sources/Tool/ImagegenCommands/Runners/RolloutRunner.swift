internal import Building
internal import Deployment
internal import DiagnosticRendering
internal import Diagnostics
internal import FleetAccess
internal import FleetModel
internal import Host
internal import Pipeline
internal import Profiles
internal import ProgramSources
internal import SecretKeeping
internal import SecretStore

/// Builds, plans, confirms and executes a command's rollout, one fleet after the other.
struct RolloutRunner {
  private let command: any RolloutCommand
  private let fleets: FleetRunner

  /// The letters in front of the codes of all rules about secrets and certificates.
  private static let secretRuleFamily: String = "CE"

  private var session: Session { fleets.session }
  private var consent: ConsentOptions { command.planning.consent }

  /// Runs the rollout of each fleet until one fails, and returns the runner that holds the result for printing.
  ///
  /// - Parameter reportsProfileWarnings: Pass false if the operator has seen these warnings already.
  nonisolated(nonsending) static func run(
    _ command: any RolloutCommand, in session: Session, reportsProfileWarnings: Bool = true
  ) async throws -> FleetRunner {
    let buildsSystems =
      command.payload.needsBuild && command.payload != .secrets && !command.planning.isOffline
    let selection =
      buildsSystems
      ? try MissingLocks(session: session, consent: command.planning.consent).writeAndReload {
        try command.selectFleets(in: session)
      } : try command.selectFleets(in: session)
    let fleets = try FleetRunner(
      session: session, selection: selection, consent: command.planning.consent, pins: command.rollout.pins)
    if command.payload != .nothing, reportsProfileWarnings {
      fleets.report.merge(relevantWarnings(in: try session.warnings(of: selection)))
    }
    // All hooks are checked before the first fleet changes.
    for part in selection.parts {
      if let hook = RolloutHook(part.context) { fleets.report.merge(hook.executableFindings) }
    }
    let runner = RolloutRunner(command: command, fleets: fleets)
    for part in selection.parts where !fleets.report.hasErrors {
      var isBuildOutdated = false
      if command.payload.needsBuild, !command.planning.isOffline {
        let findings = try await runner.buildNodes(of: part)
        isBuildOutdated = findings.hasErrors
        fleets.report.merge(command.payload == .secrets ? sparingSecrets(from: findings) : findings)
      }
      try await fleets.withConnectedFleet(of: part, offering: command.repeatedCommand(for: part)) { fleet in
        try await runner.updateNodes(of: part, in: fleet, isBuildOutdated: isBuildOutdated)
      }
    }
    return fleets
  }

  /// Returns a report's warnings, except for the two that only `check` shows.
  ///
  /// A rollout runs the build steps that it needs, and no edit ends the warning about an app that can share its data
  /// with the second instance that `try-first` starts.
  private static func relevantWarnings(in report: Report) -> Report {
    let omittedCodes = [ShippingRules.notBuilt.code, OutageRules.sharedData.code]
    return report.only(.warning).filter { !omittedCodes.contains($0.code) }
  }

  /// Returns a build's findings for a rollout that sends only secrets, which an error in the release does not stop.
  ///
  /// A profile that is not understood still stops it, when the nodes are loaded.
  private static func sparingSecrets(from findings: Report) -> Report {
    findings.settingSeverity(to: .warning) {
      $0.severity == .error && ($0.stopsOnlyReleases || $0.code.family != secretRuleFamily)
    }
  }

  /// Builds the selected nodes of a fleet and returns the findings. A fleet with its own flake is only checked.
  private nonisolated(nonsending) func buildNodes(of part: FleetSelection.Part) async throws -> Report {
    let fleet = part.context.fleet
    guard !fleet.hasOwnFlake else { return FleetChecking.report(on: part.nodes, in: part.context).errors }
    let secrets = FleetSecrets(fleet, profiles: part.context.profiles.folder)
    var report = secrets.findings(ofAbsent: session.secrets.folder(of: fleet.name.value))
    report.merge(part.context.shipping)
    let excusedErrors = fleets.selection.report.filter(\.stopsOnlyReleases)
    report.merge(excusedErrors.settingSeverity(to: .error) { _ in true })
    guard !report.hasErrors else { return report }
    let settings = command.build.makeSettings(in: session, skipsBuildSteps: command.payload == .secrets)
    let outcome = try await FleetBuild(part, registry: fleets.selection.registry, settings: settings).run()
    report.merge(outcome.report.errors)
    report.merge(Self.relevantWarnings(in: outcome.report))
    return report
  }

  /// Plans the rollout of one fleet, has the plan confirmed, and executes it.
  ///
  /// - Parameter isBuildOutdated: Whether the output directory still has an earlier build than that of these profiles.
  private nonisolated(nonsending) func updateNodes(
    of part: FleetSelection.Part, in fleet: ConnectedFleet, isBuildOutdated: Bool
  ) async throws -> Report {
    let hook = RolloutHook(part.context)
    let settings = try command.rollout.resolve(for: part.nodes, in: fleet, jobs: session.jobs) {
      settings in
      try command.configure(&settings, for: fleet)
      // Without a build, it is not certain which services a secret restarts.
      if isBuildOutdated { settings.atOnce = .nodes(1) }
    }
    session.note(settings.notes(for: fleet))
    let deployer = Deployer(fleet: fleet)
    let (plan, pinningAdvice) = try await makePlan(with: deployer, settings: settings)
    fleets.report.merge(plan.report)
    let summary = FleetRunner.PlanSummary(
      text: PlanText(plan, suggestions: fleet.suggestions).text, json: PlanJSON(plan).value,
      isExecutable: !plan.report.hasErrors && !plan.isEmpty,
      note: pinningAdvice)
    let decision = try await fleets.confirm(summary, for: fleet) {
      await StalePlanCheck(fleet: fleet).findChanges(since: plan)
    }
    if consent.assumesYes, plan.isEmpty, !plan.report.hasErrors {
      try deployer.completeStoppedRollout(given: plan)
    }
    guard decision.isAccepted else { return decision.errors }
    // A warning may explain why the rollout fails.
    if session.format == .text, !fleets.report.diagnostics.isEmpty { try fleets.flushFindings() }
    return try await execute(plan, with: deployer, hook: hook)
  }

  /// Plans the rollout. If nodes have unknown host keys, it offers to pin them and plans again.
  ///
  /// - Returns: The plan, and advice on the host keys that remain unknown.
  private nonisolated(nonsending) func makePlan(
    with deployer: Deployer, settings: DeploymentOptions
  ) async throws -> (plan: DeploymentPlan, pinningAdvice: String?) {
    let plan = try await deployer.plan(
      settings, isOffline: command.planning.isOffline, progress: session.progressLog)
    let offer = await HostKeyPinning(fleet: deployer.fleet).fetchOffer(for: plan)
    guard consent.isInteractive, let pins = offer?.pins, let listing = offer?.promptText else {
      return (plan, offer?.instructions)
    }
    Console.say(listing + "\n")
    guard Console.agrees("Pin them?") else { return (plan, offer?.instructions) }
    for pin in pins {
      try await HostKeyPin(node: pin.node, fingerprint: pin.fingerprint).store(in: deployer.fleet)
    }
    return (try await deployer.plan(settings, isOffline: false, progress: session.progressLog), nil)
  }

  /// Executes a confirmed plan, and passes the result to the fleet's hook program even if the rollout fails.
  private nonisolated(nonsending) func execute(
    _ plan: DeploymentPlan, with deployer: Deployer, hook: RolloutHook?
  ) async throws -> Report {
    let start = HostClock.milliseconds
    let log = session.makeProgressLog(isTimed: true)
    let outcome: Result<(report: Report, summary: String), CommandFailure>
    do {
      outcome = .success(try await deployer.execute(plan, progress: log))
    } catch {
      outcome = .failure(CommandFailure(error))
    }
    let seconds = (HostClock.milliseconds - start) / 1000
    if case .success(let rollout) = outcome, !rollout.report.hasErrors {
      session.tell("\(deployer.fleet.name): \(rollout.summary) in \(seconds) s")
    }
    let findings = outcome.map(\.report)
    guard let hook else { return try findings.get() }
    let hookInput = await HookInput(fleet: deployer.fleet).makeDocument(
      for: plan, outcome: findings, seconds: seconds)
    var report = await hook.run(with: hookInput, progress: log)
    report.merge(try findings.get())
    return report
  }
}
