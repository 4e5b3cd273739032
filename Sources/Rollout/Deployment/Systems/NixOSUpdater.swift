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
    try await shell.run(.nixos(["keep", step.target]), on: host)
  }

  func beginning(confirmWithin seconds: Int) -> NodeCommand {
    let patience = order.context.choices.confirmWithin == nil ? "patient" : "strict"
    let call =
      step.isTrialBoot
      ? ["try_boot", step.target, "\(seconds)", step.system?.bootsOnce == true ? "once" : "default"]
      : ["switch", step.target, "\(seconds)", patience, "\(step.node.activationSeconds)"]
    var restarts = step.node.restarts(forSecrets: step.secrets)
    if case .restart(let units) = step.action { restarts = units }
    return .begin(nixos: call + [NodeShell.secretsDirectory] + restarts, secrets: order.secrets)
  }

  func health(_ wait: HealthWait) async throws(ConnectionFailure) -> Outcome {
    try await shell.health(wait, ofNixOS: step.node.question, isNew: step.action == .install, on: host)
  }

  var confirmation: NodeCommand {
    let label = step.next.flatMap { release in release.sequence.map { [release.version, "\($0)"] } } ?? []
    return .nixos(["confirm", step.target, "\(Outcome.otherRelease.rawValue)"] + label)
  }

  func revert() async throws(ConnectionFailure) -> Outcome {
    try await shell.run(.begin(nixos: ["revert"]), on: host)
  }
}
