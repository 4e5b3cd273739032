internal import Bundles
internal import FleetAccess
internal import NodeConnections

/// Activates or boots a NixOS system, and makes it the default once it is confirmed.
struct NixOSUpdater: NodeUpdater {
  let request: UpdateRequest

  private var step: DeploymentStep { request.step }
  private var shell: NodeShell { request.context.shell }
  private var host: RemoteHost { step.node.host }

  let bytesToStage: Int = 0

  /// Protects the new NixOS system from Nix's garbage collection, and copies the host key to where that system
  /// expects it. Planning has already copied the system to the node.
  func stage() async throws(ConnectionFailure) -> Outcome {
    let outcome = try await shell.run(.nixos(["keep", step.targetDigest]), on: host)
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
      let timeoutMode = request.context.options.confirmWithin == nil ? "patient" : "strict"
      arguments = ["switch", step.targetDigest, "\(seconds)", timeoutMode, "\(step.node.activationSeconds)"]
    }
    arguments.append(NodeShell.secretsDirectory)
    if case .restart(let units) = step.action {
      arguments += units
    } else {
      arguments += step.node.restartedUnits(forSecrets: step.changedSecrets)
    }
    return .begin(nixos: arguments, secrets: request.secretsArchive)
  }

  /// Probes the node's services until all are ready and have stayed so.
  func waitUntilHealthy(_ wait: HealthWait) async throws(ConnectionFailure) -> Outcome {
    try await shell.health(wait, ofNixOS: step.node.fullQuery, isNew: step.action == .install, on: host)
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
