internal import Bundles
internal import Diagnostics
public import FleetAccess
internal import FleetModel
internal import NodeConnections
internal import NodeDescriptions
internal import RolloutPlanning

/// Describes a plan as text, for the operator.
public struct PlanText {
  private let plan: DeploymentPlan
  private let suggestions: CommandSuggestions

  public init(_ plan: DeploymentPlan, suggestions: CommandSuggestions) {
    self.plan = plan
    self.suggestions = suggestions
  }

  /// The text that follows the fleet's name.
  public var text: String {
    let waves = plan.schedule.waves
    guard !waves.isEmpty || !plan.report.hasErrors else { return "cannot be updated now\n" }
    guard !plan.isEmpty else { return emptyPlanText }
    let size = "\(countPhrase(plan.steps.count, noun: "node")) in \(countPhrase(waves.count, noun: "step"))"
    var lines = [plan.hasRollout ? size : "no release changes"] + plan.extraSteps.before
    var pendingTasks = plan.tasks
    for (index, wave) in waves.enumerated() {
      lines += pendingTasks.removeTasks(dueBefore: wave).map { "task \($0.task.name) on \($0.node.name)" }
      lines.append("\(index + 1). \(title(of: wave))")
      lines += plan.steps(in: wave).map { "     \(line(for: $0))" }
    }
    lines += restartNotes
    lines += pendingTasks.filter { $0.awaitedUnits == nil }.map {
      "then: task \($0.task.name) on \($0.node.name)"
    }
    lines += closingNotes
    return lines.map { $0 + "\n" }.joined()
  }

  private var emptyPlanText: String {
    switch plan.options.goal {
    case .release:
      return
        "nothing to do: the release that was built runs on \(countPhrase(plan.unchangedNodes.count, noun: "node"))\n"
    case .secrets: return "nothing to do: no running node has other secrets\n"
    case .upgrade: return "nothing to do: no node has a release\n"
    case .restart: return "nothing to do: no node runs that service\n"
    case .rollback where plan.options.rollbackDestination == .beforeLastRollout:
      return
        "nothing to roll back: no node runs an update of the last rollout; `\(suggestions.command(.rollback))` rolls back further\n"
    case .rollback: return "nothing to roll back: no node runs another release\n"
    }
  }

  /// The lines about nodes whose restarts are unknown, and about reboots that remain due.
  private var restartNotes: [String] {
    var lines: [String] = []
    let unknownCount = plan.steps.values.count(where: \.hasUnpredictableRestarts)
    if unknownCount > 0 {
      lines.append(
        "restarts are not known for \(countPhrase(unknownCount, noun: "node")): all services count as restarting there"
      )
    }
    if plan.steps.values.contains(where: { !$0.pendingBootChanges.isEmpty }) {
      lines.append("no node reboots unless you add --reboot needed")
    }
    return lines
  }

  /// The line about the nodes on which the last attempt to deploy the same release has failed, if there are any.
  private var earlierFailureNotes: [String] {
    let failedSteps = plan.orderedSteps.filter { $0.failedAttempt != nil }
    guard let attempt = failedSteps.compactMap(\.failedAttempt).max(by: { $0.time < $1.time }) else {
      return []
    }
    return [
      "this release has failed on \(failedSteps.map(\.node.name).abridged), in a rollout \(attempt.author); "
        + "see `\(suggestions.command(.history))`"
    ]
  }

  /// The lines that follow all waves and tasks.
  private var closingNotes: [String] {
    var lines = plan.postponedTasks.map { task, nodes in
      "not yet: task \(task.name), which waits until this release runs on \(nodes.abridged)"
    }
    lines += plan.extraSteps.after
    if !plan.unchangedNodes.isEmpty, plan.hasRollout {
      lines.append("unchanged: \(plan.unchangedNodes.listed)")
    }
    lines += plan.notes + earlierFailureNotes + MoveCheck(plan).notes + plan.outageNotes
    return lines + plan.secretCosts.map { "cost: \($0)" }
  }

  /// Returns the line that says what was done, once the plan has been executed.
  func summary(upgrades: UpgradeLog) -> String {
    guard plan.options.goal != .upgrade else { return upgrades.summary }
    guard plan.hasRollout else { return "done" }
    if case .restart(let services) = plan.options.goal {
      return "\(services.sorted().listed) restarted on \(countPhrase(plan.steps.count, noun: "node"))"
    }
    return countPhrase(plan.steps.count, noun: "node")
      + (plan.options.goal == .rollback ? " returned" : " updated")
  }

  /// Returns the heading for nodes that change together, such as "first start" or "update; no service restarts".
  private func title(of wave: RolloutPlan.Wave) -> String {
    let steps = plan.steps(in: wave)
    let job: String = if case .restart = plan.options.goal { "restart" } else { "update" }
    switch wave.kind {
    case .form:
      return plan.schedule.waves.count == 1 && steps.count > 1 ? "first start, all together" : "first start"
    case .join where steps.contains { $0.node.clusterServices.isEmpty }: return "first start"
    case .join: return steps.count == 1 ? "joins the cluster" : "join the cluster"
    case .repair where steps.allSatisfy(\.isFirstRelease): return "first start"
    case .repair where steps.allSatisfy { $0.node.groups.isEmpty }:
      return "not serving, so nothing is interrupted"
    case .repair: return "down or unconfirmed, so no group loses a voter"
    case .update where !wave.interrupts.isEmpty: return "\(job); interrupts \(wave.interrupts.listed)"
    case .update where steps.allSatisfy { $0.affectedServices == [] }:
      // A rollback can bring back a service that the profiles no longer have.
      let added = Set(steps.flatMap { $0.access?.change?.addedServices ?? [] }).sorted()
      return added.isEmpty ? "update; no service restarts" : "update; starts \(added.joined(separator: ", "))"
    case .update where steps.contains { !$0.restartingGroups.isEmpty }:
      return "\(job); all groups keep their majority"
    case .update: return wave.tries.isEmpty ? job : "\(job); first node of \(wave.tries.listed)"
    }
  }

  /// Returns the line that describes the step of one node.
  private func line(for step: DeploymentStep) -> String {
    var cells = [step.node.name.description, step.summary]
    if step.changesRelease, step.isContentKnown, !plan.checkout.derivesVersionFromGit,
      let sequence = step.targetRelease?.sequence,
      step.currentRelease?.sequence == sequence
    {
      cells.append("other content, same sequence")
    }
    cells += step.unitNotes
    if step.activation != nil, step.restartedUnits.isEmpty, step.reloadedUnits.isEmpty {
      cells.append("its dry run restarts nothing")
    }
    cells += plan.trialServices(of: step).map { "after a trial instance of \($0)" }
    cells += plan.tasks(before: step).map { "after task \($0.name)" }
    cells += plan.tasks.filter { $0.awaitedUnits != nil && $0.node.name == step.node.name }.map {
      "with task \($0.task.name)"
    }
    cells += step.node.tasksAfterUpdate.map { "then task \($0.name)" }
    let ledServices = step.node.services(ledIn: step.answer?.status).filter { step.interrupts(any: [$0]) }
    if !ledServices.isEmpty { cells.append("leads \(ledServices.sorted().listed) now") }
    if step.mayReboot, step.action != .reboot {
      cells.append(plan.options.rebootPolicy == .always ? "reboots" : "reboots if needed")
    }
    cells += step.bootNotes
    return (cells + SecretDelivery(step).planCells).joined(separator: "  ")
  }
}
