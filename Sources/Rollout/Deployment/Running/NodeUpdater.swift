internal import FleetModel
internal import NodeConnections

/// The commands that carry out a step on one kind of node.
protocol NodeUpdater: Sendable {
  typealias Outcome = NodeShell.Outcome

  /// Brings the release to the node; nothing that runs changes.
  func stage() async throws(ConnectionFailure) -> Outcome
  /// Begins the switch. The node undoes it unless `confirm` follows in time.
  func begin(confirmWithin seconds: Int) async throws(ConnectionFailure) -> Outcome
  /// Waits until all services are ready, and stay so.
  func health(seconds: Int) async throws(ConnectionFailure) -> Outcome
  func confirm() async throws(ConnectionFailure) -> Outcome
  /// Begins to undo the switch now, unless it was confirmed or undone.
  func revert() async throws(ConnectionFailure) -> Outcome
}

/// A node without NixOS: `imagegen-install` does the work.
struct BundleUpdater: NodeUpdater {
  let step: DeploymentStep
  /// A tar archive.
  let secrets: [UInt8]
  /// Whether the plan has accepted that a group has no majority meanwhile.
  let isWithoutMajority: Bool
  let context: RunContext

  private var shell: NodeShell { context.shell }
  private var host: RemoteHost { step.node.host }
  private var run: [String] { ["--run", context.name.text] }
  private var options: [String] { run + context.choices.skipOptions }
  private static let anyQuorum = ["--skip", "ND038"]

  func stage() async throws(ConnectionFailure) -> Outcome {
    guard step.action == .install, let release = step.node.release, let bundle = release.bundle else {
      return Outcome()
    }
    let copied = try await shell.bring(bundle.path, size: bundle.size, digest: release.digest, to: host)
    guard copied.isDone else { return copied }
    // Who is up matters at the switch, after the repairs.
    return try await shell.stage(
      digest: release.digest, secrets: secrets, options: options + Self.anyQuorum, on: host)
  }

  func begin(confirmWithin seconds: Int) async throws(ConnectionFailure) -> Outcome {
    var options = options + ["--confirm-within", "\(seconds)"] + (isWithoutMajority ? Self.anyQuorum : [])
    // The units of a removed node start once it has a release that joins.
    if step.answer?.isRemoved == true { options.append("--no-start") }
    switch step.action {
    case .install: return try await shell.begin(installing: step.target, options: options, on: host)
    case .secrets where !step.secrets.isEmpty:
      return try await shell.begin(
        installer: ["secrets", "--from", NodeShell.secretsDirectory] + options, secrets: secrets, on: host)
    case .secrets, .reboot: return try await shell.begin(installer: ["recover"], on: host)
    // By now the node may have left an unconfirmed release by itself, and must not go back a second time.
    case .rollback where step.answer?.status?.unconfirmed != nil: return try await revert()
    case .rollback: return try await shell.begin(installer: ["rollback", "--for-good"] + run, on: host)
    }
  }

  func health(seconds: Int) async throws(ConnectionFailure) -> Outcome {
    try await shell.installer(
      ["health", "--steady", "5", "--timeout", "\(seconds)"], on: host, seconds: seconds + 60)
  }

  func confirm() async throws(ConnectionFailure) -> Outcome {
    try await shell.installer(["confirm", step.target] + run, on: host)
  }

  func revert() async throws(ConnectionFailure) -> Outcome {
    try await shell.begin(installer: ["rollback", "--if-unconfirmed"] + run, on: host)
  }
}

/// A NixOS node: the system is built here, copied, activated for this boot, and made the default when it is confirmed.
struct NixOSUpdater: NodeUpdater {
  let step: DeploymentStep
  /// A tar archive.
  let secrets: [UInt8]
  let flake: FleetFlake
  let shell: NodeShell

  private var host: RemoteHost { step.node.host }

  func stage() async throws(ConnectionFailure) -> Outcome {
    if step.action == .install {
      do throws(FleetFlake.Failure) {
        guard try await flake.build(step.node.name) == step.target else {
          return Outcome(status: 1, message: "the flake was built again during the rollout")
        }
      } catch {
        return Outcome(status: 1, message: error.message)
      }
      let copied = try await shell.copy(system: step.target, to: host)
      guard copied.isDone else { return copied }
    }
    return try await shell.nixos(["keep", step.target], on: host)
  }

  func begin(confirmWithin seconds: Int) async throws(ConnectionFailure) -> Outcome {
    try await shell.begin(
      nixos: [
        "switch", step.target, "\(seconds)", "\(step.node.activationSeconds)", NodeShell.secretsDirectory,
      ]
        + step.node.readers(of: step.secrets),
      secrets: secrets, on: host)
  }

  func health(seconds: Int) async throws(ConnectionFailure) -> Outcome {
    try await shell.nixos(
      ["steady", "\(seconds)"] + step.node.question.units, on: host, seconds: seconds + 60)
  }

  func confirm() async throws(ConnectionFailure) -> Outcome {
    try await shell.nixos(["confirm", step.target], on: host)
  }

  func revert() async throws(ConnectionFailure) -> Outcome {
    try await shell.begin(nixos: ["revert"], on: host)
  }
}
