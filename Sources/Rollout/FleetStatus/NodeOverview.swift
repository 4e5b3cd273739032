internal import FleetAccess
internal import Bundles
internal import Diagnostics
internal import Encodings
internal import FleetModel
internal import NodeConnections
internal import NodeUnits
internal import RolloutPlanning

/// One node in `status`: a row for people, an object for programs, and what needs attention.
struct NodeOverview {
  private(set) var report = Report()
  private(set) var members: [JSONValue.Member] = []
  var cells: [String] { [node.name.description, release, health, notes.joined(separator: "; ")] }

  private let node: FleetNode
  private let suggestions: CommandSuggestions
  private var release = "no release"
  private var health = ""
  private var notes: [String] = []

  init(
    _ node: FleetNode, answer: FleetSnapshot.Answer?, secrets: (NodeAnswer) -> SecretOverview,
    upkeep asked: NodeUpkeep.Answer? = nil, suggestions: CommandSuggestions
  ) {
    self.node = node
    self.suggestions = suggestions
    add("name", .string(node.name.description))
    switch answer {
    case nil: break
    case .failure(let failure):
      report = node.finding(for: failure, suggestions: suggestions)
      release = "unknown"
      add("reachable", .bool(failure.fault != nil))
      if failure.fault != nil { add("readable", .bool(false)) }
      add("reason", .string(failure.message), note: terminalSafe(failure.message))
    case .success(let answer):
      report = node.identityFindings(for: answer)
      report.merge(node.departureFindings(for: answer, suggestions: suggestions))
      if !report.hasErrors { checkSetup(answer) }
      add("reachable", .bool(true))
      add("system", .string(answer.system))
      describe(answer.history)
      let arrays = ArrayOverview(node, answer.arrays, suggestions: suggestions)
      members += arrays.members
      notes += arrays.notes
      report.merge(arrays.report)
      describe(MissingDisks(node, answer: answer, suggestions: suggestions))
      if answer.isUnmanaged { describe(unmanaged: answer.unmanagedUnits) }
      guard let status = answer.status, let active = status.release else { return }
      describe(active, status: status)
      guard !answer.isRemoved else {
        add("removed", .bool(true), note: "removed from its clusters")
        return
      }
      describeHealth(status)
      describe(lost: status.lostSettings)
      if case .failure(let failure) = asked {
        report.merge(node.finding(for: failure, suggestions: suggestions))
      }
      let upkeep: NodeUpkeep? = try? asked?.get()
      let jobs = (upkeep?.runs.keys).map { $0.map { $0 + ".service" } } ?? []
      describe(failing: answer.failingUnits.filter { !status.broken.contains($0) && !jobs.contains($0) })
      let wear = UpkeepOverview(node, status: status, upkeep, suggestions: suggestions)
      members += wear.members
      notes += wear.notes
      report.merge(wear.report)
      let secrets = secrets(answer)
      members += secrets.members
      notes += secrets.notes
      report.merge(secrets.report)
      if answer.needsReboot { add("rebootDue", .bool(true), note: "reboot due (deploy --reboot needed)") }
    }
  }

  private mutating func add(_ key: String, _ value: JSONValue, note: String? = nil) {
    members.append(.init(key, value))
    if let note { notes.append(note) }
  }

  private mutating func checkSetup(_ answer: NodeAnswer) {
    report.merge(node.distributionFindings(for: answer, suggestions: suggestions))
    // A host that was ejected, or set up by hand, does its work without a release.
    let serves: Bool = answer.isUnmanaged && answer.unmanagedUnits.count == node.fullQuery.units.count
    guard node.hasRelease, answer.status?.release == nil, !serves else { return }
    report.merge(
      node.finding(
        HostRules.noRelease, message: "has no release",
        help: "run `\(suggestions.command(.deploy))`, or delete the node's profile if it has left the fleet"))
  }

  private mutating func describe(_ active: NodeStatus.Release, status: NodeStatus) {
    release = active.version
    add("release", .string(active.id))
    add("version", .string(active.version))
    if let sequence = active.sequence { add("sequence", .integer(sequence)) }
    if let built = node.release {
      add("current", .bool(built.isActive(in: status)))
      if !built.isActive(in: status) {
        release += built.version == active.version ? ", built again since" : ", built: \(built.version)"
      }
    }
    if let seconds = status.unconfirmed {
      add("unconfirmedSeconds", .integer(seconds), note: "unconfirmed, rolls back in \(seconds) s")
    }
    if let lease = status.lease { add("heldBy", .string(lease.run), note: "held by \(lease.run)") }
    if !status.isBootDefault { add("bootDefault", .bool(false), note: "boots another system") }
    if !status.isBootDefault, status.unconfirmed == nil {
      report.merge(
        node.finding(
          ActivationRules.otherSystem, message: "runs another system than its boot default",
          help:
            "check its boot loader unless an operator did this, then run `\(suggestions.command(.deploy))`"))
    }
    if let first = status.addedFiles.first {
      let others: String = status.addedFiles.count > 1 ? " and others" : ""
      add("addedFiles", .strings(status.addedFiles), note: "added: \(terminalSafe(first))\(others)")
    }
    if status.isInterrupted {
      add("interrupted", .bool(true), note: "interrupted")
      report.merge(
        node.finding(
          RolloutRules.interrupted, message: "has an interrupted installation",
          help: "run `\(suggestions.command(.deploy, "--yes"))`"))
    } else if let reason = status.unattested {
      add("filesUnknown", .string(reason), note: "files not compared")
      report.merge(
        node.finding(
          HostRules.unreadable, message: "cannot compare its files with the release: \(terminalSafe(reason))",
          help: "run `imagegen-install attest` on the node, and repair what it cannot read"))
    } else if let first = status.differences.first {
      add(
        "changedFiles", .strings(status.differences),
        note: "files changed by hand: \(status.differences.count)")
      report.merge(
        node.finding(
          RolloutRules.edited, message: "has files that differ from the signed release, such as \(first)",
          help:
            "run `imagegen-install attest` on the node to see them; `\(suggestions.command(.deploy, "--skip", NodeRule.edit.rawValue))` restores them"
        ))
    }
  }

