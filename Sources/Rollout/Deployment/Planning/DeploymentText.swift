internal import Bundles
internal import Diagnostics
public import Encodings
internal import FleetModel
internal import NodeConnections
internal import RolloutPlanning

extension DeploymentPlan {
  /// The plan for people, after the fleet's name.
  public func text(_ next: NextCommands) -> String {
    let waves = rollout.waves
    guard !waves.isEmpty || !report.hasErrors else { return "cannot be updated now\n" }
    guard !isEmpty else {
      switch choices.goal {
      case .release:
        return "nothing to do: the release that was built runs on \(Self.count(unchanged.count, "node"))\n"
      case .secrets: return "nothing to do: no running node has other secrets\n"
      case .upgrade: return "nothing to do: no node has a release\n"
      case .restart: return "nothing to do: no node runs that service\n"
      case .rollback where choices.destination == .beforeLastRollout:
        return
          "nothing to roll back: no node runs an update of the last rollout; `\(next.command(.rollback))` rolls back further\n"
      case .rollback: return "nothing to roll back: no node runs another release\n"
      }
    }
    var text =
      hasRollout
      ? "\(Self.count(steps.count, "node")) in \(Self.count(waves.count, "step"))\n" : "no release changes\n"
    text += chores.before.map { $0 + "\n" }.joined()
    var open = tasks
    for (index, wave) in waves.enumerated() {
      for planned in open.take(before: wave) { text += "task \(planned.task.name) on \(planned.node.name)\n" }
      text += "\(index + 1). \(title(of: wave))\n"
      for step in wave.nodes.compactMap({ steps[$0] }) { text += "     \(line(step))\n" }
    }
    let unknown = steps.values.count { !$0.knowsRestarts && !$0.isFirst && !$0.mayReboot && $0.system == nil }
    if unknown > 0 {
      text +=
        "restarts are not known for \(Self.count(unknown, "node")): all services count as restarting there\n"
    }
    if steps.values.contains(where: { !$0.dueBootChanges.isEmpty }) {
      text += "no node reboots unless you add --reboot needed\n"
    }
    for planned in open where planned.units == nil {
      text += "then: task \(planned.task.name) on \(planned.node.name)\n"
    }
    for (task, nodes) in postponedTasks {
      text += "not yet: task \(task.name), which waits until this release runs on \(nodes.abridged)\n"
    }
    text += chores.after.map { $0 + "\n" }.joined()
    if !unchanged.isEmpty, hasRollout { text += "unchanged: \(unchanged.listed)\n" }
    return text + (notes + MoveCheck(self).notes + outageNotes).map { $0 + "\n" }.joined()
      + secretCosts.map { "cost: \($0)\n" }.joined()
  }

  /// What was done, once it was carried out.
  func summary(of upgrades: UpgradeLog) -> String {
    guard choices.goal != .upgrade else { return upgrades.summary }
    guard hasRollout else { return "done" }
    if case .restart(let services) = choices.goal {
      return "\(services.sorted().listed) restarted on \(Self.count(steps.count, "node"))"
    }
    return Self.count(steps.count, "node") + (choices.goal == .rollback ? " returned" : " updated")
  }

  private var interruptedServices: [Name] {
    let restarting: [Name] = outages.map(\.name.value)
    return restarting + MoveCheck(self).outages.map(\.service).filter { !restarting.contains($0) }
  }

  static func count(_ number: Int, _ noun: String) -> String {
    "\(number) \(noun)\(number == 1 ? "" : "s")"
  }

  private func title(of wave: RolloutPlan.Wave) -> String {
    let steps = wave.nodes.compactMap { self.steps[$0] }
    let job: String = if case .restart = choices.goal { "restart" } else { "update" }
    switch wave.kind {
    case .form:
      return rollout.waves.count == 1 && steps.count > 1 ? "first start, all together" : "first start"
    case .join where steps.contains { $0.node.clusterServices.isEmpty }: return "first start"
    case .join: return steps.count == 1 ? "joins the cluster" : "join the cluster"
    case .repair where steps.allSatisfy(\.isFirst): return "first start"
    case .repair where steps.allSatisfy { $0.node.groups.isEmpty }:
      return "not serving, so nothing is interrupted"
    case .repair: return "down or unconfirmed, so no group loses a voter"
    case .update where !wave.interrupts.isEmpty: return "\(job); interrupts \(wave.interrupts.listed)"
    case .update where steps.allSatisfy { $0.affectedServices == [] }: return "update; no service restarts"
    case .update where steps.contains { !$0.restartingGroups.isEmpty }:
      return "\(job); all groups keep their majority"
    case .update: return wave.tries.isEmpty ? job : "\(job); first node of \(wave.tries.listed)"
    }
  }

