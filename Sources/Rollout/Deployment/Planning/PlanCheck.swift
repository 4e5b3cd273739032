internal import Bundles
internal import Diagnostics
internal import FleetModel
internal import NodeConnections
internal import RolloutPlanning

/// Everything that speaks against a plan, found before anything changes.
struct PlanCheck {
  let plan: DeploymentPlan
  let fleet: Fleet
  let next: NextCommands
  /// The name under which this operator holds leases.
  let run: String

  var report: Report {
    var report = Report()
    for node in plan.nodes {
      report.merge(access(to: node))
      if plan.choices.nodes.contains(node.name), let answer = plan.survey?[node.name] {
        report.merge(node.departureFindings(answer, next))
        report.merge(node.systemFindings(answer, next))
        if plan.choices.goal == .release { report.merge(node.ufwFindings(answer)) }
      }
      if let step = plan.steps[node.name] {
        if step.action == .install, let answer = step.answer {
          report.merge(MissingDisks(node, answer, next: next).report(isForRollout: true))
        }
        report.merge(material(of: step))
        report.merge(refusals(of: step))
        report.merge(membership(of: step))
        report.merge(takeover(by: step))
      } else if plan.choices.nodes.contains(node.name),
        let broken = plan.survey?[node.name]?.status?.broken.first
      {
        report.merge(
          node.finding(
            RolloutRules.unhealthy, "needs no change, but \(broken) is not ready",
            help: "run `\(next.command(.status))`", severity: .warning))
      }
    }
    // A node that cannot be asked for such a reason is not down: the majorities follow once it is mended.
    let causes = [
      RolloutRules.hostKey, RolloutRules.otherHostKey, RolloutRules.noAccess, HostRules.unreadable,
    ].map(\.code)
    if !report.diagnostics.contains(where: { causes.contains($0.code) }) { report.merge(majorities) }
    let sequences: Report = SequenceCheck(plan: plan, next: next).report
    report.merge(sequences)
    let refusing: [String] =
      sequences.errors.diagnostics.compactMap(\.node)
      + plan.orderedSteps.filter { $0.preview?.refusals.contains { $0.rule == .floor } == true }.map(
        \.node.name.description)
    report.merge(CheckoutCheck(plan: plan, fleet: fleet, next: next, refusing: Set(refusing)).report)
    report.merge(ActivationCheck(plan: plan, next: next).report)
    report.merge(KeptLineCheck(plan: plan, next: next).report)
    report.merge(MoveCheck(plan).report(in: fleet, next))
    for address in plan.moves.addresses { report.merge(address.findings(in: plan, of: fleet, next)) }
    report.merge(newGroups)
    report.merge(lastNodes)
    report.merge(SecretCheck(plan: plan, fleet: fleet, next: next).report)
    report.merge(Self.placeholders(of: plan.nodes))
    return report
  }

  /// Addresses that were never set.
  static func placeholders(of nodes: [DeploymentNode]) -> Report {
    var report = Report()
    for node in nodes {
      for address in node.placeholders {
        report.add(
          Diagnostic(
            RolloutRules.documentationAddress, "address \(address.value) is reserved for documentation",
            at: address.span, help: "set the address that \(node.name) has",
            node: node.name.description))
      }
    }
    return report
  }

  private func access(to node: DeploymentNode) -> Report {
    switch plan.survey?.answers[node.name] {
    case nil: return Report()
    case .failure(let failure):
      // A voter that is left out only counts as down.
      let isUnpinned: Bool = failure == .noHostKey && plan.choices.without.contains(node.name)
      return !plan.choices.nodes.contains(node.name)
        && (failure.isSilence || failure.fault != nil || isUnpinned)
        ? Report() : node.finding(failure, next)
    case .success(let answer):
      return node.leaseFindings(answer, run: run, next) ?? node.identityFindings(answer)
    }
  }

  /// What the operator's side lacks.
  private func material(of step: DeploymentStep) -> Report {
    let node = step.node
    guard step.sendsSecrets else { return Report() }
    guard node.hasRelease else {
      return node.finding(
        RolloutRules.unsupported, "has no release to deploy",
        help: "add \(node.system.output.rawValue) to its outputs")
    }
    let unbuilt = node.system.buildFindings(of: node, next)
    guard !unbuilt.hasErrors || step.action == .secrets else { return unbuilt }
    guard node.release?.isSigned == false, node.secrets.missing(on: step.answer).isEmpty else {
      return Report()
    }
    return node.finding(
      RolloutRules.secrets, "has an unsigned bundle",
      help: "run `\(next.command(.secrets))`, then `\(next.again)`")
  }

  /// What the node itself has against the step.
  private func refusals(of step: DeploymentStep) -> Report {
    var report = Report()
    let node = step.node
    let status = step.answer?.status
    if step.action == .install, let status, !status.differences.isEmpty, !status.isInterrupted {
      let isWaived = plan.choices.skipped.contains(NodeRule.edit.rawValue)
      report.merge(
        node.finding(
          RolloutRules.edited, "has files that were changed by hand: \(status.differences.abridged())",
          help: isWaived
            ? nil
            : "copy what you need into the profile, then run `\(next.again) --skip \(NodeRule.edit.rawValue)` to replace them",
          severity: isWaived ? .warning : nil))
    }
    if let fault = step.answer?.fault {
      report.merge(
        node.finding(
          HostRules.unreadable,
          "gets its release again, and cannot roll back: \(RolloutTalk.printable(fault.reason))",
          help: nil, severity: .warning))
    }
    // The plan counts the voters itself, and knows which of them it repairs first. A bare machine gets its name later.
    var settled: [NodeRule?] = [.quorum, .edit] + (step.former == nil ? [.node] : [])
    // The step that comes first confirms what it has left unconfirmed itself.
    if plan.keys.untrusting.contains(node.name) { settled.append(.unconfirmed) }
    for refusal in step.preview?.refusals ?? [] where !settled.contains(refusal.rule) {
      report.merge(
        node.finding(RolloutRules.refused, "refuses the release: \(refusal.text)", help: refusal.help(next)))
    }
    return report
  }

