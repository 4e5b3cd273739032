internal import Bundles
internal import Diagnostics
internal import Encodings
internal import FleetAccess
internal import FleetModel
internal import NodeConnections
internal import NodeUnits
internal import Profiles
internal import RolloutPlanning

/// Checks that no service starts without its data, and that no restore overwrites data.
struct DataCheck {
  private typealias Directory = DataChanges.Directory

  let plan: DeploymentPlan
  let fleet: ConnectedFleet

  private var changes: DataChanges { plan.dataChanges }
  private var startEmptyHelp: String { "run `\(fleet.suggestions.retry(with: .startEmpty))`" }

  /// The findings about data that is left behind, and those of `RestoreCheck`.
  var report: Report {
    guard plan.options.goal == .release, plan.options.dataChoice != .startEmpty else { return Report() }
    var report = RestoreCheck(plan: plan, suggestions: fleet.suggestions).report
    report.merge(LostClusterCheck(plan: plan, fleet: fleet).report)
    var emptyDirectories: [Directory] = []
    for target in changes.gained {
      guard let node = plan.steps[target.node]?.node,
        let service = node.profile.services.first(where: { $0.dataDirectories.contains(target.path) })
      else { continue }
      let hasPeers = node.profile.replicates(service) && staysInUse(path: target.path)
      let isRestored = plan.restoredData(on: target.node).contains(target.path)
      if !hasPeers, !isRestored, changes.isEmpty(target) { emptyDirectories.append(target) }
      let sources = changes.possibleSources(of: target).filter { !hasPeers || $0.node == target.node }
      if !isRestored {
        report.merge(leftBehindFindings(for: target, sources: sources, service: service, on: node))
      } else if let source = sources.first, source.isInUse {
        report.merge(liveDataWarning(restoring: target, insteadOfCopying: source, on: node))
      }
    }
    for node in fleet.nodes {
      report.merge(uninspectedNodeFindings(for: node, emptyDirectories: emptyDirectories))
    }
    for move in plan.moves.services where move.service.usesExistingUnit {
      report.merge(undeclaredDataFindings(for: move.service))
    }
    return report
  }

  /// Reports that a service would start in `target` while its data stays in the first of `sources`, if any.
  private func leftBehindFindings(
    for target: Directory, sources: [Directory], service: Service, on node: FleetNode
  ) -> Report {
    guard let source = sources.first else { return Report() }
    // Only the operator knows which service has become which.
    let otherPaths = Set(sources.map(\.path)).subtracting([source.path]).sorted()
    let purpose =
      otherPaths.isEmpty || source.path == target.path
      ? "to keep that data, \(source.lastWriteDescription)"
      : "if it needs that data, and not what is in \(terminalSafe(otherPaths.abridged()))"
    let condition = changes.isEmpty(target) ? "an empty" : "older or less data in"
    let advice = DataTransferAdvice(
      source: source, target: target, service: service, plan: plan, fleet: fleet)
    return node.finding(
      DataRules.leftBehind,
      message: "would start \(service.name.value) with \(condition) \(target.path), "
        + "while the data in \(terminalSafe(source.path)) is left behind"
        + (source.node == target.node ? "" : " on \(source.node)"),
      help: "\(purpose), \(advice.text); to start without it, \(startEmptyHelp)")
  }

  /// Returns the warning that `target` is restored from a backup, although `source` may have newer data.
  private func liveDataWarning(
    restoring target: Directory, insteadOfCopying source: Directory, on node: FleetNode
  ) -> Report {
    node.finding(
      DataRules.leftBehind,
      message:
        "restores \(target.path) from a backup, while \(source.node) still has \(terminalSafe(source.path)), \(source.lastWriteDescription)",
      help: "if that is the service's latest data, run the command without --restore to see how to keep it",
      severity: .warning)
  }

  /// Reports a packaged service that moves to other nodes, and may leave data that no profile declares behind.
  private func undeclaredDataFindings(for placement: ServicePlacement) -> Report {
    guard let previousNode = placement.nodesBefore.subtracting(placement.plannedNodes).min(),
      placement.nodesBefore.isDisjoint(with: placement.plannedNodes),
      let step = placement.arrivingNodes.min().flatMap({ plan.steps[$0] }),
      let service = step.node.profile.services.first(where: { $0.name.value == placement.name }),
      service.declaresData != false, !service.isKnownToBeStateless, service.dataDirectories.isEmpty,
      !plan.restoredData(on: step.node.name).contains(service.unit)
    else { return Report() }
    return step.node.finding(
      DataRules.leftBehind,
      message: "would start \(placement.name) without any data that its package keeps on \(previousNode)",
      help: "name its directory in `state`; or, if it has none or you will load a dump, \(startEmptyHelp)")
  }

  /// Returns whether any node uses the data directory at `path` both before and after the rollout.
  private func staysInUse(path: String) -> Bool {
    fleet.nodes.contains { node in
      guard let status = changes.snapshot[node.name]?.status else { return false }
      return status.directories?.contains(path) != false
        && !changes.emptyGainedPaths(on: node.name).contains(path)
        && node.profile.services.contains { $0.dataDirectories.contains(path) }
    }
  }

  /// Reports a node whose data could not be inspected, if it is selected or may have the data for one of
  /// `emptyDirectories`.
  private func uninspectedNodeFindings(for node: FleetNode, emptyDirectories: [Directory]) -> Report {
    guard let reason = changes.inspectionErrors[node.name].map(terminalSafe),
      !plan.options.excludedNodes.contains(node.name)
    else { return Report() }
    if plan.options.nodes.contains(node.name) {
      // A selected node that does not answer has a finding already.
      guard changes.snapshot[node.name] != nil else { return Report() }
      return node.finding(
        DataRules.leftBehind, message: reason,
        help: "fix the cause; or, if no service needs that data, \(startEmptyHelp)")
    }
    let declaredPaths = node.profile.services.flatMap(\.dataDirectories)
    guard let target = emptyDirectories.first(where: { !declaredPaths.contains($0.path) }) else {
      return Report()
    }
    return node.finding(
      DataRules.leftBehind,
      message: "may have the data for \(target.path), which starts empty on \(target.node), but it \(reason)",
      help:
        "run `\(fleet.suggestions.retry)` when \(node.name) answers; or, if it has no such data, \(startEmptyHelp)"
    )
  }
}
