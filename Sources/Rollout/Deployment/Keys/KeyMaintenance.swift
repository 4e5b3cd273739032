internal import Diagnostics
internal import FleetAccess
internal import FleetModel
internal import Host
internal import NodeConnections
internal import RolloutPlanning
internal import SecretStore

/// The phases around a rollout that replace keys and delete secrets. They interrupt no service, and can be repeated
/// because each queries the nodes again.
struct KeyMaintenance: Sendable {
  let plan: DeploymentPlan
  let deployer: Deployer
  let progress: ProgressLog
  let findings: FindingCollector

  /// The seconds in which sshd must present its new host key.
  private static let hostKeyTimeout: Int = 60

  private var fleet: ConnectedFleet { deployer.fleet }

  /// Makes the nodes trust the store's release key in place of the keys that `secrets rekey` has replaced.
  func replaceReleaseKeys() async throws {
    let nodes = plan.nodes.filter { plan.keyHandover.releaseKeys[$0.name] != nil }
    guard !nodes.isEmpty else { return }
    let key = try fleet.secrets.read(.releasePublicKey)
    try await runUnderLeases(on: nodes) { node, answer, context throws(ConnectionFailure) in
      let files = plan.keyHandover.releaseKeys[node.name] ?? []
      context.log("gets the new release key", on: node)
      let outcome = try await context.shell.trust(key, inPlaceOf: files, on: node.host)
      guard outcome.isDone else {
        return context.findings(for: outcome, on: node, message: "cannot replace its release key")
      }
      let trustedKeys = try await context.shell.ask(node.host, node.shortQuery).trust.keys
      let remainingFile = files.first { answer.trust.files[$0].map(trustedKeys.contains) == true }
      guard let remainingFile else { return Report() }
      return node.finding(
        SecretRules.unfinishedRekeying,
        message: "still trusts the release key of \(NodeTrust.directory)/\(remainingFile)",
        help: "delete every file with that key on the node, then run `\(context.suggestions.retry)`",
        severity: .error)
    }
  }

  /// Installs the new host keys, and unpins the previous ones once every node presents its new key.
  func replaceHostKeys() async throws {
    let nodes = plan.nodes.filter { plan.keyHandover.hostKeys[$0.name] != nil }
    guard !nodes.isEmpty else { return }
    let keys = try nodes.reduce(into: [Name: [UInt8]]()) { keys, node in
      keys[node.name] = try fleet.secrets.read(.hostKey(of: node.name))
    }
    try await runUnderLeases(on: nodes) { node, _, context throws(ConnectionFailure) in
      try await installHostKey(keys[node.name] ?? [], on: node, context: context)
    }
    try HostKeyPins.finishChange(of: nodes.map(\.pins), in: fleet.secrets)
    progress.log("removed the former host keys from \(fleet.secrets.path)/\(HostKeyPins.name): commit it")
  }

  /// Deletes removed secrets from the nodes. The rollout may have pushed out the last release that needed them.
  func deleteRemovedSecrets() async throws {
    let candidates = plan.nodes.filter { plan.removedSecrets[$0.name] != nil }
    let snapshot = await FleetSnapshot(querying: candidates, shell: fleet.shell)
    let removed = RemovedSecrets.find(on: candidates, snapshot: snapshot, store: fleet.secrets)
    let nodes = candidates.filter { removed[$0.name]?.deletableNames.isEmpty == false }
    guard !nodes.isEmpty else { return }
    try await runUnderLeases(on: nodes) { node, _, context throws(ConnectionFailure) in
      // Only under the lease can the record no longer change.
      let answer = try await context.shell.ask(node.host, node.fullQuery)
      let secrets = RemovedSecrets(on: node, answer: answer, store: fleet.secrets)
      return try await SecretHistoryWriter(node: node, answer: answer, context: context).delete(secrets)
    }
  }

  /// Installs a host key on a node, and waits until sshd presents it.
  private func installHostKey(_ key: [UInt8], on node: FleetNode, context: ExecutionContext)
    async throws(ConnectionFailure) -> Report
  {
    context.log("gets the new host key", on: node)
    let outcome = try await context.shell.replaceHostKey(with: key, on: node.host)
    let fingerprint = plan.keyHandover.hostKeys[node.name]
    let help =
      "install the output of `\(imagegen: .secretsShow, "\(fleet.name)/\(SecretFile.hostKey(of: node.name))")` as its host key "
      + "yourself, and run `\(context.suggestions.command(.deploy, "--pin", "\(node.name)=\(fingerprint ?? "")"))`"
    guard outcome.isDone else {
      return node.finding(
        SecretRules.unfinishedRekeying, message: "cannot replace its host key: \(outcome.message)",
        help: help, severity: .error)
    }
    // sshd does not listen for a moment while it reloads.
    let isPresented = await Deadline(seconds: Self.hostKeyTimeout).poll { () -> Bool? in
      let presentedKey = try? await context.shell.hostKey(of: node.host, kinds: [.ed25519])
      return presentedKey?.fingerprint == fingerprint ? true : nil
    }
    guard isPresented == nil else { return Report() }
    return node.finding(
      SecretRules.unfinishedRekeying, message: "does not show its new host key", help: help, severity: .error)
  }

  /// Locks the nodes against other runs, and runs `work` on all of them concurrently. Throws if it fails on any.
  private func runUnderLeases(
    on nodes: [FleetNode],
    _ work:
      @escaping @Sendable (FleetNode, NodeAnswer, ExecutionContext) async throws(ConnectionFailure) -> Report
  ) async throws {
    let snapshot = await FleetSnapshot(querying: nodes, shell: fleet.shell)
    let leases = try Leases(changing: nodes, among: nodes, snapshot: snapshot, store: fleet.secrets)
    let context = try deployer.beginRun(options: plan.options, progress: progress)
    let report = await leases.whileHeld(context: context) {
      await context.runOnEach(nodes) { node throws(ConnectionFailure) in
        guard let answer = try snapshot.answers[node.name]?.get(), !HostInterruption.isWanted else {
          return node.finding(
            RolloutRules.interrupted, message: "was next when the rollout was interrupted",
            help: "run `\(context.suggestions.retry)` to continue")
        }
        return try await work(node, answer, context)
      }
    }
    try findings.require(report)
  }
}
