internal import Bundles
internal import Diagnostics
internal import Encodings
internal import FleetAccess
internal import FleetModel
internal import NodeConnections
internal import NodeUnits
internal import RolloutPlanning

/// The status of one node: its row in the table, its JSON object and its findings.
struct NodeOverview {
  private(set) var section: StatusSection = .init()

  private let node: FleetNode
  private let suggestions: CommandSuggestions
  private var oneWayHolds: [OneWayHold] = []
  private var releaseCell: String = "no release"
  private var healthCell: String = ""

  /// The node's row in the table: name, release, health and notes.
  var cells: [String] {
    [node.name.description, releaseCell, healthCell, section.notes.joined(separator: "; ")]
  }

  /// Builds the status of a node from its answers.
  ///
  /// - Parameter describeSecrets: Called only if the node runs a release and was not removed from its clusters.
  init(
    _ node: FleetNode, answer: FleetSnapshot.Answer?, upkeep: NodeUpkeep.Answer?,
    suggestions: CommandSuggestions, describeSecrets: (NodeAnswer) -> SecretOverview
  ) {
    self.node = node
    self.suggestions = suggestions
    section.addField("name", value: .string(node.name.description))
    switch answer {
    case nil: break
    case .failure(let failure): addConnectionFailure(failure)
    case .success(let answer):
      addHostDetails(from: answer)
      guard let status = answer.status, let activeRelease = status.release else { return }
      addActiveRelease(activeRelease, status: status)
      addActivationState(from: status)
      addFileIntegrity(from: status, history: answer.history)
      guard !answer.isRemoved else {
        section.addField("removed", value: .bool(true), note: "removed from its clusters")
        return
      }
      oneWayHolds = answer.activeOneWayHolds
      addHealth(from: status)
      addLostKernelSettings(status.lostSettings)
      addUndeclaredListeners(status.undeclaredListeners)
      addUpkeep(upkeep, failingUnits: answer.failingUnits, status: status)
      section.append(contentsOf: describeSecrets(answer).section)
      if answer.needsReboot {
        section.addField("rebootDue", value: .bool(true), note: "reboot due (deploy --reboot needed)")
      }
    }
  }

  /// Records that the node could not be reached or read, and why.
  private mutating func addConnectionFailure(_ failure: ConnectionFailure) {
    section.report = node.finding(for: failure, suggestions: suggestions)
    releaseCell = "unknown"
    let isReachable = failure.fault != nil
    section.addField("reachable", value: .bool(isReachable))
    if isReachable { section.addField("readable", value: .bool(false)) }
    section.addField("reason", value: .string(failure.message), note: terminalSafe(failure.message))
  }

  /// Adds the details that need no release: identity, OS, history, disks, and units that imagegen did not install.
  private mutating func addHostDetails(from answer: NodeAnswer) {
    section.report = node.identityFindings(for: answer)
    section.report.merge(node.departureFindings(for: answer, suggestions: suggestions))
    if !section.report.hasErrors { addSetupFindings(from: answer) }
    section.addField("reachable", value: .bool(true))
    section.addField("system", value: .string(answer.system))
    addHistory(answer.history)
    section.append(contentsOf: ArrayOverview(node, arrays: answer.arrays, suggestions: suggestions).section)
    addMissingDisks(MissingDisks(node, answer: answer, suggestions: suggestions))
    if answer.isUnmanaged { addUnmanagedUnits(answer.unmanagedUnits) }
  }

  /// Adds the status of disk space, packages and scheduled tasks, and the failing units that nothing else reports.
  private mutating func addUpkeep(_ result: NodeUpkeep.Answer?, failingUnits: [String], status: NodeStatus) {
    if case .failure(let failure) = result {
      section.report.merge(node.finding(for: failure, suggestions: suggestions))
    }
    let upkeep = try? result?.get()
    let taskUnits = upkeep?.runs.keys.map { $0 + ".service" } ?? []
    addFailingUnits(failingUnits.filter { !status.broken.contains($0) && !taskUnits.contains($0) })
    section.append(
      contentsOf: UpkeepOverview(node, status: status, upkeep: upkeep, suggestions: suggestions).section)
  }

  /// Adds findings if the node runs the wrong distribution, or should have a release and has none.
  private mutating func addSetupFindings(from answer: NodeAnswer) {
    section.report.merge(node.distributionFindings(for: answer, suggestions: suggestions))
    // A host that was ejected, or set up by hand, does its work without a release.
    let runsAllUnitsUnmanaged =
      answer.isUnmanaged && answer.unmanagedUnits.count == node.fullQuery.units.count
    guard node.hasRelease, answer.status?.release == nil, !runsAllUnitsUnmanaged else { return }
    section.report.merge(
      node.finding(
        HostRules.noRelease, message: "has no release",
        help: "run `\(suggestions.command(.deploy))`, or delete the node's profile if it has left the fleet"))
  }

