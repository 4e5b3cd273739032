internal import BringUp
internal import Bundles
public import Diagnostics
internal import FleetModel
internal import Host
internal import NodeConnections
internal import RolloutPlanning
internal import SecretStore

/// Gathers what a plan is made of: the last rollout, what was built, and what the nodes answer.
extension FleetDeployment {
  /// Plans a rollout.
  ///
  /// - Parameter isOffline: Neither the nodes nor Nix are asked.
  public func plan(_ choices: DeploymentChoices, isOffline: Bool, talk: RolloutTalk)
    async throws(CommandFailure)
    -> DeploymentPlan
  {
    var choices = choices
    // The profiles may not say which nodes share a service.
    if flaws.errors.hasErrors { choices.atOnce = .nodes(1) }
    // The hosts of a lab have the clock of the operator's machine.
    if secrets.isOfLab { choices.skipped.append(NodeRule.clockSource.rawValue) }
    let checkout = Checkout(directory: profiles, flake: flake.ownDirectory, release: fleet.release.commit)
    let record = try lastRollout(isResumed: choices.resumes)
    if choices.resumes { choices.nodes = choices.nodes.filter { record?[$0] != nil } }
    var nodes = nodes.filter { choices.nodes.contains($0.name) || !$0.groups.isEmpty }
    // Any node may be the only one that knows the last rollout.
    let asksAll =
      choices.goal == .rollback && choices.destination == .beforeLastRollout
      && !PlanCheck.placeholders(of: self.nodes).hasErrors
    let asked =
      asksAll ? self.nodes.filter { !choices.without.contains($0.name) || !$0.groups.isEmpty } : nodes
    // Nobody is contacted for a fleet whose addresses are still those of the example.
    let survey =
      isOffline || PlanCheck.placeholders(of: nodes).hasErrors
      ? nil : await reread(&nodes, after: await settledSurvey(of: asked, talk), choices)
    let earlier = try stillValid(record, survey, checkout, isResumed: choices.resumes)
    var report = try await admit(&nodes, survey, choices)
    let isAdmitted = !report.hasErrors
    var (keys, removedSecrets): (KeyHandover, [Name: RemovedSecrets]) = (KeyHandover(), [:])
    if isAdmitted, let survey, choices.sendsSecrets {
      let chosen: [DeploymentNode] = nodes.filter { choices.nodes.contains($0.name) }
      (keys, removedSecrets) = (
        try KeyHandover(of: chosen, survey, self), self.removedSecrets(on: chosen, survey)
      )
      report.merge(keys.findings(on: choices, self))
      keys.apply(to: &nodes, onlyTrust: choices.secrets.isOnlyTrust)
    }
    var targets: [Name: RollbackTarget] = [:]
    if isAdmitted, let survey, choices.goal == .release {
      report.merge(await evaluate(&nodes, survey, width: FleetFlake.width(jobs: choices.jobs)))
    } else if isAdmitted, let survey, choices.goal == .rollback {
      targets = await rollbackTargets(choices, survey, earlier: earlier, &report)
    }
    var steps: [Name: DeploymentStep] = [:]
    let awaited: Set<Name> = awaitedNodes(survey)
    for node in nodes where isAdmitted && choices.nodes.contains(node.name) {
      if choices.resumes, let built = node.release, built.digest != earlier?[node.name]?.digest {
        throw CommandFailure(
          status: .findings, message: "\(node.name) was built again since that rollout",
          help: "run `\(next.command(.deploy, "--yes"))` to roll out the new build")
      }
      steps[node.name] = DeploymentStep(
        node, survey?[node.name], returningTo: targets[node.name], choices,
        isAwaited: awaited.contains(node.name))
    }
    report.merge(
      OwnFlakeCheck(skipped: choices.skipped, next: next).report(on: steps.values))
    for (name, preview) in await previews(of: steps, choices, talk) { steps[name]?.preview = preview }
    let services = self.nodes.reduce(into: [Name: [Name]]()) { $0[$1.name] = $1.services.map(\.name) }
    let needs = self.nodes.reduce(into: [Name: [Name]]()) { $0[$1.name] = $1.needs }
    let tiers = Tiers.of(services: services, needs: needs, groups: groups)
    if tiers == nil, !steps.isEmpty {
      report.add(
        Diagnostic(
          StackRules.circle, "nodes require each other's services, so the rollout cannot follow `requires`",
          at: nil,
          help: "move a service to another node, or name the nodes that should change first"))
    }
    // Going back, an app leaves before the database does.
    let order = (tiers ?? [:]).mapValues { choices.goal == .rollback ? -$0 : $0 }
    var moves: FleetMoves = await self.moves(in: steps, survey, choices, talk)
    func assembled() -> DeploymentPlan {
      var plan = DeploymentPlan(
        nodes, groups: groups, services: services, tiers: order, moves: moves, steps: steps, survey: survey,
        earlier: earlier,
        checkout: checkout, removed: removals.groups(stillCountedIn: survey), choices: choices
      ) {
        BringUpPlan(fleet, nodes: starting).steps.map(\.nodes)
      }
      (plan.keys, plan.removedSecrets) = (keys, removedSecrets)
      let check = PlanCheck(plan: plan, fleet: fleet, next: next, run: runName.text)
      plan.report = report
      if isAdmitted {
        plan.report.merge(check.report)
        if let survey { plan.report.merge(LeaderCheck(self, survey).report) }
        plan.report.merge(DistributionCheck(plan: plan, isInLab: secrets.isOfLab, next: next).report)
      }
      return plan
    }
    // Nothing is built or copied for a plan that is refused anyway.
    var plan = assembled()
    if !plan.report.hasErrors, steps.values.contains(where: \.changesSystem) {
      report.merge(await previewSystems(of: &steps, choices, talk: talk))
      moves = await self.moves(in: steps, moves.survey, choices, talk)
      plan = assembled()
    }
    if survey != nil, isAdmitted {
      let data: DataChanges = await dataChanges(of: plan, moves.survey)
      for copy in data.copies { steps[copy.node]?.copiedData.append(copy.path) }
      if !data.copies.isEmpty { plan = assembled() }
      plan.data = data
    }
    if isAdmitted { plan.report.merge(DataCheck(plan: plan, deployment: self).report) }
    plan.report.merge(await flake.report)
    return plan
  }