  private mutating func describe(_ history: NodeHistory) {
    if let change = history.activation { add("deployed", change.json, note: change.attribution) }
    guard let last = history.changes.last else { return }
    let note = "\(last.action.rawValue) \(last.to.version) \(last.author): \(last.result.text)"
    add("lastChange", last.json, note: last.result == .done ? nil : terminalSafe(note))
    // That run may have been killed, or still go on, so this is no finding, and the command only plans.
    if last.action == .deploy, last.result == .notStarted {
      notes.append("`\(suggestions.command(.deploy))` shows what is left")
    }
  }

  private mutating func describe(_ disks: MissingDisks) {
    guard !disks.mountPoints.isEmpty else { return }
    add(
      "missingMounts", .strings(disks.mountPoints), note: "data disk missing: \(disks.mountPoints.abridged())"
    )
    report.merge(disks.report())
  }

  private mutating func describe(unmanaged units: [String]) {
    health = "running"
    add("unmanaged", .strings(units), note: "not installed by imagegen: \(units.joined(separator: ", "))")
  }

  private mutating func describe(lost settings: [InstallerStatus.LostSetting]) {
    guard !settings.isEmpty else { return }
    add(
      "lostSettings", .array(settings.map(\.json)),
      note: "sysctl differs: \(Set(settings.map(\.key)).sorted().abridged())")
    let again: String = suggestions.command(
      running: "sysctl -p /" + BundleManifest.HostChanges.kernelSettings, on: node.name.description)
    for setting in settings {
      report.merge(
        node.finding(
          HostRules.lostSetting, message: "has lost a kernel setting: \(terminalSafe(setting.text))",
          help: setting.file == nil
            ? "run `\(again)`, or put that value into the profile"
            : "remove the setting from that file; the next release will also take precedence over it"))
    }
  }

  private mutating func describe(failing units: [String]) {
    guard let first = units.first else { return }
    add("failingUnits", .strings(units), note: "failing: \(units.abridged())")
    report.merge(
      node.finding(
        ActivationRules.failingUnit, message: "has failing units: \(units.abridged())",
        help: "run `\(suggestions.logsCommand(for: first, on: node.name.description))`"))
  }

  private mutating func describeHealth(_ status: NodeStatus) {
    let missing = node.profile.existingUnits.filter { unit in
      node.system.isWholeSystem && !status.services.contains { $0.unit == unit }
    }
    let unready = status.broken + missing
    health = unready.isEmpty ? "ready" : "not ready"
    add("ready", .bool(unready.isEmpty))
    if !unready.isEmpty { add("notReady", .strings(unready)) }
    for unit in missing {
      report.merge(
        node.finding(
          ActivationRules.missingUnit, message: "runs a system without \(unit)",
          help: "correct `existing-unit`, or run `\(suggestions.command(.deploy))` if the next system has it")
      )
    }
    for unit in status.broken {
      let reason = status.services.first { $0.unit == unit }?.reason.map { " (\($0))" } ?? ""
      if unit.hasSuffix(".service"),
        !NodeUnits.table(for: node.profile).units.contains(where: { $0.startedNames.contains(unit) }),
        node.services(withUnits: [unit]).isEmpty
      {
        report.merge(
          node.finding(
            RolloutRules.unhealthy,
            message: "is not ready: \(unit)\(reason), which its profile no longer has",
            help:
              "if you are moving that service, do not start it here; run `\(suggestions.command(.deploy))` to finish the move"
          ))
        continue
      }
      // Another release of the checkout may be the one that the node has just given up.
      let start: String? =
        node.release?.isActive(in: status) == true
        ? suggestions.command(.deploy)
        : node.services(withUnits: [unit]).min().map {
          suggestions.restartCommand(for: $0.description, on: node.name.description)
        }
      report.merge(
        node.finding(
          RolloutRules.unhealthy, message: "is not ready: \(unit)\(reason)",
          help: "run `\(suggestions.logsCommand(for: unit, on: node.name.description))`"
            + (start.map { "; `\($0)` starts it again" } ?? "")))
    }
  }
}