  private func line(_ step: DeploymentStep) -> String {
    var cells = [step.node.name.description, step.change]
    if step.bringsOtherRelease, step.isContentKnown, !checkout.numbersRelease,
      let sequence = step.next?.sequence,
      step.former?.sequence == sequence
    {
      cells.append("other content, same sequence")
    }
    let lists = [
      ("restarts", step.restarts), ("reloads", step.reloads), ("stops", step.stops),
      ("does not restart", step.activation?.skips ?? []), ("adds", step.system?.addedUnits ?? []),
    ]
    for (verb, units) in lists where !units.isEmpty {
      cells.append("\(verb) \(units.joined(separator: ", "))")
    }
    if step.activation != nil, step.restarts.isEmpty, step.reloads.isEmpty {
      cells.append("its dry run restarts nothing")
    }
    cells += twins(of: step).map { "after a trial instance of \($0)" }
    cells += tasks(before: step).map { "after task \($0.name)" }
    cells += tasks.filter { $0.units != nil && $0.node.name == step.node.name }.map {
      "with task \($0.task.name)"
    }
    cells += step.node.tasksAfterUpdate.map { "then task \($0.name)" }
    let led = step.node.services(ledIn: step.answer?.status).filter { step.interrupts(any: [$0]) }
    if !led.isEmpty { cells.append("leads \(led.sorted().listed) now") }
    if step.mayReboot, step.action != .reboot {
      cells.append(choices.reboot == .always ? "reboots" : "reboots if needed")
    }
    cells += step.bootCells
    return (cells + SecretDelivery(step).cells).joined(separator: "  ")
  }

  private func twins(of step: DeploymentStep) -> [String] {
    TwinTrial.all(of: step, choices).map(\.service.name.value.description)
  }

  /// The plan for programs.
  public var value: JSONValue {
    .object([
      "waves": .array(
        rollout.waves.map { wave in
          .object([
            "kind": .string(wave.kind.rawValue), "nodes": .strings(wave.nodes.map(\.description)),
            "interrupts": wave.interrupts.isEmpty ? nil : .strings(wave.interrupts.map(\.description)),
          ])
        }),
      "nodes": .array(steps.sorted { $0.key < $1.key }.map { value(of: $0.value) }),
      "tasks": .strings(tasks.map(\.task.name)), "unchanged": .strings(unchanged.map(\.description)),
      "postponedTasks": .strings(ifAny: postponedTasks.map(\.task.name)),
      "before": .strings(ifAny: chores.before), "after": .strings(ifAny: chores.after),
      "outages": .strings(ifAny: interruptedServices.map(\.description)),
      "costs": secretCosts.isEmpty ? nil : .strings(secretCosts),
    ])
  }

  private func value(of step: DeploymentStep) -> JSONValue {
    let action =
      switch step.action {
      case .install: "install"
      case .secrets: "secrets"
      case .rollback: "rollback"
      case .reboot: "reboot"
      case .upgrade: "upgrade"
      case .restart: "restart"
      case .tasks: "tasks"
      }
    let version = step.action == .install || step.rollback != nil ? step.next?.version : nil
    return .object([
      "name": .string(step.node.name.description), "action": .string(action),
      "from": step.former.map { .string($0.version) }, "to": version.map { .string($0) },
      "release": step.target.isEmpty ? nil : .string(step.target), "restarts": .strings(step.restarts),
      "reloads": .strings(step.reloads), "stops": .strings(step.stops),
      "restartsKnown": .bool(step.knowsRestarts), "files": .strings(step.files),
      "adds": step.system.map { .strings($0.addedUnits) }, "boot": step.bootValue,
      "packages": .strings(ifAny: step.effect?.packages ?? []),
      "dependencies": .strings(ifAny: step.effect?.dependencies ?? []),
      "removedPackages": .strings(ifAny: step.effect?.removedPackages ?? []),
      "stayingPackages": .strings(ifAny: step.effect?.stayingPackages ?? []),
      "granted": .strings(ifAny: step.effect?.granted ?? []),
      "revoked": .strings(ifAny: step.effect?.revoked ?? []),
      "leftData": .strings(ifAny: data.left(on: step.node.name)),
      "emptyData": .strings(ifAny: emptyData(of: step)),
      "restoredData": .strings(ifAny: restoredData(on: step.node.name)),
      "deployed": step.answer?.history.activation?.json,
      "stayingSecrets": step.rollback == nil ? nil : .strings(step.stayingSecrets),
      "restoredSecrets": step.rollback == nil ? nil : .strings(step.restoredSecrets),
      "secrets": .strings(step.secrets), "tasks": .strings(tasks(before: step).map(\.name)),
      "tasksAfter": .strings(ifAny: step.node.tasksAfterUpdate.map(\.name)),
      "twins": .strings(ifAny: twins(of: step)), "heldLines": step.effect?.json["heldLines"],
      "secretChanges": step.answer != nil && step.sendsSecrets ? SecretDelivery(step).value : nil,
    ])
  }
}

extension DeploymentStep {
  /// What the rollout says as the step begins.
  var announcement: String {
    if case .restart(let units) = action { return "restarts \(units.joined(separator: ", "))" }
    return "\(isTrialBoot ? "reboots" : "switches"): \(change)"
  }

  /// `0.1.0 -> 0.2.0`.
  var change: String {
    let from =
      former.map { $0.version + " " }
      ?? (answer == nil ? "" : node.isDamaged ? "a damaged release " : "no release ")
    switch action {
    case .install:
      return "\(from)-> \(node.release?.version ?? node.system.unknownRelease)"
    case .secrets: return "\(from)with new secrets"
    case .rollback(let target): return "\(from)-> \(target.release.version)"
    case .reboot: return "reboots"
    case .upgrade: return "\(from)with the newest packages"
    case .restart, .tasks: return former?.version ?? "as it is"
    }
  }
}
