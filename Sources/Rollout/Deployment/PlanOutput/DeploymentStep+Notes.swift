internal import Bundles
internal import FleetAccess
internal import FleetModel
internal import NodeConnections

extension DeploymentStep {
  /// The units that nearly every switch of a NixOS system restarts or reloads, without any effect on its services.
  private static let housekeepingUnits: Set<String> = [
    "dbus-broker.service", "dbus.service", "imagegen-links.service", "systemd-tmpfiles-resetup.service",
  ]

  /// The phrases that say what happens to units. NixOS's housekeeping comes last, so that it hides no service.
  var unitNotes: [String] {
    let isRoutine = { (unit: String) in activation != nil && Self.housekeepingUnits.contains(unit) }
    let reloadVerb = hasUnpredictableRestarts ? "reloads or restarts" : "reloads"
    let unitLists = [
      ("restarts", restartedUnits.filter { !isRoutine($0) }),
      (reloadVerb, reloadedUnits.filter { !isRoutine($0) }), ("stops", stoppedUnits),
      ("does not restart", activation?.skips ?? []), ("adds", systemPreview?.addedUnits ?? []),
      ("routinely restarts", restartedUnits.filter(isRoutine)),
      ("routinely reloads", reloadedUnits.filter(isRoutine)),
    ]
    return unitLists.filter { !$1.isEmpty }.map { "\($0) \($1.joined(separator: ", "))" }
  }

  /// The remarks on the packages whose version changes with the next NixOS system.
  var versionNotes: [String] {
    guard let systemPreview else { return [] }
    guard let changes = systemPreview.versionChanges else {
      return ["its Nix cannot tell which versions change"]
    }
    let phrases = changes.map { "\($0.name) \($0.former) -> \($0.next)" }
    return phrases.isEmpty ? [] : ["other versions: " + phrases.joined(separator: "; ")]
  }

  /// The absolute paths that the step adds, changes or removes.
  var changedFiles: [String] { effect.map { ($0.added + $0.changed + $0.removed).map { "/" + $0 } } ?? [] }

  /// Whether any service may restart, although neither a first start, a reboot nor a dry run explains that.
  var hasUnpredictableRestarts: Bool {
    !knowsRestarts && !isFirstRelease && !mayReboot && systemPreview == nil
  }

  /// The last attempt to install this step's release on the node, if that has failed or was rolled back.
  var failedAttempt: NodeChange? {
    guard action == .install else { return nil }
    let attempt = answer?.history.changes.last { change in
      [.deploy, .repair].contains(change.action) && change.result != .notStarted
        && change.to.isSame(as: targetRelease)
    }
    return attempt?.result == .failed || attempt?.result == .wentBack ? attempt : nil
  }

  /// The names of the secrets that keep their current values in a rollback, although the earlier release had
  /// other values.
  var retainedSecrets: [String] {
    guard let rollbackTarget else { return [] }
    let recorded = answer?.history.secretsReplaced(since: rollbackTarget.release) ?? []
    return Set(recorded + node.secrets.names(of: rollbackTarget.details?.replacedSecrets ?? [])).sorted()
  }

  /// The paths of the secrets that a rollback restores, because only the earlier release has them.
  var restoredSecrets: [String] {
    guard let rollbackTarget else { return [] }
    return rollbackTarget.details?.restoredSecrets ?? answer?.history.secretFiles(
      onlyOf: rollbackTarget.release) ?? []
  }

  /// Returns advice for the first of these failed services whose socket is new or changed, or `nil` if there
  /// is none.
  func socketAdvice(for services: Set<Name>) -> String? {
    let service = node.profile.services.first { service in
      services.contains(service.name.value) && service.socketUnits.contains(where: restartedUnits.contains)
    }
    guard let service else { return nil }
    return
      "let the program of \(service.name.value) take its socket from systemd or remove `socket`, or fix another cause"
  }
}
