internal import BundleEmission
internal import Bundles
internal import Diagnostics
internal import FleetAccess
internal import FleetModel
internal import NodeConnections
internal import NodeFiles
internal import NodeUnits
internal import RolloutPlanning
internal import SandboxAdvice
internal import SystemdUnits

/// A second instance of a service, which tests the staged release before anything on the node stops.
struct TrialInstance: Sendable {
  let step: DeploymentStep
  @Indirect private(set) var service: Service
  /// The profile's settings for the trial instance.
  let twin: Twin

  private var node: FleetNode { step.node }
  private var name: Name { service.name.value }

  /// Returns the trial instances of the services that the step restarts or reloads. A service that is down
  /// gets none, because it has no requests to lose.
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

  /// Starts the trial instance on the node, and returns an error unless it becomes ready and stays so.
  func test(context: ExecutionContext) async throws(ConnectionFailure) -> Report {
    let dataNote = service.dataDirectories.isEmpty ? "" : ", on its live data"
    context.log("tests \(name) with a trial instance" + dataNote, on: node)
    let subject = "the trial instance of \(name)"
    let wait = HealthWait(
      seconds: context.options.confirmationTimeout(for: node), steady: max(1, node.steadySeconds(of: [name]))
    ) { reason in
      context.progress.updateWait(on: node.name, reason: "\(subject): \(reason.text)")
    }
    let verdict = try await context.progress.whileWaiting(on: node.name, for: subject) {
      () throws(ConnectionFailure) in
      try await context.shell.run(makeRequest(), release: step.targetDigest, wait, on: node.host)
    }
    switch verdict {
    case .ready:
      return Report()
    case .untried(let reason):
      return makeError("cannot start \(subject): \(reason)", remedy: nil, suggestions: context.suggestions)
    case .failed(let reason, let journal):
      let sandbox = ServiceSandbox(service: service, on: node.profile)
      let suspect = context.logJournal(journal, of: twin.service.unit, sandbox: sandbox, on: node)
      let remedy =
        suspect.map { "\($0.cause); \($0.remedy)" } ?? missingDependencyAdvice
        ?? step.socketAdvice(for: [name]) ?? sandbox?.generalAdvice(forFailure: reason)
      return makeError(
        "keeps its release, as \(subject) has failed: \(reason)", remedy: remedy,
        suggestions: context.suggestions)
    }
  }

  /// Returns the error for a failed test. Its help gives the remedy, and a way to skip trial instances.
  private func makeError(_ message: String, remedy: String?, suggestions: CommandSuggestions) -> Report {
    node.finding(
      StackRules.failedTwin, message: terminalSafe(message),
      help: "\(remedy ?? "fix the cause"), then run `\(suggestions.retryAfterEdit)`; "
        + "or switch without trial instances with `\(suggestions.retry) --skip \(DeploymentOptions.trialInstanceRule)`"
    )
  }

  /// The advice for a dependency that does not run yet, if any. A trial instance starts no other service.
  private var missingDependencyAdvice: String? {
    let dependencies = service.dependencies.map(\.service.value)
    let missingDependency = node.services.first { dependencies.contains($0.name) && !step.runs($0) }
    return missingDependency.map { "\($0.name) does not run yet, so deploy that alone first" }
  }

  /// Returns the units, files, ports and health probes that the node needs to run the trial instance.
  private func makeRequest() -> TwinOrder {
    let units = TwinUnits(twin, on: node.profile)
    var request = TwinOrder(
      twin: twin.service.unit, original: service.unit, keeper: TwinUnits.keeper, home: TwinUnits.home)
    for unit in units.files {
      request.archive.add(Array(unit.text.utf8), as: "units/" + unit.name, mode: 0o644)
    }
    for (path, bytes) in NodeFiles.replacements(for: twin, of: service, on: node.profile) {
      request.archive.add(bytes, as: "files/" + path, mode: 0o600)
    }
    request.inputs = units.inputs
    request.hasState = !service.state.isEmpty
    request.ports = node.profile.portRows(of: twin.service)
    request.probes = [twin.service.health.live, twin.service.health.ready].compactMap { check in
      check.map(BundleManifest.Probe.init)
    }
    // A profile that states how long the start may take gets all of that time.
    if service.start.timeout.span == nil { request.broken = request.probes.last?.broken }
    return request
  }
}
