internal import Bundles
internal import FleetAccess
internal import NodeConnections

/// Activates or boots a NixOS system, and makes it the default once it is confirmed.
struct NixOSUpdater: NodeUpdater {
  let request: UpdateRequest

  private var step: DeploymentStep { request.step }
  private var shell: NodeShell { request.context.shell }
  private var host: RemoteHost { step.node.host }
  private var timeoutMode: String { request.context.options.confirmWithin == nil ? "patient" : "strict" }

  let bytesToStage: Int = 0

  /// Protects the new NixOS system from Nix's garbage collection, and copies the host key to where that system
  /// expects it. Planning has already copied the system to the node. A migration before the switch also gets the secrets.
  /// Other people's files that the system replaces are copied beside their places.
  func stage() async throws(ConnectionFailure) -> Outcome {
    var outcome = try await shell.run(.nixos(["keep", step.targetDigest]), on: host)
    if outcome.isDone, request.tasks.contains(where: { $0.usesStagedRelease && $0.awaitedUnits == nil }) {
      outcome = try await shell.stageSecrets(request.secretsArchive, onNixOS: host)
    }
    if outcome.isDone, let files = step.systemPreview?.foreignFiles, !files.isEmpty {
      outcome = try await shell.run(.nixos(["save_files"] + files), on: host)
    }
    guard outcome.isDone, step.hostKeyDestination != nil else { return outcome }
    return try await shell.run(
      .nixos(["copy_host_keys", "/run/current-system", step.targetDigest]), on: host)
  }

  /// Returns the command that delivers the secrets, and activates the system or reboots into it.
  func makeSwitchCommand(confirmWithin seconds: Int) -> NodeCommand {
    var arguments: [String]
    if step.isTrialBoot {
      let bootMode = step.systemPreview?.bootsOnce == true ? "once" : "default"
      arguments = ["try_boot", step.targetDigest, "\(seconds)", bootMode]
    } else {
      arguments = ["switch", step.targetDigest, "\(seconds)", timeoutMode, "\(step.node.activationSeconds)"]
    }
    arguments.append(NodeShell.secretsDirectory)
    if case .restart(let units) = step.action {
      arguments += units
    } else {
      arguments += step.node.restartedUnits(forSecrets: step.changedSecrets)
    }
    // Any other step must not start the units that an interrupted rollout has left waiting for a task.
    if step.action == .install || step.rollbackTarget != nil {
      arguments = ["prepare_switch"] + NixOSSwitchPreparation(request: request).arguments + ["--"] + arguments
    }
    return .begin(nixos: arguments, secrets: request.secretsArchive)
  }

  /// Returns the command that lets the units start, and activates the same system again to start them.
  func makeContinueCommand(starting units: [String], confirmWithin seconds: Int) -> NodeCommand {
    let unitFiles = step.node.startingUnitFiles(ofServicesWithUnits: units)
    return .begin(nixos: ["continue_switch", step.targetDigest, "\(seconds)", timeoutMode] + unitFiles)
  }

  /// Probes the node's services until all are ready and have stayed so.
  func waitUntilHealthy(_ wait: HealthWait) async throws(ConnectionFailure) -> Outcome {
    let isNew = step.action == .install
    // Only a release ends the hold of a new installation.
    let heldUnits = isNew ? [] : (step.answer?.status?.heldUnits ?? []) + step.unitsStayingHeld
    var query = step.node.fullQuery
    query.units.removeAll { entry in heldUnits.contains { entry.hasSuffix(":" + $0) } }
    return try await shell.health(wait, ofNixOS: query, isNew: isNew, on: host)
  }

  var confirmCommand: NodeCommand {
    var arguments = ["confirm", step.targetDigest, "\(Outcome.otherRelease.rawValue)"]
    if let release = step.targetRelease, let sequence = release.sequence {
      arguments += [release.version, "\(sequence)"]
    }
    return .nixos(arguments)
  }

  /// Starts the return to the previous system, unless the new one was confirmed.
  func beginRollback() async throws(ConnectionFailure) -> Outcome {
    try await shell.run(.begin(nixos: ["revert"]), on: host)
  }
}
