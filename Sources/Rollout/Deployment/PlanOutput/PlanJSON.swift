internal import Bundles
internal import Diagnostics
public import Encodings
internal import FleetAccess
internal import FleetModel
internal import NodeConnections
internal import NodeDescriptions
internal import RolloutPlanning

/// Describes a plan as JSON, for programs.
public struct PlanJSON {
  private let plan: DeploymentPlan

  public init(_ plan: DeploymentPlan) {
    self.plan = plan
  }

  public var value: JSONValue {
    .object([
      "waves": .array(
        plan.schedule.waves.map { wave in
          .object([
            "kind": .string(wave.kind.rawValue), "nodes": .strings(wave.nodes.map(\.description)),
            "interrupts": wave.interrupts.isEmpty ? nil : .strings(wave.interrupts.map(\.description)),
          ])
        }),
      "nodes": .array(plan.steps.sorted { $0.key < $1.key }.map { value(of: $0.value) }),
      "tasks": .strings(plan.tasks.map(\.task.name)),
      "unchanged": .strings(plan.unchangedNodes.map(\.description)),
      "postponedTasks": .strings(ifAny: plan.postponedTasks.map(\.task.name)),
      "before": .strings(ifAny: plan.extraSteps.before), "after": .strings(ifAny: plan.extraSteps.after),
      "outages": .strings(ifAny: interruptedServices.map(\.description)),
      "costs": plan.secretCosts.isEmpty ? nil : .strings(plan.secretCosts),
    ])
  }

  /// Returns the JSON object for the step of one node.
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
    let version = step.action == .install || step.rollbackTarget != nil ? step.targetRelease?.version : nil
    return .object([
      "name": .string(step.node.name.description), "action": .string(action),
      "from": step.currentRelease.map { .string($0.version) }, "to": version.map { .string($0) },
      "release": step.targetDigest.isEmpty ? nil : .string(step.targetDigest),
      "restarts": .strings(step.restartedUnits),
      "reloads": .strings(step.reloadedUnits), "stops": .strings(step.stoppedUnits),
      "restartsKnown": .bool(step.knowsRestarts), "files": .strings(step.changedFiles),
      "adds": step.systemPreview.map { .strings($0.addedUnits) }, "boot": step.bootJSON,
      "packages": .strings(ifAny: step.effect?.packages ?? []),
      "dependencies": .strings(ifAny: step.effect?.dependencies ?? []),
      "removedPackages": .strings(ifAny: step.effect?.removedPackages ?? []),
      "stayingPackages": .strings(ifAny: step.effect?.stayingPackages ?? []),
      "versions": step.systemPreview?.versionChanges.map { changes in
        .array(
          changes.map {
            .object(["name": .string($0.name), "from": .string($0.former), "to": .string($0.next)])
          })
      },
      "granted": .strings(ifAny: step.grantedLogins), "revoked": .strings(ifAny: step.revokedLogins),
      "stayingLogins": .strings(ifAny: step.effect?.stayingLogins ?? []), "ports": step.portsJSON,
      "endedServices": .strings(ifAny: step.access?.change?.endedServices ?? []),
      "accessUnknown": step.reasonForUnknownAccess.map(JSONValue.string),
      "leftData": .strings(ifAny: plan.dataChanges.pathsLeftBehind(on: step.node.name)),
      "emptyData": .strings(ifAny: plan.emptyData(of: step)),
      "restoredData": .strings(ifAny: plan.restoredData(on: step.node.name)),
      "unsavedData": .strings(ifAny: step.directoriesLeavingBackup),
      "deployed": step.answer?.history.activation?.json,
      "stayingSecrets": step.rollbackTarget == nil ? nil : .strings(step.retainedSecrets),
      "restoredSecrets": step.rollbackTarget == nil ? nil : .strings(step.restoredSecrets),
      "secrets": .strings(step.changedSecrets), "tasks": .strings(plan.tasks(before: step).map(\.name)),
      "tasksAfter": .strings(ifAny: step.node.tasksAfterUpdate.map(\.name)),
      "twins": .strings(ifAny: plan.trialServices(of: step)), "heldLines": step.effect?.json["heldLines"],
      "secretChanges": step.answer != nil && step.sendsSecrets ? SecretDelivery(step).json : nil,
    ])
  }

  /// The services that have an outage because they restart or move.
  private var interruptedServices: [Name] {
    let restarting = plan.servicesWithOutage.map(\.name.value)
    return restarting + MoveCheck(plan).outages.map(\.service).filter { !restarting.contains($0) }
  }
}
