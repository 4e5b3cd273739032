internal import FleetAccess
internal import Bundles
internal import Diagnostics
internal import Encodings
internal import FleetModel
internal import NodeConnections
internal import NodeUnits
internal import Profiles
internal import RolloutPlanning

/// What speaks against a plan because a service would lack its data, or a restore would overwrite it.
struct DataCheck {
  private typealias Directory = DataChanges.Directory

  let plan: DeploymentPlan
  let fleet: ConnectedFleet

  private var data: DataChanges { plan.dataChanges }
  private var suggestions: CommandSuggestions { fleet.suggestions }
  private var consent: String { "run `\(suggestions.retry(with: .startEmpty))`" }

  private var severity: Severity { fleet.model.compatibility.severity(of: DataRules.leftBehind) }

  var report: Report {
    guard plan.options.goal == .release, plan.options.dataChoice != .startEmpty else { return Report() }
    var report: Report = plan.options.dataChoice == .restore ? restores : unrestoredFiles
    var empty: [Directory] = []
    for new in data.gained {
      guard let node = plan.steps[new.node]?.node,
        let service = node.profile.services.first(where: { $0.dataDirectories.contains(new.path) })
      else { continue }
      let hasPeers: Bool = node.profile.replicates(service) && staysInUse(new.path)
      let isRestored: Bool = plan.restoredData(on: new.node).contains(new.path)
      if !hasPeers, !isRestored, data.isEmpty(new) { empty.append(new) }
      let candidates: [Directory] = data.possibleSources(of: new).filter { !hasPeers || $0.node == new.node }
      guard let old = candidates.first else { continue }
      guard !isRestored else {
        if old.isInUse { report.merge(backup(of: new, inPlaceOf: old, on: node)) }
        continue
      }
      // Only the operator knows which service has become which.
      let others: [String] = Set(candidates.map(\.path)).subtracting([old.path]).sorted()
      let purpose: String =
        others.isEmpty || old.path == new.path
        ? "to keep that data, \(old.lastWriteDescription)"
        : "if it needs that data, and not what is in \(terminalSafe(others.abridged()))"
      report.merge(
        node.finding(
          DataRules.leftBehind,
          message:
            "would start \(service.name.value) with \(data.isEmpty(new) ? "an empty" : "older or less data in") \(new.path), "
            + "while the data in \(terminalSafe(old.path)) is left behind"
            + (old.node == new.node ? "" : " on \(old.node)"),
          help: "\(purpose), \(way(from: old, to: new, of: service)); to start without it, \(consent)",
          severity: severity))
    }
    for node in fleet.nodes { report.merge(doubt(about: node, empty: empty)) }
    for move in plan.moves.services where move.service.usesExistingUnit {
      report.merge(unseenData(of: move.service))
    }
    return report
  }

  private func backup(of new: Directory, inPlaceOf old: Directory, on node: FleetNode) -> Report {
    node.finding(
      DataRules.leftBehind,
      message:
        "restores \(new.path) from a backup, while \(old.node) still has \(terminalSafe(old.path)), \(old.lastWriteDescription)",
      help: "if that is the service's latest data, run the command without --restore to see how to keep it",
      severity: .warning)
  }

  /// A package keeps its data where no profile says. That it has any is known only of PostgreSQL.
  private func unseenData(of placement: ServicePlacement) -> Report {
    guard let old = placement.nodesBefore.subtracting(placement.plannedNodes).min(),
      placement.nodesBefore.isDisjoint(with: placement.plannedNodes),
      let step = placement.arrivingNodes.min().flatMap({ plan.steps[$0] }),
      let service = step.node.profile.services.first(where: { $0.name.value == placement.name }),
      service.declaresData != false, service.dataDirectories.isEmpty,
      !plan.restoredData(on: step.node.name).contains(service.unit)
    else { return Report() }
    return step.node.finding(
      DataRules.leftBehind,
      message: "would start \(placement.name) without any data that its package keeps on \(old)",
      help: "name its directory in `state`; or, if it has none or you will load a dump, \(consent)",
      severity: service.isPostgreSQL ? severity : .warning)
  }

  private func staysInUse(_ path: String) -> Bool {
    fleet.nodes.contains { node in
      guard let status = data.snapshot[node.name]?.status else { return false }
      return status.directories?.contains(path) != false
        && !data.emptyGainedPaths(on: node.name).contains(path)
        && node.profile.services.contains { $0.dataDirectories.contains(path) }
    }
  }

  /// A node that cannot tell may have the data. A chosen one that is silent has a finding already.
  private func doubt(about node: FleetNode, empty: [Directory]) -> Report {
    guard let reason = data.inspectionErrors[node.name].map(terminalSafe),
      !plan.options.excludedNodes.contains(node.name)
    else { return Report() }
    guard !plan.options.nodes.contains(node.name) else {
      guard data.snapshot[node.name] != nil else { return Report() }
      return node.finding(
        DataRules.leftBehind, message: reason,
        help: "fix the cause; or, if no service needs that data, \(consent)",
        severity: severity)
    }
    let own: [String] = node.profile.services.flatMap(\.dataDirectories)
    guard let new = empty.first(where: { !own.contains($0.path) }) else { return Report() }
    return node.finding(
      DataRules.leftBehind,
      message: "may have the data for \(new.path), which starts empty on \(new.node), but it \(reason)",
      help: "run `\(suggestions.retry)` when \(node.name) answers; or, if it has no such data, \(consent)",
      severity: severity)
  }

