internal import Bundles
internal import FleetModel
internal import NodeConnections

/// Builds a system here, copies it, activates it for this boot, and makes it the default when it is confirmed.
struct NixOSUpdater: NodeUpdater {
  let order: UpdateOrder

  private var step: DeploymentStep { order.step }
  private var shell: NodeShell { order.context.shell }
  private var host: RemoteHost { step.node.host }

  func stage() async throws(ConnectionFailure) -> Outcome {
    if step.action == .install {
      do throws(FleetFlake.Failure) {
        guard try await order.flake.build(step.node.name) == step.target else {
          return Outcome(status: 1, message: "the flake was built again during the rollout")
        }
      } catch {
        return Outcome(status: 1, message: ([error.message] + error.lines).joined(separator: " "))
      }
      let copied = try await shell.copy(system: step.target, to: host)
      guard copied.isDone else { return copied }
    }
    return try await shell.nixos(["keep", step.target], on: host)
  }

  func begin(confirmWithin seconds: Int) async throws(ConnectionFailure) -> Outcome {
    let words = [
      "switch", step.target, "\(seconds)", "\(step.node.activationSeconds)", NodeShell.secretsDirectory,
    ]
    return try await shell.begin(
      nixos: words + step.node.restarts(forSecrets: step.secrets), secrets: order.secrets, on: host)
  }

  func health(_ wait: HealthWait) async throws(ConnectionFailure) -> Outcome {
    try await shell.health(wait, ofNixOS: step.node.question.units, on: host)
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
