internal import FleetAccess
internal import BundleEmission
internal import Bundles
internal import Diagnostics
internal import FleetModel
internal import NodeConnections
internal import NodeFiles
internal import NodeUnits
internal import RolloutPlanning
internal import SystemdUnits

/// Tries the staged release of a service beside the one that runs, before anything of the node stops.
struct TrialInstance: Sendable {
  let step: DeploymentStep
  @Indirect private(set) var service: Service
  let twin: Twin

  private var node: FleetNode { step.node }

  /// For the services that the step interrupts. One that is down has no requests to lose.
  static func instances(for step: DeploymentStep, options: DeploymentOptions) -> [TrialInstance] {
    guard step.changesRelease, !step.isFirstRelease,
      !options.skippedRules.contains(DeploymentOptions.trialInstanceRule)
    else {
      return []
    }
    return step.node.services.compactMap { service in
      guard let twin = service.profile.twin, step.affectedServices?.contains(service.name) ?? true,
        step.answer == nil || step.runs(service)
      else { return nil }
      return TrialInstance(step: step, service: service.profile, twin: twin)
    }
  }

  func test(context: ExecutionContext) async throws(ConnectionFailure) -> Report {
    let name: Name = service.name.value
    context.log(
      "tests \(name) with a trial instance" + (service.dataDirectories.isEmpty ? "" : ", on its live data"),
      on: node)
    let wait: HealthWait = HealthWait(
      seconds: context.options.confirmationTimeout(for: node), steady: max(1, node.steadySeconds(of: [name]))
    ) { context.progress.updateWait(on: step.node.name, reason: "the trial instance of \(name): \($0.text)") }
    let verdict: TwinOrder.Verdict = try await context.progress.whileWaiting(
      on: node.name, for: "the trial instance of \(name)"
    ) {
      () throws(ConnectionFailure) in
      try await context.shell.run(order, release: step.targetDigest, wait, on: node.host)
    }
    let (message, remedy): (String, String)
    switch verdict {
    case .ready: return Report()
    case .untried(let reason):
      (message, remedy) = ("cannot start the trial instance of \(name): \(reason)", "fix the cause")
    case .failed(let reason, let journal):
      let suspect: SandboxSuspect? = context.logJournal(
        journal, of: twin.service.unit,
        sandbox: ServiceSandbox(service: service, compatibility: node.profile.compatibility), on: node)
      message = "keeps its release, as the trial instance of \(name) has failed: \(reason)"
      remedy =
        suspect.map { "\($0.cause); \($0.remedy)" } ?? lack ?? step.socketAdvice(for: [name])
        ?? "fix the cause"
    }
    return node.finding(
      StackRules.failedTwin, message: terminalSafe(message),
      help: "\(remedy), then run `\(context.suggestions.retryAfterEdit)`; "
        + "or switch without trial instances with `\(context.suggestions.retry) --skip \(DeploymentOptions.trialInstanceRule)`"
    )
  }

  /// A twin starts no other service.
  private var lack: String? {
    let needed: [Name] = service.dependencies.map(\.service.value)
    return node.services.first { needed.contains($0.name) && !step.runs($0) }.map {
      "\($0.name) does not run yet, so deploy that alone first"
    }
  }

  private var order: TwinOrder {
    let units: TwinUnits = TwinUnits(twin, on: node.profile)
    var order: TwinOrder = TwinOrder(
      twin: twin.service.unit, original: service.unit, keeper: TwinUnits.keeper, home: TwinUnits.home)
    for unit in units.files {
      order.archive.add(Array(unit.text.utf8), as: "units/" + unit.name, mode: 0o644)
    }
    for (path, bytes) in NodeFiles.replacements(for: twin, of: service, on: node.profile) {
      order.archive.add(bytes, as: "files/" + path, mode: 0o600)
    }
    (order.inputs, order.hasState) = (units.inputs, !service.state.isEmpty)
    order.ports = node.profile.portRows(of: twin.service)
    order.probes = [twin.service.health.live, twin.service.health.ready].compactMap {
      $0.map(BundleManifest.Probe.init)
    }
    // A profile that states how long the start may take gets all of that time.
    if service.start.timeout.span == nil { order.broken = order.probes.last?.broken }
    return order
  }
}
