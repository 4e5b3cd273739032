internal import Diagnostics
internal import FleetModel
internal import Host
internal import NodeConnections
internal import RolloutPlanning
internal import SecretStore

/// The steps of a `KeyHandover` around a rollout. Each one looks at the nodes again, and so can be repeated.
extension FleetDeployment {
  /// What has to come before the plan's own steps.
  func prepare(for plan: DeploymentPlan, talk: RolloutTalk) async throws(CommandFailure) -> Report {
    var report: Report = try await handOverReleaseKey(plan, talk: talk)
    guard !report.hasErrors, !plan.keys.untrusting.isEmpty else { return report }
    talk.tell("the nodes learn to trust the new CA")
    report.merge(try await rollOutSecrets(after: plan, onlyTrust: true, talk: talk))
    return report
  }

  /// What follows them.
  func finish(_ plan: DeploymentPlan, talk: RolloutTalk) async throws(CommandFailure) -> Report {
    var report: Report = Report()
    if plan.keys.leavesAuthorities {
      talk.tell("the nodes drop the old CA")
      report = try await rollOutSecrets(after: plan, onlyTrust: false, talk: talk)
    }
    if !report.hasErrors { report.merge(try await handOverHostKeys(plan, talk: talk)) }
    return report
  }

  private func rollOutSecrets(after main: DeploymentPlan, onlyTrust: Bool, talk: RolloutTalk)
    async throws(CommandFailure)
    -> Report
  {
    var choices: DeploymentChoices = main.choices
    (choices.goal, choices.resumes, choices.reboot, choices.secrets) = (
      .secrets, false, .never, SecretChoices()
    )
    choices.secrets.isOnlyTrust = onlyTrust
    let plan: DeploymentPlan = try await plan(choices, isOffline: false, talk: talk)
    guard !plan.report.hasErrors else { return plan.report.errors }
    return plan.steps.isEmpty ? Report() : try await rollOut(plan, talk: talk).report
  }

  private func handOverReleaseKey(_ plan: DeploymentPlan, talk: RolloutTalk) async throws(CommandFailure)
    -> Report
  {
    let nodes: [DeploymentNode] = plan.nodes.filter { plan.keys.releaseKeys[$0.name] != nil }
    guard !nodes.isEmpty else { return Report() }
    let key: [UInt8] = try storeFile(.releasePublicKey)
    return try await holding(nodes, plan.choices, talk: talk) {
      node, answer, context throws(ConnectionFailure) in
      let files: [String] = plan.keys.releaseKeys[node.name] ?? []
      context.tell(node, "gets the new release key")
      let outcome = try await context.shell.trust(key, inPlaceOf: files, on: node.host)
      guard outcome.isDone else { return context.refusal(outcome, node, "cannot replace its release key") }
      let trusted: Set<String> = try await context.shell.ask(node.host, node.shortQuestion).trust.keys
      guard let stays = files.first(where: { answer.trust.files[$0].map(trusted.contains) == true }) else {
        return Report()
      }
      return node.finding(
        SecretRules.unfinishedRekeying, "still trusts the release key of \(NodeTrust.directory)/\(stays)",
        help: "delete every file with that key on the node, then run `\(context.next.again)`",
        severity: .error)
    }
  }

  private func handOverHostKeys(_ plan: DeploymentPlan, talk: RolloutTalk) async throws(CommandFailure)
    -> Report
  {
    let nodes: [DeploymentNode] = plan.nodes.filter { plan.keys.hostKeys[$0.name] != nil }
    guard !nodes.isEmpty else { return Report() }
    var read: [Name: [UInt8]] = [:]
    for node in nodes { read[node.name] = try storeFile(.hostKey(of: node.name)) }
    let keys: [Name: [UInt8]] = read
    let report: Report = try await holding(nodes, plan.choices, talk: talk) {
      node, _, context throws(ConnectionFailure) in
      context.tell(node, "gets the new host key")
      let outcome = try await context.shell.replaceHostKey(with: keys[node.name] ?? [], on: node.host)
      let byHand: String =
        "install the output of `\(imagegen: .secretsShow, "\(fleet.name.value)/\(SecretFile.hostKey(of: node.name))")` as its host key "
        + "yourself, and run `\(context.next.command(.deploy, "--pin", "\(node.name)=\(plan.keys.hostKeys[node.name] ?? "")"))`"
      guard outcome.isDone else {
        return node.finding(
          SecretRules.unfinishedRekeying, "cannot replace its host key: \(outcome.message)", help: byHand,
          severity: .error)
      }
      // sshd does not listen for a moment while it reloads.
      let isShown: Bool? = await Deadline(seconds: 60).poll {
        (try? await context.shell.hostKey(of: node.host, kinds: [.ed25519]))?.fingerprint
          == plan.keys.hostKeys[node.name] ? true : nil
      }
      guard isShown == nil else { return Report() }
      return node.finding(
        SecretRules.unfinishedRekeying, "does not show its new host key", help: byHand, severity: .error)
    }
    guard !report.hasErrors else { return report }
    do throws(HostError) { try HostKeyPins.finishChange(of: nodes.map(\.pins), in: secrets) } catch {
      throw .environment(error)
    }
    talk.tell("removed the former host keys from \(secrets.path)/\(HostKeyPins.name): commit it")
    return report
  }

  private func storeFile(_ file: SecretFile) throws(CommandFailure) -> [UInt8] {
    do throws(SecretError) { return try secrets.read(file) } catch { throw error.failure }
  }

  /// Does something that interrupts no service on all of these nodes, under their leases.
  func holding(
    _ nodes: [DeploymentNode], _ choices: DeploymentChoices, talk: RolloutTalk,
    _ work:
      @escaping @Sendable (DeploymentNode, NodeAnswer, RunContext) async throws(ConnectionFailure) -> Report
  ) async throws(CommandFailure) -> Report {
    let survey: FleetSurvey = await FleetSurvey(nodes, shell)
    let leases: Leases = try Leases(changing: nodes, among: nodes, survey: survey, secrets)
    let context: RunContext = try begin(choices, talk: talk)
    return await leases.holding(context) {
      await context.each(nodes) { node throws(ConnectionFailure) in
        guard let answer = try survey.answers[node.name]?.get(), !HostInterruption.isWanted else {
          return node.finding(
            RolloutRules.interrupted, "was next when the rollout was interrupted",
            help: "run `\(context.next.again)` to continue")
        }
        return try await work(node, answer, context)
      }
    }
  }
}
