internal import Bundles
internal import FleetAccess
internal import FleetModel
internal import NodeConnections

/// Executes a step through `imagegen-install` on the node.
struct BundleUpdater: NodeUpdater {
  private let request: UpdateRequest
  /// The part of the release that the node lacks, or `nil` if it needs the full bundle.
  private let partialBundle: PartialBundle?

  private static let skipQuorumArguments: [String] = ["--skip", NodeRule.quorum.rawValue]

  init(request: UpdateRequest) {
    self.request = request
    partialBundle = PartialBundle(of: request.step.node.release, for: request.step.bundlePreview?.plan)
  }

  private var step: DeploymentStep { request.step }
  private var shell: NodeShell { request.context.shell }
  private var host: RemoteHost { step.node.host }
  private var runNameArguments: [String] { ["--run", request.context.runName.text] }

  /// The installer arguments that name the run and pass on the operator's options.
  private var commonArguments: [String] {
    runNameArguments + request.context.options.installerArguments(for: step)
  }

  /// The full bundle, or `nil` if the step installs none.
  private var fullCopy: BundleCopy? { step.action == .install ? step.node.release?.fullCopy : nil }

  /// The installer arguments that name the units whose first failure ends the switch.
  ///
  /// A service that is not running is left out. It has no requests to lose, and may have to wait for others
  /// that start with it.
  private var failFastArguments: [String] {
    let services = step.node.services.filter { $0.profile.start.failsFast && step.runs($0) }
    return services.flatMap(\.units).flatMap { ["--fail-fast", $0] }
  }

  var bytesToStage: Int { partialBundle?.estimatedSize ?? fullCopy?.size ?? 0 }
  var confirmCommand: NodeCommand { .installer(["confirm", step.targetDigest] + runNameArguments) }

  /// Uploads the part of the bundle that the node lacks, or the full bundle if that part is not enough.
  func stage() async throws(ConnectionFailure) -> Outcome {
    guard let fullCopy else { return Outcome() }
    if let partialCopy = try await partialBundle?.makeCopy(for: host, shell: shell) {
      let outcome = try await upload(partialCopy)
      // A file on the node may have changed since the plan.
      guard outcome.lacksContent else { return outcome }
    }
    return try await upload(fullCopy)
  }

  /// Returns the installer command that starts the step's action. For an upgrade, it first asks the node
  /// which units are outdated.
  func makeSwitchCommand(confirmWithin seconds: Int) async throws(ConnectionFailure) -> NodeCommand {
    let arguments = switchArguments(confirmWithin: seconds)
    switch step.action {
    case .install:
      return .begin(installing: step.targetDigest, options: arguments + failFastArguments, on: host)
    case .restart(let units):
      return restartCommand(for: units)
    case .upgrade:
      return restartCommand(for: try await shell.upkeep(step.node.upkeepQuery, on: host).outdated)
    case .secrets where !step.changedSecrets.isEmpty:
      return .begin(
        installer: ["secrets", "--from", NodeShell.secretsDirectory] + arguments,
        secrets: request.secretsArchive)
    case .secrets, .reboot, .tasks:
      return .beginRecovery()
    case .rollback:
      // If no service is ready, the current release is not worth returning to, so the rollback is final.
      let services = step.answer?.status?.services ?? []
      let isDown = !services.isEmpty && !services.contains(where: \.isReady)
      let rollbackArguments = isDown ? commonArguments + ["--for-good"] : arguments
      return .begin(installer: ["rollback", "--to", step.targetDigest] + rollbackArguments)
    }
  }

  func makeContinueCommand(starting units: [String], confirmWithin seconds: Int) -> NodeCommand {
    .begin(installer: ["recover"] + units.flatMap { ["--only", $0] })
  }

  /// Has the installer wait until all services are ready and have stayed so.
  func waitUntilHealthy(_ wait: HealthWait) async throws(ConnectionFailure) -> Outcome {
    try await shell.health(
      wait, isNew: step.action == .install, exceptsHeldUnits: !step.unitsStayingHeld.isEmpty, on: host)
  }

  /// Has the installer start a rollback if the active release is unconfirmed.
  func beginRollback() async throws(ConnectionFailure) -> Outcome {
    try await shell.run(.begin(installer: ["rollback", "--if-unconfirmed"] + runNameArguments), on: host)
  }

  /// Sends a bundle and the secrets to the node, where the installer stages them.
  private func upload(_ copy: BundleCopy) async throws(ConnectionFailure) -> Outcome {
    // The quorum matters only at the switch, after earlier waves have repaired other voters.
    let arguments = commonArguments + Self.skipQuorumArguments + (step.answer?.attestationArguments ?? [])
    return try await shell.stage(copy, secrets: request.secretsArchive, options: arguments, on: host)
  }

  /// Returns the installer arguments for a switch: its timeouts, its waivers, and the order of its units.
  private func switchArguments(confirmWithin seconds: Int) -> [String] {
    var arguments = commonArguments + ["--confirm-within", "\(seconds)"]
    if request.allowsMajorityLoss { arguments += Self.skipQuorumArguments }
    // `waitUntilHealthy(_:)` follows, and measures how long services stay ready.
    arguments += ["--steady", "0"]
    if let timeout = request.context.options.confirmWithin { arguments += ["--timeout", "\(timeout)"] }
    guard request.context.options.startsUnits else { return arguments + ["--no-start"] }
    // The units of a removed node start only once it has a release that joins its clusters.
    if step.answer?.isRemoved == true { arguments.append("--no-start") }
    arguments += request.firstStageUnits.flatMap { ["--only", $0] }
    arguments += request.unitsToStartFirst.flatMap { ["--start-first", $0] }
    arguments += request.unitsToReloadFirst.flatMap { ["--reload-first", $0] }
    return arguments
  }

  /// Returns the command that restarts those of the units that the node lists as services. If there are none,
  /// it returns the installer's `recover` command.
  private func restartCommand(for units: [String]) -> NodeCommand {
    let serviceUnits = units.filter { unit in
      step.answer?.status?.services.contains { $0.unit == unit } == true
    }
    guard !serviceUnits.isEmpty else { return .beginRecovery() }
    return .begin(installer: ["restart"] + serviceUnits + runNameArguments)
  }
}
