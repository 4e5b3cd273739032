internal import FleetAccess
internal import Bundles
internal import NodeConnections

/// Activates or boots the system that the plan has brought to the node, and makes it the default when it is confirmed.
struct NixOSUpdater: NodeUpdater {
  let request: UpdateRequest

  private var step: DeploymentStep { request.step }
  private var shell: NodeShell { request.context.shell }
  private var host: RemoteHost { step.node.host }

  let stagedBytes = 0

  func stage() async throws(ConnectionFailure) -> Outcome {
    try await shell.run(.nixos(["keep", step.targetDigest]), on: host)
  }

  func makeSwitchCommand(confirmWithin seconds: Int) -> NodeCommand {
    let patience = request.context.options.confirmWithin == nil ? "patient" : "strict"
    let call =
      step.isTrialBoot
      ? [
        "try_boot", step.targetDigest, "\(seconds)",
        step.systemPreview?.bootsOnce == true ? "once" : "default",
      ]
      : ["switch", step.targetDigest, "\(seconds)", patience, "\(step.node.activationSeconds)"]
    var restarts = step.node.restartedUnits(forSecrets: step.changedSecrets)
    if case .restart(let units) = step.action { restarts = units }
    return .begin(nixos: call + [NodeShell.secretsDirectory] + restarts, secrets: request.secrets)
  }

  func waitUntilHealthy(_ wait: HealthWait) async throws(ConnectionFailure) -> Outcome {
    try await shell.health(wait, ofNixOS: step.node.fullQuery, isNew: step.action == .install, on: host)
  }

  var confirmCommand: NodeCommand {
    let label =
      step.targetRelease.flatMap { release in release.sequence.map { [release.version, "\($0)"] } } ?? []
    return .nixos(["confirm", step.targetDigest, "\(Outcome.otherRelease.rawValue)"] + label)
  }

  func beginRollback() async throws(ConnectionFailure) -> Outcome {
    try await shell.run(.begin(nixos: ["revert"]), on: host)
  }
}
