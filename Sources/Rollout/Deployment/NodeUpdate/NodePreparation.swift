internal import Bundles
internal import Diagnostics
internal import FleetAccess
internal import FleetModel
internal import Host
internal import NodeConnections
internal import RolloutPlanning

/// The work on a node before its switch. None of it interrupts a service.
struct NodePreparation: NodeOperation {
  let update: NodeUpdate

  private static let stagingRetries: Int = 2
  private static let validationLineLimit: Int = 3

  /// Copies the release to the node, installs its packages, and validates it.
  func stageRelease() async throws(ConnectionFailure) -> Report {
    if step.action == .install { log("gets release \(node.release?.version ?? "")") }
    let packages = step.effect?.packages ?? []
    if !packages.isEmpty { log("installs \(packages.joined(separator: ", "))") }
    let outcome = try await progress.whileWaiting(
      on: node.name, for: packages.isEmpty ? "its release" : "apt"
    ) { () throws(ConnectionFailure) in
      try await stageWithRetries()
    }
    for warning in outcome.warnings { log(warning) }
    let report = context.findings(for: outcome, on: node, message: "cannot take the release")
    guard !report.hasErrors, step.action == .install else { return report }
    return try await validateRelease()
  }

  /// Tests the new release with a temporary second instance of each service, and returns the first failure's errors.
  func testTrialInstances(_ trials: [TrialInstance]) async throws(ConnectionFailure) -> Report {
    for trial in trials {
      let leaseReport = try await context.renewLease(on: node)
      if leaseReport.hasErrors { return leaseReport }
      let trialReport = try await trial.test(context: context)
      if trialReport.hasErrors { return trialReport }
    }
    return Report()
  }

  /// Upgrades the node's packages. The switch later restarts the services that run replaced files.
  func upgradePackages() async throws(ConnectionFailure) -> Report {
    let leaseReport = try await context.renewLease(on: node)
    guard !leaseReport.hasErrors else { return leaseReport }
    log("upgrades its packages")
    let (outcome, result) = try await progress.whileWaiting(on: node.name, for: "apt") {
      () throws(ConnectionFailure) in
      try await shell.upgrade(run: context.runName.text, on: node.host)
    }
    var report = result.map { context.upgrades.record($0, of: node, context: context) } ?? Report()
    let message = result == nil ? "cannot upgrade" : "cannot finish its upgrade"
    report.merge(context.findings(for: outcome, on: node, message: message))
    return report
  }

  /// Copies the release to the node, and retries if it is busy or the connection fails. A partial copy is continued.
  private func stageWithRetries() async throws(ConnectionFailure) -> NodeShell.Outcome {
    for _ in 0..<Self.stagingRetries where !HostInterruption.isWanted {
      if let outcome = try? await update.updater.stage(), !outcome.isBusy { return outcome }
    }
    guard !HostInterruption.isWanted else { throw .interrupted }
    return try await update.updater.stage()
  }

  private var skipsValidation: Bool {
    context.options.skippedRules.contains(DeploymentOptions.validationRule)
  }

  /// Runs each service's `validate` command in the staged release, and returns the first error.
  private func validateRelease() async throws(ConnectionFailure) -> Report {
    for service in node.services {
      guard let validation = service.validation else { continue }
      let result = try await progress.whileWaiting(on: node.name, for: "the validation of \(service.name)") {
        () throws(ConnectionFailure) in
        try await validation.run(invocation: .init(release: step.targetDigest), on: node.host, shell: shell)
      }
      guard result.status != 0 else { continue }
      context.logOutput(result.output + [.newline] + result.errors, of: node)
      // The command may need a file that the daemon's first start makes, and nothing can be interrupted yet.
      guard skipsValidation, !step.runs(service) else { return validationError(of: service, result: result) }
      log("continues without the validation of \(service.name), which does not run there yet")
    }
    return Report()
  }

  /// Returns the error for a failed `validate` command, with the first lines of its output.
  private func validationError(of service: FleetNode.Service, result: HostProgram.Result) -> Report {
    var help = "correct the profile, then run `\(suggestions.retry)`"
    if !step.runs(service) {
      help +=
        "; if the command needs what the first start of \(service.name) makes, run "
        + "`\(suggestions.retry) --skip \(StackRules.invalid.code)`"
    } else if skipsValidation {
      help += "; --skip does not waive this for a service that runs"
    }
    let output = result.errors + [UInt8.newline] + result.output
    let lines = output.split(separator: .newline).prefix(Self.validationLineLimit)
      .map { String(decoding: $0, as: UTF8.self) }
    let reason = lines.isEmpty ? "exit status \(result.status)" : lines.joined(separator: "; ")
    return node.finding(
      StackRules.invalid,
      message: "cannot take the release: \(service.name) refuses it: " + terminalSafe(reason), help: help)
  }
}
