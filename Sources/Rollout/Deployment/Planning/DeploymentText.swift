internal import Diagnostics
public import Encodings
internal import FleetModel
internal import NodeConnections
internal import RolloutPlanning

extension DeploymentPlan {
  /// The plan for people, after the fleet's name.
  public var text: String {
    let waves = rollout.waves
    guard !waves.isEmpty || !report.hasErrors else { return "cannot be updated now\n" }
    guard !isEmpty else {
      switch choices.goal {
      case .release:
        return "nothing to do: the release that was built runs on \(Self.count(unchanged.count, "node"))\n"
      case .secrets: return "nothing to do: no running node has other secrets\n"
      case .rollback: return "nothing to take back\n"
      }
    }
    var text = "\(Self.count(steps.count, "node")) in \(Self.count(waves.count, "step"))\n"
    for (index, wave) in waves.enumerated() {
      text += "\(index + 1). \(Self.reason(wave))\n"
      for step in wave.nodes.compactMap({ steps[$0] }) { text += "     \(line(step))\n" }
    }
    for (task, node) in finalTasks { text += "then: task \(task.name) on \(node.name)\n" }
    if !unchanged.isEmpty { text += "unchanged: \(unchanged.listed)\n" }
    return text
  }

  /// What was done, once it was carried out.
  public var summary: String {
    Self.count(steps.count, "node") + (choices.goal == .rollback ? " returned" : " updated")
  }

  private static func count(_ number: Int, _ noun: String) -> String {
    "\(number) \(noun)\(number == 1 ? "" : "s")"
  }

  private static func reason(_ wave: RolloutPlan.Wave) -> String {
    switch wave.kind {
    case .form: "first start, all together"
    case .repair: "down or unconfirmed, so no group loses a voter"
    case .join: wave.nodes.count == 1 ? "joins the cluster" : "join the cluster"
    case .update where wave.interrupts.isEmpty: "update; all groups keep their majority"
    case .update: "update; interrupts \(wave.interrupts.listed)"
    }
  }

  private func line(_ step: DeploymentStep) -> String {
    var cells = [step.node.name.description, step.change]
    if !step.restarts.isEmpty { cells.append("may restart \(step.restarts.joined(separator: ", "))") }
    cells += tasks(before: step).map { "after task \($0.name)" }
    if choices.reboot != .never, step.action != .reboot {
      cells.append(choices.reboot == .always ? "reboots" : "reboots if needed")
    }
    return cells.joined(separator: "  ")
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
      "tasks": .strings(finalTasks.map(\.task.name)), "unchanged": .strings(unchanged.map(\.description)),
    ])
  }

  private func value(of step: DeploymentStep) -> JSONValue {
    let action =
      switch step.action {
      case .install: "install"
      case .secrets: "secrets"
      case .rollback: "rollback"
      case .reboot: "reboot"
      }
    let version = step.action == .install ? step.node.release?.version : nil
    return .object([
      "name": .string(step.node.name.description), "action": .string(action),
      "from": step.former.map { .string($0.version) }, "to": version.map { .string($0) },
      "release": step.target.isEmpty ? nil : .string(step.target), "restarts": .strings(step.restarts),
      "secrets": .strings(step.secrets), "tasks": .strings(tasks(before: step).map(\.name)),
    ])
  }
}

extension DeploymentStep {
  /// `0.1.0 -> 0.2.0`.
  var change: String {
    let from = former.map { $0.version + " " } ?? (answer == nil ? "" : "no release ")
    switch action {
    case .install:
      return "\(from)-> \(node.release?.version ?? (node.isNixOS ? "the flake's system" : "no bundle"))"
    case .secrets: return "\(from)with new secrets"
    case .rollback: return "\(from)-> the release before"
    case .reboot: return "reboots"
    }
  }
}
