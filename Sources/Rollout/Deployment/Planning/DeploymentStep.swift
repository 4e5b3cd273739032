internal import Bundles
internal import Diagnostics
internal import FleetAccess
internal import FleetModel
internal import NodeConnections

/// The change that a plan makes to one node.
struct DeploymentStep: PlannedChange, Sendable {
  indirect enum Action: Hashable, Sendable {
    /// The node gets the release that was built.
    case install
    /// The node keeps its release, and gets other secrets.
    case secrets
    /// The node returns to this release.
    case rollback(to: RollbackTarget)
    /// The node only reboots.
    case reboot
    /// The node upgrades its packages, and restarts the services that use replaced files.
    case upgrade
    case restart(units: [String])
    /// The node only runs the tasks that should have followed its last step.
    case tasks
  }

  @Indirect private(set) var node: FleetNode
  let action: Action
  /// The node's state, or `nil` if it was not queried or did not answer.
  @Indirect private(set) var answer: NodeAnswer?
  /// The paths of the secrets that change.
  let changedSecrets: [String]
  /// The node's dry run of its next bundle.
  @Indirect var bundlePreview: NodePreview?
  /// The node's dry run of its next NixOS system.
  @Indirect private(set) var systemPreview: SystemPreview?
  /// The running units that restart because they depend on a unit in `systemPreview`, which does not list
  /// them.
  private var dependentUnits: [String] = []
  /// The new data directories into which the operator has already copied the data of an old one.
  var copiedDataDirectories: [String] = []
  /// What a NixOS node lacks of its data. It is `nil` until the node has been asked.
  @Indirect var nixosData: NixOSData?
  /// How the node's units change. It is empty until the node has been asked.
  @Indirect var unitComparison: UnitComparison = .init()
  /// Who gains and loses access. It is `nil` until the node has been asked, and if its description stays the same.
  @Indirect var access: AccessComparison?
  private let rebootPolicy: DeploymentOptions.RebootPolicy

  /// Creates the step that takes a node to the goal. Returns `nil` if the node needs no change.
  ///
  /// - Parameter isAwaited: Whether the node must install its release again, because a moving service is not ready there.
  init?(
    _ node: FleetNode, answer: NodeAnswer?, rollbackTarget: RollbackTarget?, options: DeploymentOptions,
    isAwaited: Bool
  ) {
    let selector = ActionSelector(
      node: node, answer: answer, rollbackTarget: rollbackTarget, options: options, isAwaited: isAwaited)
    guard let action = selector.action else { return nil }
    self.action = action
    changedSecrets = selector.changedSecrets
    rebootPolicy = options.rebootPolicy
    self.node = node
    self.answer = answer
  }

  /// Stores the dry run of a NixOS system, and finds the running services that restart with its units.
  mutating func addSystemPreview(_ preview: SystemPreview) {
    systemPreview = preview
    guard let activation, let status = answer?.status else { return }
    let runningUnits = Set(status.services.filter(\.isLive).map(\.unit) + status.doubted)
    dependentUnits = node.dependants(of: activation.restarts).filter {
      runningUnits.contains($0) && !activation.stops.contains($0)
    }
  }

  /// Whether the node has anything to switch, or to record.
  var needsSwitch: Bool { action != .reboot && action != .tasks }

  /// The events of this step that a task can name, besides a new release.
  var taskTriggers: Set<ServiceTask.Step> {
    let trigger: ServiceTask.Step? =
      switch action {
      case .upgrade: .upgrade
      case .restart: .restart
      case .rollback: .rollback
      case .secrets: .secrets
      case .install: changedSecrets.isEmpty ? nil : .secrets
      case .reboot, .tasks: nil
      }
    return Set([trigger, mayReboot ? .reboot : nil].compactMap(\.self))
  }

  /// Whether a node that has answered gets another NixOS system.
  var changesSystem: Bool {
    node.system.isWholeSystem && currentRelease != nil && targetRelease != nil
      && currentRelease?.digest != targetDigest
  }

  /// Whether the node boots its next system instead of switching to it.
  var isTrialBoot: Bool {
    guard let systemPreview else { return false }
    return rebootPolicy == .always
      || rebootPolicy == .needed && !(systemPreview.inhibitors + systemPreview.bootChanges).isEmpty
  }

  /// Whether the node reboots after its confirmation, or will if it then needs to.
  var mayReboot: Bool {
    let mayNeedReboot = answer?.needsReboot != false || changesSystem && systemPreview == nil
    return !isTrialBoot && (rebootPolicy == .always || rebootPolicy == .needed && mayNeedReboot)
  }

  /// The release that the node has.
  var currentRelease: NodeStatus.Release? { answer?.status?.release }

  /// The release that the node has after the step.
  var targetRelease: NodeStatus.Release? {
    switch action {
    case .install: node.release?.identity
    case .secrets, .reboot, .upgrade, .restart, .tasks: currentRelease
    case .rollback(let target): target.release
    }
  }

  /// The digest or store path of `targetRelease`.
  var targetDigest: String { targetRelease?.digest ?? "" }

  var rollbackTarget: RollbackTarget? { if case .rollback(let target) = action { target } else { nil } }

  /// Whether the step installs a different release, rather than the same one with new secrets or
  /// certificates.
  var changesRelease: Bool { action == .install && targetRelease?.isSame(as: currentRelease) == false }