  /// Adds the release that the node runs, and whether it is the one that was built locally.
  private mutating func addActiveRelease(_ active: NodeStatus.Release, status: NodeStatus) {
    releaseCell = active.version
    section.addField("release", value: .string(active.id))
    section.addField("version", value: .string(active.version))
    if let sequence = active.sequence { section.addField("sequence", value: .integer(sequence)) }
    if let built = node.release {
      section.addField("current", value: .bool(built.isActive(in: status)))
      if !built.isActive(in: status) {
        releaseCell += built.version == active.version ? ", built again since" : ", built: \(built.version)"
      }
    }
  }

  /// Adds a pending rollback, the rollout that has locked the node, and whether it would boot another NixOS system.
  private mutating func addActivationState(from status: NodeStatus) {
    if let seconds = status.unconfirmed {
      section.addField(
        "unconfirmedSeconds", value: .integer(seconds), note: "unconfirmed, rolls back in \(seconds) s")
    }
    if let lease = status.lease {
      section.addField("heldBy", value: .string(lease.run), note: "held by \(lease.run)")
    }
    if !status.isBootDefault {
      section.addField("bootDefault", value: .bool(false), note: "boots another system")
    }
    if !status.isBootDefault, status.unconfirmed == nil {
      section.report.merge(
        node.finding(
          ActivationRules.otherSystem, message: "runs another system than its boot default",
          help:
            "check its boot loader unless an operator did this, then run `\(suggestions.command(.deploy))`"))
    }
  }

  /// Adds how the node's files differ from the signed release, or why they could not be compared.
  private mutating func addFileIntegrity(from status: NodeStatus, history: NodeHistory) {
    if let first = status.addedFiles.first {
      let others = status.addedFiles.count > 1 ? " and others" : ""
      section.addField(
        "addedFiles", value: .strings(status.addedFiles), note: "added: \(terminalSafe(first))\(others)")
    }
    if status.isInterrupted {
      let work = UnfinishedWork(lastRun: status.lastRun, history: history)
      section.addField("interrupted", value: .bool(true), note: work.note)
      section.report.merge(
        node.finding(
          RolloutRules.interrupted, message: work.message,
          help: "run `\(suggestions.command(.deploy, "--yes"))`"))
    } else if let reason = status.unattested {
      section.addField("filesUnknown", value: .string(reason), note: "files not compared")
      section.report.merge(
        node.finding(
          HostRules.unreadable, message: "cannot compare its files with the release: \(terminalSafe(reason))",
          help: "run `imagegen-install attest` on the node, and repair what it cannot read"))
    } else if let first = status.differences.first {
      section.addField(
        "changedFiles", value: .strings(status.differences),
        note: "files changed by hand: \(status.differences.count)")
      section.report.merge(
        node.finding(
          RolloutRules.edited, message: "has files that differ from the signed release, such as \(first)",
          help:
            "run `imagegen-install attest` on the node to see them; `\(suggestions.command(.deploy, "--skip", NodeRule.edit.rawValue))` restores them"
        ))
    }
  }

  /// Adds who deployed the active release, and how the most recent change ended.
  private mutating func addHistory(_ history: NodeHistory) {
    if let change = history.activation {
      section.addField("deployed", value: change.json, note: change.attribution)
    }
    guard let lastChange = history.changes.last else { return }
    let note =
      "\(lastChange.action.rawValue) \(lastChange.to.version) \(lastChange.author): \(lastChange.result.text)"
    section.addField(
      "lastChange", value: lastChange.json, note: lastChange.result == .done ? nil : terminalSafe(note))
    // That run may have been killed, or may still be running, so this is not a finding, and the
    // suggested command only plans.
    if lastChange.action == .deploy, lastChange.result == .notStarted {
      section.notes.append("`\(suggestions.command(.deploy))` shows what is left")
    }
  }

  /// Reports the data disks that are not mounted, if there are any.
  private mutating func addMissingDisks(_ disks: MissingDisks) {
    guard !disks.mountPoints.isEmpty else { return }
    section.addField(
      "missingMounts", value: .strings(disks.mountPoints),
      note: "data disk missing: \(disks.mountPoints.abridged())"
    )
    section.report.merge(disks.report())
  }

  /// Marks the node as running, and lists its units that imagegen did not install.
  private mutating func addUnmanagedUnits(_ units: [String]) {
    healthCell = "running"
    section.addField(
      "unmanaged", value: .strings(units), note: "not installed by imagegen: \(units.joined(separator: ", "))"
    )
  }

  /// Reports the programs that strangers can reach on ports which no service declares.
  private mutating func addUndeclaredListeners(_ listeners: [InstallerStatus.Listener]) {
    guard !listeners.isEmpty else { return }
    let ports = listeners.map { "\($0.transport) \($0.port)" }
    section.addField(
      "undeclaredListeners", value: .array(listeners.map(\.json)),
      note: "undeclared ports: \(ports.abridged())")
    section.report.merge(
      node.finding(
        HostRules.undeclaredListener,
        message: "leaves ports open that no service declares: "
          + terminalSafe(listeners.map(\.text).joined(separator: ", ")),
        help: "set `firewall: closed`, and add those that others need to the `ports` of a service"))
  }

