internal import FleetAccess
internal import Bundles
internal import FleetModel
internal import NodeConnections

/// Has `imagegen-install` carry out a step.
struct BundleUpdater: NodeUpdater {
  private let request: UpdateRequest
  /// What the node lacks of its release.
  private let part: PartialBundle?

  init(request: UpdateRequest) {
    self.request = request
    part = PartialBundle(of: request.step.node.release, for: request.step.bundlePreview?.plan)
  }

  private var step: DeploymentStep { request.step }
  private var shell: NodeShell { request.context.shell }
  private var host: RemoteHost { step.node.host }
  private var run: [String] { ["--run", request.context.runName.text] }
  private var options: [String] { run + request.context.options.installerArguments(for: step) }
  private static let anyQuorum = ["--skip", NodeRule.quorum.rawValue]

  private var whole: BundleCopy? { step.action == .install ? step.node.release?.fullCopy : nil }

  var stagedBytes: Int { part?.estimate ?? whole?.size ?? 0 }

  func stage() async throws(ConnectionFailure) -> Outcome {
    guard let whole else { return Outcome() }
    if let part = try await part?.copy(for: host, shell: shell) {
      let outcome = try await stage(part)
      // A file of the node may have changed since the plan.
      guard outcome.lacksContent else { return outcome }
    }
    return try await stage(whole)
  }

  private func stage(_ copy: BundleCopy) async throws(ConnectionFailure) -> Outcome {
    // Who is up matters at the switch, after the repairs.
    try await shell.stage(copy, secrets: request.secrets, options: options + Self.anyQuorum, on: host)
  }

  func makeSwitchCommand(confirmWithin seconds: Int) async throws(ConnectionFailure) -> NodeCommand {
    var options =
      options + ["--confirm-within", "\(seconds)"] + (request.isWithoutMajority ? Self.anyQuorum : [])
    // `health` follows, and counts how long services stay ready.
    options += ["--steady", "0"]
    if let limit = request.context.options.confirmWithin { options += ["--timeout", "\(limit)"] }
    // The units of a removed node start once it has a release that joins.
    if step.answer?.isRemoved == true { options.append("--no-start") }
    options += request.firstUnits.flatMap { ["--only", $0] }
    options += request.moving.starting.flatMap { ["--start-first", $0] }
    options += request.moving.reloading.flatMap { ["--reload-first", $0] }
    switch step.action {
    case .install:
      // One that does not run now has no requests to lose, and may have to wait for what starts with it.
      for service in step.node.services where service.profile.start.failsFast && step.runs(service) {
        options += service.units.flatMap { ["--fail-fast", $0] }
      }
      return .begin(installing: step.targetDigest, options: options, on: host)
    case .restart(let units): return restart(units)
    case .upgrade:
      return restart(try await shell.upkeep(step.node.upkeepQuery, on: host).outdated)
    case .secrets where !step.changedSecrets.isEmpty:
      return .begin(
        installer: ["secrets", "--from", NodeShell.secretsDirectory] + options, secrets: request.secrets)
    case .secrets, .reboot, .tasks: return .begin(installer: ["recover"])
    case .rollback:
      // A release under which nothing serves is not worth returning to.
      let services = step.answer?.status?.services ?? []
      let isDown = !services.isEmpty && !services.contains(where: \.isReady)
      return .begin(
        installer: ["rollback", "--to", step.targetDigest]
          + (isDown ? self.options + ["--for-good"] : options))
    }
  }

  private func restart(_ units: [String]) -> NodeCommand {
    let known: [String] = units.filter { unit in
      step.answer?.status?.services.contains { $0.unit == unit } == true
    }
    return .begin(installer: known.isEmpty ? ["recover"] : ["restart"] + known + run)
  }

  func waitUntilHealthy(_ wait: HealthWait) async throws(ConnectionFailure) -> Outcome {
    try await shell.health(wait, isNew: step.action == .install, on: host)
  }

  var confirmCommand: NodeCommand { .installer(["confirm", step.targetDigest] + run) }

  func beginRollback() async throws(ConnectionFailure) -> Outcome {
    try await shell.run(.begin(installer: ["rollback", "--if-unconfirmed"] + run), on: host)
  }
}