  private func lastRollout(isResumed: Bool) throws(CommandFailure) -> RunRecord? {
    let record: RunRecord? = try RunRecord(in: records)
    if isResumed, record?.isTakenBack == true {
      throw CommandFailure(
        status: .findings, message: "the last rollout was fully or partly rolled back",
        help: "run `\(next.command(.rollback, "--last", "--yes"))` to finish that, or "
          + "`\(next.command(.deploy, "--yes"))` to roll out again")
    }
    guard isResumed, record == nil else { return record }
    throw CommandFailure(
      status: .findings, message: "\(records) has no earlier rollout", help: "run `\(next.command(.deploy))`"
    )
  }

  /// The record, unless another checkout has changed its nodes since.
  private func stillValid(_ record: RunRecord?, _ survey: FleetSurvey?, _ checkout: Checkout, isResumed: Bool)
    throws(CommandFailure) -> RunRecord?
  {
    guard let survey, let later = record?.laterChange(in: survey, checkout) else { return record }
    guard isResumed else { return nil }
    throw CommandFailure(
      status: .findings,
      message:
        "another checkout has changed the nodes since that rollout: \(later.to.version) was \(later.credit)",
      help: "run `\(next.command(.history))`, then `\(next.command(.deploy))` for a new plan")
  }

  /// Asks the nodes, and waits for the switches that a killed run of this operator has left running.
  private func settledSurvey(of nodes: [DeploymentNode], _ talk: RolloutTalk) async -> FleetSurvey {
    var survey = FleetSurvey()
    var open = nodes
    _ = await Deadline(seconds: 300).poll(isEager: true) { () -> Bool? in
      survey.answers.merge(await FleetSurvey(open, shell, talk: talk).answers) { $1 }
      open = open.filter {
        survey[$0.name]?.isBusy == true && survey[$0.name]?.status?.lease?.run == runName.text
      }
      return open.isEmpty ? true : nil
    }
    return survey
  }

  /// Asks nodes that cannot read their release once more, with the installer that the rollout would bring. A release that is
  /// damaged counts as none if the operator wants it replaced, and its units as those of a host that was set up by hand.
  private func reread(_ nodes: inout [DeploymentNode], after first: FleetSurvey, _ choices: DeploymentChoices)
    async
    -> FleetSurvey
  {
    var survey: FleetSurvey = first
    let replaces: Bool = choices.goal == .release && choices.skipped.contains(NodeRule.edit.rawValue)
    for part in [NodeFault.Part.installer, .release] where part == .installer || replaces {
      let indices: [Int] = nodes.indices.filter { survey.fault(of: nodes[$0].name)?.part == part }
      let supplies = Supplies.each(for: indices.map { nodes[$0] }, secrets)
      for index in indices {
        // Without an installer, the first answer stands.
        nodes[index].spareInstaller = (try? supplies[nodes[index].name]?.get())?.installer ?? []
        nodes[index].isDamaged = part == .release
      }
      survey.answers.merge(await FleetSurvey(indices.map { nodes[$0] }, shell).answers) { $1 }
    }
    return survey
  }

  /// Has Nix name the systems of the NixOS nodes that have answered.
  private func evaluate(_ nodes: inout [DeploymentNode], _ survey: FleetSurvey, width: Int) async -> Report {
    let asked = nodes.filter { $0.hasRelease && $0.release == nil && survey[$0.name] != nil }
    let systems = await FleetSurvey.each(asked, width: width) {
      node -> Result<BuiltRelease?, FleetFlake.Failure> in
      do throws(FleetFlake.Failure) {
        return .success(try await node.system.release(of: node.name, in: flake))
      } catch {
        return .failure(error)
      }
    }
    var failures: [Name: FlakeFailure] = [:]
    for index in nodes.indices {
      switch systems[nodes[index].name] {
      case nil: break
      case .success(let release): nodes[index].release = release
      case .failure(let failure):
        failures[nodes[index].name] = failure
      }
    }
    var report = FlakeFailure.report(failures, next)
    if asked.contains(where: { $0.system.output == .nixos }), let warning = flake.warning {
      report.add(warning)
    }
    return report
  }

  /// What the nodes say of the releases that they would get. Another node's machine is not asked.
  private func previews(of steps: [Name: DeploymentStep], _ choices: DeploymentChoices, _ talk: RolloutTalk)
    async -> [Name: NodePreview]
  {
    let asked = steps.values.filter {
      $0.action == .install && $0.answer.map($0.node.identityFindings)?.hasErrors == false
    }
    guard !asked.isEmpty else { return [:] }
    // A plan can do without the installer.
    let supplies = Supplies.each(for: asked.map(\.node), secrets)
    return await FleetSurvey.each(asked.map(\.node)) { node in
      guard let step = steps[node.name] else { return nil }
      return await talk.waiting(node.name, for: "its check of the release") { () -> NodePreview? in
        await node.system.preview(of: step, choices, try? supplies[node.name]?.get(), shell)
      }
    }.compactMapValues(\.self)
  }
}
