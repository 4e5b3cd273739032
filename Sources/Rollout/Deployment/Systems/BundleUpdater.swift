internal import Bundles
internal import FleetModel
internal import NodeConnections

/// Has `imagegen-install` carry out a step.
struct BundleUpdater: NodeUpdater {
  let order: UpdateOrder

  private var step: DeploymentStep { order.step }
  private var shell: NodeShell { order.context.shell }
  private var host: RemoteHost { step.node.host }
  private var run: [String] { ["--run", order.context.name.text] }
  private var options: [String] { run + order.context.choices.waivers(for: step) }
  private static let anyQuorum = ["--skip", NodeRule.quorum.rawValue]

  func stage() async throws(ConnectionFailure) -> Outcome {
    guard step.action == .install, let release = step.node.release, let bundle = release.bundle else {
      return Outcome()
    }
    let copied = try await shell.bring(bundle.path, size: bundle.size, digest: release.digest, to: host)
    guard copied.isDone else { return copied }
    // Who is up matters at the switch, after the repairs.
    return try await shell.stage(
      digest: release.digest, secrets: order.secrets, options: options + Self.anyQuorum, on: host)
  }

  func begin(confirmWithin seconds: Int) async throws(ConnectionFailure) -> Outcome {
    var options =
      options + ["--confirm-within", "\(seconds)"] + (order.isWithoutMajority ? Self.anyQuorum : [])
    if let limit = order.context.choices.confirmWithin { options += ["--timeout", "\(limit)"] }
    // The units of a removed node start once it has a release that joins.
    if step.answer?.isRemoved == true { options.append("--no-start") }
    switch step.action {
    case .install: return try await shell.begin(installing: step.target, options: options, on: host)
    case .secrets where !step.secrets.isEmpty:
      return try await shell.begin(
        installer: ["secrets", "--from", NodeShell.secretsDirectory] + options, secrets: order.secrets,
        on: host)
    case .secrets, .reboot: return try await shell.begin(installer: ["recover"], on: host)
    case .rollback:
      // A release under which nothing serves is not worth returning to.
      let services = step.answer?.status?.services ?? []
      let isDown = !services.isEmpty && !services.contains(where: \.isReady)
      return try await shell.begin(
        installer: ["rollback", "--to", step.target] + (isDown ? self.options + ["--for-good"] : options),
        on: host)
    }
  }

  func health(_ wait: HealthWait) async throws(ConnectionFailure) -> Outcome {
    try await shell.health(wait, on: host)
  }

  func confirm() async throws(ConnectionFailure) -> Outcome {
    try await shell.installer(["confirm", step.target] + run, on: host)
  }

  func revert() async throws(ConnectionFailure) -> Outcome {
    try await shell.begin(installer: ["rollback", "--if-unconfirmed"] + run, on: host)
  }
}
