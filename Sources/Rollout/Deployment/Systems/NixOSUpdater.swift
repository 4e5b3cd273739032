internal import Bundles
internal import NodeConnections

/// Activates or boots the system that the plan has brought to the node, and makes it the default when it is confirmed.
struct NixOSUpdater: NodeUpdater {
  let order: UpdateOrder

  private var step: DeploymentStep { order.step }
  private var shell: NodeShell { order.context.shell }
  private var host: RemoteHost { step.node.host }

  let stagedBytes = 0

  func stage() async throws(ConnectionFailure) -> Outcome {
    try await shell.nixos(["keep", step.target], on: host)
  }

  func begin(confirmWithin seconds: Int) async throws(ConnectionFailure) -> Outcome {
    let patience = order.context.choices.confirmWithin == nil ? "patient" : "strict"
    let call =
      step.isTrialBoot
      ? ["try_boot", step.target, "\(seconds)", step.system?.bootsOnce == true ? "once" : "default"]
      : ["switch", step.target, "\(seconds)", patience, "\(step.node.activationSeconds)"]
    var restarts = step.node.restarts(forSecrets: step.secrets)
    if case .restart(let units) = step.action { restarts = units }
    return try await shell.begin(
      nixos: call + [NodeShell.secretsDirectory] + restarts,
      secrets: order.secrets, on: host)
  }

  func health(_ wait: HealthWait) async throws(ConnectionFailure) -> Outcome {
    try await shell.health(wait, ofNixOS: step.node.question, isNew: step.action == .install, on: host)
  }

  func confirm() async throws(ConnectionFailure) -> Outcome {
    let label = step.next.flatMap { release in release.sequence.map { [release.version, "\($0)"] } } ?? []
    return try await shell.nixos(
      ["confirm", step.target, "\(Outcome.otherRelease.rawValue)"] + label, on: host)
  }

  func revert() async throws(ConnectionFailure) -> Outcome {
    try await shell.begin(nixos: ["revert"], on: host)
  }
}
