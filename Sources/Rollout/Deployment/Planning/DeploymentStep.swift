internal import Bundles
internal import Diagnostics
internal import FleetModel
internal import NodeConnections

/// What happens to one node.
struct DeploymentStep: Sendable {
  indirect enum Action: Hashable, Sendable {
    /// It gets the release that was built.
    case install
    /// It keeps its release, and gets other secrets.
    case secrets
    /// It returns to this release.
    case rollback(to: RollbackTarget)
    /// It only reboots.
    case reboot
    /// It upgrades its packages, and restarts the services that run what those have replaced.
    case upgrade
    case restart(units: [String])
    /// It only runs the tasks that should have followed its last step.
    case tasks
  }

  @Indirect private(set) var node: DeploymentNode
  let action: Action
  /// `nil` if the node was not asked, or did not answer.
  @Indirect private(set) var answer: NodeAnswer?
  /// Paths of the secrets that change.
  let secrets: [String]
  /// What the node said of the release.
  @Indirect var preview: NodePreview?
  /// What a NixOS node said of its next system.
  @Indirect private(set) var system: SystemPreview?
  /// Running services that restart with the units of that preview, which does not name them.
  private var dependants: [String] = []
  /// Directories into which the operator has copied the data that another one leaves behind.
  var copiedData: [String] = []
  private let reboot: DeploymentChoices.Reboot

  /// `nil` for a node that is as it should be.
  init?(
    _ node: DeploymentNode, _ answer: NodeAnswer?, returningTo target: RollbackTarget?,
    _ choices: DeploymentChoices, isAwaited: Bool = false
  ) {
    let status = answer?.status
    var secrets = answer.map(node.secrets.changed) ?? []
    let action: Action?
    switch choices.goal {
    case .release:
      let isCurrent =
        node.release?.isActive(in: status) == true && status?.isSettled == true && answer?.isRemoved == false
        && choices.overwrittenLines(of: node).isEmpty
        && answer?.isBorrowed == false && !isAwaited
      action = !isCurrent ? .install : secrets.isEmpty ? nil : .secrets
    case .secrets:
      // The active release does not know the secrets of a later one.
      if node.release?.isActive(in: status) != true { secrets.removeAll { answer?.secrets[$0] == nil } }
      let isDue =
        status?.release != nil && answer?.isRemoved == false
        && (!secrets.isEmpty || status?.unconfirmed != nil)
      action = answer == nil || isDue ? .secrets : nil
    case .rollback:
      secrets = []
      action = target.map(Action.rollback)
    case .upgrade:
      secrets = []
      action = answer == nil || status?.release != nil && answer?.isRemoved == false ? .upgrade : nil
    case .restart(let services):
      secrets = []
      let units: [String] = node.restarts(of: services).filter { unit in
        // Only what its active release has.
        status.map { $0.services.contains { $0.unit == unit } || $0.idle.contains(unit) } ?? (answer == nil)
      }
      action = units.isEmpty || answer?.isRemoved == true ? nil : .restart(units: units)
    }
    let reboots = choices.reboot == .always || choices.reboot == .needed && answer?.needsReboot == true
    let owes: Bool =
      choices.goal == .release && answer?.owesUpdateTasks == true && !node.tasksAfterUpdate.isEmpty
    guard let action = action ?? (reboots ? .reboot : owes ? .tasks : nil) else { return nil }
    reboot = choices.reboot
    (self.node, self.action, self.answer, self.secrets) = (node, action, answer, secrets)
  }

  mutating func add(_ preview: SystemPreview) {
    system = preview
    guard let activation, let status = answer?.status else { return }
    let running: Set<String> = Set(status.services.filter(\.isLive).map(\.unit) + status.doubted)
    dependants = node.dependants(of: activation.restarts).filter {
      running.contains($0) && !activation.stops.contains($0)
    }
  }

  /// Whether the node has anything to switch, or to record.
  var switches: Bool { action != .reboot && action != .tasks }

  /// What it does besides a new release, as a task names that.
  var kinds: Set<ServiceTask.Step> {
    let kind: ServiceTask.Step? =
      switch action {
      case .upgrade: .upgrade
      case .restart: .restart
      case .rollback: .rollback
      case .secrets: .secrets
      case .install: secrets.isEmpty ? nil : .secrets
      case .reboot, .tasks: nil
      }
    return Set([kind, mayReboot ? .reboot : nil].compactMap(\.self))
  }

  /// Whether a node that has answered gets another NixOS system.
  var changesSystem: Bool {
    node.system.isWholeSystem && former != nil && next != nil && former?.digest != target
  }