  /// Reports each sysctl setting whose value on the node differs from the release's.
  private mutating func addLostKernelSettings(_ settings: [InstallerStatus.LostSetting]) {
    guard !settings.isEmpty else { return }
    section.addField(
      "lostSettings", value: .array(settings.map(\.json)),
      note: "sysctl differs: \(Set(settings.map(\.key)).sorted().abridged())")
    let reloadCommand = suggestions.command(
      running: "sysctl -p /" + BundleManifest.HostChanges.kernelSettings, on: node.name.description)
    for setting in settings {
      section.report.merge(
        node.finding(
          HostRules.lostSetting, message: "has lost a kernel setting: \(terminalSafe(setting.text))",
          help: setting.file == nil
            ? "run `\(reloadCommand)`, or put that value into the profile"
            : "remove the setting from that file; the next release will also take precedence over it"))
    }
  }

  /// Reports failing units, if there are any, with the command that shows the first one's log.
  private mutating func addFailingUnits(_ units: [String]) {
    guard let first = units.first else { return }
    section.addField("failingUnits", value: .strings(units), note: "failing: \(units.abridged())")
    section.report.merge(
      node.finding(
        ActivationRules.failingUnit, message: "has failing units: \(units.abridged())",
        help: "run `\(suggestions.logsCommand(for: first, on: node.name.description))`"))
  }

  /// Adds whether the node is ready, with a finding for each unit that is missing or not ready.
  private mutating func addHealth(from status: NodeStatus) {
    let missingUnits = node.profile.existingUnits.filter { unit in
      node.system.isWholeSystem && !status.services.contains { $0.unit == unit }
    }
    let unreadyUnits = status.broken + missingUnits
    healthCell = unreadyUnits.isEmpty ? "ready" : "not ready"
    section.addField("ready", value: .bool(unreadyUnits.isEmpty))
    if !unreadyUnits.isEmpty { section.addField("notReady", value: .strings(unreadyUnits)) }
    for unit in missingUnits {
      section.report.merge(
        node.finding(
          ActivationRules.missingUnit, message: "runs a system without \(unit)",
          help: "correct `existing-unit`, or run `\(suggestions.command(.deploy))` if the next system has it")
      )
    }
    for unit in status.broken {
      section.report.merge(finding(forUnreadyUnit: unit, status: status))
    }
  }

  /// Returns the finding for a unit that is not ready, with advice on whether and how to start it.
  private func finding(forUnreadyUnit unit: String, status: NodeStatus) -> Report {
    let reason = status.services.first { $0.unit == unit }?.reason.map { " (\($0))" } ?? ""
    if isServiceAbsentFromProfile(unit: unit) {
      return node.finding(
        RolloutRules.unhealthy,
        message: "is not ready: \(unit)\(reason), which its profile no longer has",
        help:
          "if you are moving that service, do not start it here; run `\(suggestions.command(.deploy))` to finish the move"
      )
    }
    if let hold = oneWayHolds.first(where: { $0.unit == unit }) {
      return node.finding(
        RolloutRules.unhealthy, message: "is not ready: " + terminalSafe(hold.explanation),
        help: "fix the new release, and run `\(suggestions.command(.deploy))`; or, "
          + suggestions.advice(forLifting: [hold], on: node))
    }
    if status.heldUnits.contains(unit) {
      return node.finding(
        RolloutRules.unhealthy, message: "is not ready: \(unit)\(reason)",
        help: RestoreHold.nextStep(for: node.identity))
    }
    let startAdvice = startCommand(for: unit, status: status).map { "; `\($0)` starts it again" } ?? ""
    return node.finding(
      RolloutRules.unhealthy, message: "is not ready: \(unit)\(reason)",
      help: "run `\(suggestions.logsCommand(for: unit, on: node.name.description))`" + startAdvice)
  }

  /// Returns whether `unit` is a service unit that the node's current profile does not define.
  private func isServiceAbsentFromProfile(unit: String) -> Bool {
    unit.hasSuffix(".service")
      && !NodeUnits.table(for: node.profile).units.contains { $0.startedNames.contains(unit) }
      && node.services(withUnits: [unit]).isEmpty
  }

  /// Returns the imagegen command to suggest for starting `unit` again, if there is one.
  private func startCommand(for unit: String, status: NodeStatus) -> String? {
    if node.release?.isActive(in: status) == true { return suggestions.command(.deploy) }
    // The checkout has a different release, which may be the one that the node has just rolled back from.
    guard let service = node.services(withUnits: [unit]).min() else { return nil }
    return suggestions.restartCommand(for: service.description, on: node.name.description)
  }
}