  private func takeover(by step: DeploymentStep) -> Report {
    guard let units = step.answer?.unmanagedUnits, !units.isEmpty, step.answer?.fault == nil else {
      return Report()
    }
    let group = step.node.groups.map(\.name.value).first { !plan.choices.together.contains($0) }
    return step.node.finding(
      HistoryRules.unmanaged, "runs \(units.abridged()) without a release, and counts as serving",
      help: group.map { "add --together \($0) if the voters are not one cluster yet" })
  }

  /// An empty machine in a running cluster has to join it, and needs another member to ask.
  private func membership(of step: DeploymentStep) -> Report {
    let node = step.node
    let isForming =
      plan.earlier?.isComplete == false && plan.earlier?.nodes.allSatisfy { $0.former == nil } == true
    let isUnfinished =
      (isForming && plan.earlier?[node.name] != nil || plan.survey?.isFounder(node) == true)
      && step.answer?.isRemoved == false
    guard step.isFirst, step.action == .install else { return Report() }
    for group in node.groups where node.service(of: group)?.joinUnit != nil {
      let isRunning = group.voters.contains {
        $0.value != node.name && plan.survey?[$0.value]?.isSetUp == true
      }
      if isRunning, !node.joins, !isUnfinished {
        return node.finding(
          RolloutRules.secondCluster, "would bootstrap \(group.name.value), which is already running",
          help:
            "set `formed: true` in fleet.yaml and \(next.renumbering); if \(node.name) was a member, run "
            + "`\(next.remove(node.name.description))` first")
      }
      if node.joins, group.leader.value == node.name {
        return node.finding(
          RolloutRules.secondCluster, "would ask itself to join \(group.name.value)",
          help: isRunning
            ? "set `leader` of the group to a voter that is running"
            : "set `formed: false` in fleet.yaml to start a new cluster")
      }
    }
    return Report()
  }

  /// The first voter of a group that is new in a running fleet would wait for the others in vain.
  private var newGroups: Report {
    var report = Report()
    guard let survey = plan.survey, plan.choices.goal == .release else { return report }
    for (name, group) in fleet.groups.sorted(by: { $0.key < $1.key })
    where group.majority > 1 && !plan.choices.together.contains(name) {
      let voters = plan.nodes.filter { $0.groups.contains { $0.name.value == name } }
      guard voters.allSatisfy({ survey.service(of: group, on: $0) == .absent }) else { continue }
      report.add(
        Diagnostic(
          RolloutRules.majority, "no voter runs group \(name) yet, and the first one has no majority",
          at: nil,
          help: "run `\(next.again) --together \(name)` to start them in one step", severity: .warning))
    }
    return report
  }

  private var lastNodes: Report {
    plan.rollout.lastNodes.reduce(into: Report()) { report, last in
      let isLeftOut = last.others.allSatisfy(plan.choices.without.contains)
      let others = last.others.map(\.description).abridged()
      report.add(
        Diagnostic(
          RolloutRules.lastNode,
          "\(last.node) restarts service \(last.service), and is its only node "
            + (isLeftOut ? "without \(others)" : "that serves: not \(others)"),
          at: nil, help: "repair or deploy \(others) first, unless the service may be down meanwhile",
          node: last.node.description))
    }
  }

  private var majorities: Report {
    var report = Report()
    for refusal in plan.rollout.refusals {
      let down = refusal.down.listed
      let verb = refusal.down.count == 1 ? "is" : "are"
      let need = "group \(refusal.group) needs \(refusal.majority) of \(refusal.size) voters"
      let repair = "repair \(down), then run `\(next.including(refusal.down.map(\.description)).again)`"
      let (message, help) =
        if refusal.kind == .start {
          (
            "\(need) to start, and \(down) \(verb) missing",
            "run `\(next.dropping("without").command(.deploy))` to start them together"
          )
        } else if refusal.kind == .grow, !down.isEmpty {
          (
            "\(need) while \(refusal.node) joins: \(down) \(verb) down",
            repair
          )
        } else if refusal.unnamed > 0 {
          (
            "\(need), as its nodes count \(refusal.unnamed) more than the profile names",
            "restore their profiles and run `\(next.remove("NODE"))` for each; if they have left "
              + "the cluster, run `\(next.again) --interrupt \(refusal.group)`"
          )
        } else if down.isEmpty {
          (
            "\(need) and cannot spare \(refusal.node)",
            "run `\(next.again) --interrupt \(refusal.group)` to accept the interruption"
          )
        } else {
          (
            "\(need) and cannot spare \(refusal.node): \(down) \(verb) down",
            repair
          )
        }
      report.add(
        Diagnostic(RolloutRules.majority, message, at: nil, help: help, node: refusal.node.description))
    }
    return report
  }
}