  /// Whether the node boots its next system instead of switching to it.
  var isTrialBoot: Bool {
    guard let system else { return false }
    return reboot == .always || reboot == .needed && !(system.inhibitors + system.bootChanges).isEmpty
  }

  /// Whether the node reboots after its confirmation, or will if it then needs to.
  var mayReboot: Bool {
    let mayNeed = answer?.needsReboot != false || changesSystem && system == nil
    return !isTrialBoot && (reboot == .always || reboot == .needed && mayNeed)
  }

  /// The release that the node has.
  var former: NodeStatus.Release? { answer?.status?.release }

  /// The release that it has afterwards.
  var next: NodeStatus.Release? {
    switch action {
    case .install: node.release?.identity
    case .secrets, .reboot, .upgrade, .restart, .tasks: former
    case .rollback(let target): target.release
    }
  }

  /// The same as a digest or a store path.
  var target: String { next?.digest ?? "" }

  var rollback: RollbackTarget? { if case .rollback(let target) = action { target } else { nil } }

  /// Whether it installs more than secrets or certificates under the release that the node has.
  var bringsOtherRelease: Bool { action == .install && next?.isSame(as: former) == false }

  /// Earlier installers do not tell other content from renewed certificates.
  var isContentKnown: Bool { node.system.isWholeSystem || former?.content != nil || !files.isEmpty }

  /// What the node said that the release or the rollback changes.
  var effect: ReleasePlan? { preview?.plan ?? rollback?.details?.plan }

  var activation: SystemPreview.Activation? { isTrialBoot ? nil : system?.activation }

  var sendsSecrets: Bool { action == .install || action == .secrets }

  /// Whether the node runs nothing that it could return to.
  var isFirst: Bool { answer?.isSetUp == false || answer?.isRemoved == true }

  /// Whether the node runs a service before this step. One without a unit counts once the node has a release.
  func runs(_ service: DeploymentNode.Service) -> Bool {
    guard let status = answer?.status, status.release != nil else {
      return answer?.unmanagedUnits.contains(where: service.units.contains) == true
    }
    return service.units.isEmpty || !status.listsServices
      || status.services.contains { $0.isLive && service.units.contains($0.unit) }
  }

  /// Units that are known to restart.
  var restarts: [String] {
    if case .restart(let units) = action { return units }
    let changed: [String] = effect?.restarts ?? activation?.restarts ?? []
    return isFirst ? [] : Set(changed + dependants + node.restarts(forSecrets: secrets)).sorted()
  }

  /// Units that are reloaded, and go on running.
  var reloads: [String] { isFirst ? [] : effect?.reloads ?? activation?.reloads ?? [] }

  /// Units that the node no longer has afterwards.
  var stops: [String] { effect?.stops ?? activation?.stops ?? [] }

  /// Whether nothing but `restarts` restarts. A release that is unconfirmed or half installed may still go either way.
  var knowsRestarts: Bool {
    guard let status = answer?.status, status.unconfirmed == nil, !status.isInterrupted, !isFirst, !mayReboot
    else { return false }
    if case .restart = action { return true }
    if action == .tasks { return true }
    // A new version often leaves the system of a node as it is. A dry run does not tell what stops with a unit,
    // or what an activation script or a new network does to the others.
    if node.system.isWholeSystem { return former?.digest == target && secrets.isEmpty }
    switch action {
    case .install, .rollback: return effect != nil
    // Who reads a secret is known of the release that this version has built, not of an earlier one.
    case .secrets: return node.release?.isActive(in: status) == true && former?.builder == ToolVersion.number
    case .reboot, .upgrade, .restart, .tasks: return false
    }
  }

  /// Services that restart, or are down and have to come up. `nil` if any of them may be interrupted, as also by a
  /// unit that stops for good or returns to the host: the profile no longer says whose that was.
  var restartingServices: Set<Name>? {
    guard knowsRestarts, stops.isEmpty, effect?.returningUnits.isEmpty != false else { return nil }
    return node.services(withUnits: restarts + (answer?.status?.broken ?? []))
  }

  /// The same with those that reload: their new files may be as wrong, so they change node by node as well.
  var affectedServices: Set<Name>? { restartingServices?.union(node.services(withUnits: reloads)) }

  func interrupts(any services: Set<Name>) -> Bool {
    !(restartingServices ?? services).isDisjoint(with: services)
  }

  /// The groups that lose the node's vote meanwhile.
  var restartingGroups: [QuorumGroup] {
    let services = restartingServices
    return node.groups.filter { services?.contains($0.service.value) ?? true }
  }
}