  private func way(from old: Directory, to new: Directory, of service: Service) -> String {
    let base: String = "/var/lib/"
    for state in service.state where old.node == new.node && old.path.hasPrefix(base) {
      for end in service.instances.isEmpty ? [""] : service.instances.map({ "/\($0.value)" })
      where new.path == base + state.path.value + end && old.path.hasSuffix(end) {
        let path: String = terminalSafe(String(old.path.dropFirst(base.count).dropLast(end.count)))
        return "give \(service.name.value) `state: {\(state.name.value): {path: \(path)}}`"
      }
    }
    let (source, target): (String, String) = (shellWord(old.content.place), shellWord(new.content.place))
    let units: [String] = writers(of: old, succeededBy: service).map(shellWord)
    let stop: String = units.isEmpty ? "" : "systemctl stop \(units.joined(separator: " ")) && "
    let clear: String = data.isEmpty(new) ? "" : "mv -T --backup=numbered \(target) \(target).old && "
    let read: String = suggestions.command(
      running: "\(stop)tar -C \(source) -cf - .", on: old.node.description)
    let write: String = suggestions.command(
      running: "\(clear)mkdir -p \(target) && tar -C \(target) -xf -", on: new.node.description)
    // Until the old node has changed, a boot would start the service there again.
    let again: String =
      plan.options.nodes.contains(old.node) || !old.isInUse ? suggestions.retry : suggestions.command(.deploy)
    return
      "copy it with `\(terminalSafe(read)) | \(terminalSafe(write))`, then run `\(again)`"
  }

  /// The units that have to stop for a copy to be whole. If the service had another name, those that the profile has lost.
  private func writers(of old: Directory, succeededBy service: Service) -> [String] {
    guard old.isInUse else { return [] }
    let running: [String] = data.snapshot[old.node]?.status?.services.map(\.unit) ?? []
    let named: [String] = fleet.nodes.filter { $0.name == old.node }.flatMap(\.services).flatMap(\.units)
    let lost: [String] = running.filter { !named.contains($0) }
    return lost.isEmpty || service.startedUnits.contains(where: running.contains)
      ? service.socketUnits + service.startedUnits : lost
  }

  /// Files on a new node may be its real data, or only the empty database of a package that was installed by hand.
  private var unrestoredFiles: Report {
    var report = Report()
    for step in plan.orderedSteps where step.answer?.status?.release == nil {
      let restorable = step.node.profile.restoreScopes.flatMap(\.directories)
      for found in data.gainedDirectoriesWithData(on: step.node.name)
      where restorable.contains(found.path) && !step.copiedDataDirectories.contains(found.path) {
        report.merge(
          step.node.finding(
            DataRules.notRestored,
            message: "goes live with the files that it has in \(found.path), and not with a backup",
            help: "if this server replaces another one, run `\(suggestions.retry(with: .restore))` instead",
            severity: .warning))
      }
    }
    return report
  }

  private var restores: Report {
    let keepers: [FleetNode] = plan.nodes.filter {
      plan.options.nodes.contains($0.name) && !$0.profile.restoreScopes.isEmpty
    }
    guard !keepers.isEmpty else {
      return Report(
        Diagnostic(
          DataRules.notRestored,
          "no service of \(plan.options.nodes.sorted().abridged) has a task with `when: restore`",
          at: nil,
          help: "add the service that has made the backups; or, to start without the data, \(consent)"))
    }
    var report: Report = Report()
    for planned in plan.tasks {
      report.merge(
        planned.restore?.overwriteFindings(for: planned.task, on: planned.node, suggestions: suggestions)
          ?? Report())
    }
    for path in plan.options.directoriesToSetAside
    where !keepers.contains(where: { plan.restoredData(on: $0.name).contains(path) }) {
      report.add(
        Diagnostic(
          DataRules.notRestored,
          "no node restores \(terminalSafe(path)), so nothing is set aside there", at: nil,
          help: "give --set-aside only a directory that ND066 names", severity: .warning))
    }
    for node in keepers where plan.restoredData(on: node.name).isEmpty && plan.snapshot?[node.name] != nil {
      if plan.steps[node.name]?.bundlePreview?.refusals.contains(where: { $0.rule == .occupiedData }) == true
      {
        continue
      }
      report.merge(
        node.finding(
          DataRules.notRestored, message: "has its data already, so nothing is restored there",
          help:
            "only if you want to give that data up, follow \"Return to a backup\" in docs/apps/backups.md",
          severity: .warning))
    }
    return report
  }
}