  /// Whether changed content can be told from renewed certificates, which earlier installers cannot do.
  var isContentKnown: Bool {
    node.system.isWholeSystem || currentRelease?.content != nil || !changedFiles.isEmpty
  }

  /// The changes that the release or the rollback makes, according to the node.
  var effect: ReleasePlan? { bundlePreview?.plan ?? rollbackTarget?.details?.plan }

  /// The directories and databases that the node lacks, or `nil` if that is unknown.
  var lackingData: [String]? { effect?.lackingData ?? nixosData?.missing }

  /// The changes to units when the node switches to its next NixOS system. It is `nil` for a trial boot.
  var activation: SystemPreview.Activation? { isTrialBoot ? nil : systemPreview?.activation }

  var sendsSecrets: Bool { action == .install || action == .secrets }

  /// Whether the node is new or was removed, and so has no release to roll back to.
  var isFirstRelease: Bool { answer?.isSetUp == false || answer?.isRemoved == true }

  /// Returns whether the node runs a service before this step. One without a unit counts once the node has
  /// a release.
  func runs(_ service: FleetNode.Service) -> Bool {
    guard let status = answer?.status, status.release != nil else {
      return answer?.unmanagedUnits.contains(where: service.units.contains) == true
    }
    return service.units.isEmpty || !status.listsServices
      || status.services.contains { $0.isLive && service.units.contains($0.unit) }
  }

  /// The units that are known to restart.
  var restartedUnits: [String] {
    if case .restart(let units) = action { return units }
    let changedUnits = effect?.restarts ?? activation?.restarts ?? []
    return isFirstRelease
      ? [] : Set(changedUnits + dependentUnits + node.restartedUnits(forSecrets: changedSecrets)).sorted()
  }

  /// The units that reload without a restart.
  var reloadedUnits: [String] { isFirstRelease ? [] : effect?.reloads ?? activation?.reloads ?? [] }

  /// The units that the node no longer has after the step.
  var stoppedUnits: [String] { effect?.stops ?? activation?.stops ?? systemPreview?.endedUnits ?? [] }

  /// Whether the step restarts units with the same release and secrets, so that a failure leaves nothing to roll back.
  var onlyRestartsUnits: Bool {
    switch action {
    case .restart, .upgrade: true
    case .install, .rollback, .secrets, .reboot, .tasks: false
    }
  }

  /// Whether `restartedUnits` is known to be complete. It is not while a release is unconfirmed or partly
  /// installed, because the node may end up with either release.
  var knowsRestarts: Bool {
    guard let status = answer?.status, status.unconfirmed == nil, !status.isInterrupted, !isFirstRelease,
      !mayReboot
    else { return false }
    if case .restart = action { return true }
    if action == .tasks { return true }
    // A new version often leaves the system of a node as it is. A dry run does not tell what stops with a unit,
    // or what an activation script or a new network does to the others.
    if node.system.isWholeSystem { return currentRelease?.digest == targetDigest && changedSecrets.isEmpty }
    switch action {
    case .install, .rollback: return effect != nil
    // The readers of a secret are known only for the release that this version has built.
    case .secrets:
      return node.release?.isActive(in: status) == true && currentRelease?.builder == ToolVersion.number
    case .reboot, .upgrade, .restart, .tasks: return false
    }
  }

  /// The services that restart, or that are down and have to start. It is `nil` if any service may be
  /// interrupted.
  ///
  /// That includes steps that remove a unit or return it to the host, because the profile does not say which
  /// service had that unit.
  var restartingServices: Set<Name>? {
    guard knowsRestarts, stoppedUnits.isEmpty, effect?.returningUnits.isEmpty != false else { return nil }
    return node.services(withUnits: restartedUnits + (answer?.status?.broken ?? []))
  }

  /// The services that restart or reload. New files may break either, so both change node by node.
  var affectedServices: Set<Name>? { restartingServices?.union(node.services(withUnits: reloadedUnits)) }

  /// Returns whether the step may interrupt any of these services.
  func interrupts(any services: Set<Name>) -> Bool {
    !(restartingServices ?? services).isDisjoint(with: services)
  }

  /// The groups that lose the node's vote during the step.
  var restartingGroups: [QuorumGroup] {
    let services = restartingServices
    return node.groups.filter { services?.contains($0.service.value) ?? true }
  }

  /// The line that is logged when the step begins.
  var announcement: String {
    if case .restart(let units) = action { return "restarts \(units.joined(separator: ", "))" }
    return "\(isTrialBoot ? "reboots" : "switches"): \(summary)"
  }

  /// A summary of the step, such as `0.1.0 -> 0.2.0`.
  var summary: String {
    let missingRelease = node.isDamaged ? "a damaged release " : "no release "
    let prefix = currentRelease.map { $0.version + " " } ?? (answer == nil ? "" : missingRelease)
    switch action {
    case .install:
      return "\(prefix)-> \(node.release?.version ?? node.system.unknownReleaseName)"
    case .secrets: return "\(prefix)with new secrets"
    case .rollback(let target): return "\(prefix)-> \(target.release.version)"
    case .reboot: return "reboots"
    case .upgrade: return "\(prefix)with the newest packages"
    case .restart, .tasks: return currentRelease?.version ?? "as it is"
    }
  }
}
