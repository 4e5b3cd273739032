internal import Bundles
internal import Diagnostics
internal import FleetAccess
internal import FleetModel

extension DeploymentPlan {
  /// The lines about changes other than files and units, most of which a rollback does not undo.
  var lastingChangeNotes: [String] {
    packageNotes + hostNotes + dataNotes + oneWayNotes
  }

  /// The lines about the services that a failure leaves stopped, because a one-way task has outdated their old programs.
  private var oneWayNotes: [String] {
    // Without the nodes' answers, it is not known which of them have an earlier release.
    let names =
      snapshot == nil
      ? tasks.filter(\.task.declaration.isOneWay).map(\.task.name)
      : orderedSteps.flatMap(\.neededOneWayHolds).map(\.task)
    return Set(names).sorted().map { task in
      "task \(task) is one-way: if a node then fails, it rolls back and leaves "
        + "\(TaskStamps.service(ofTask: task)) stopped"
    }
  }

  /// The lines about packages that are installed, removed, left on the nodes, or get another version.
  private var packageNotes: [String] {
    var lines = mergedEffectNotes { effect in
      guard !effect.packages.isEmpty else { return [] }
      let dependencies = effect.dependencies.isEmpty ? "" : " (with \(effect.dependencies.abridged()))"
      return ["installs " + effect.packages.joined(separator: ", ") + dependencies]
    }
    if !lines.isEmpty {
      lines.append("packages are installed before any node switches, and stay if it rolls back")
    }
    lines += mergedEffectNotes { effect in
      var notes: [String] = []
      if !effect.removedPackages.isEmpty {
        notes.append("removes \(effect.removedPackages.joined(separator: ", ")), which no rollback restores")
      }
      if let error = effect.aptObstacle {
        notes.append("apt cannot tell more before it has read its lists again: \(error)")
      }
      return notes
    }
    if options.goal == .upgrade { lines.append("an upgrade is not rolled back") }
    lines += mergedEffectNotes { effect in
      effect.stayingPackages.isEmpty
        ? [] : ["packages stay: " + effect.stayingPackages.joined(separator: ", ")]
    }
    return lines + mergedStepNotes(\.versionNotes)
  }

  /// The lines about containers, system settings, access, and the lines that `keep` holds back.
  private var hostNotes: [String] {
    var lines = mergedStepNotes(\.containerNotes)
    lines += mergedEffectNotes { effect in
      effect.stayingSettings.map { "\($0) keeps its value until the next boot" }
    }
    lines += mergedEffectNotes { effect in effect.returningSettings.map { "returns to the host's own \($0)" }
    }
    lines += mergedEffectNotes { effect in effect.overriddenSettings.map { "takes precedence over \($0)" } }
    lines += mergedStepNotes(\.accessNotes)
    lines += mergedEffectNotes { effect in
      effect.heldLines.map { "/\($0.path) \($0.stays ? "keeps" : "does not get") the line `\($0.line)`" }
    }
    return lines
  }

  /// The lines about data that is left behind, reused, created empty, restored, or no longer saved.
  private var dataNotes: [String] {
    mergedStepNotes { step in
      let name = step.node.name
      let restored = restoredData(on: name)
      var notes = dataChanges.pathsLeftBehind(on: name).map { "leaves the data in \($0) behind" }
      notes += dataChanges.gainedDirectoriesWithData(on: name).map { directory in
        restored.contains(directory.path)
          ? "moves the files in \(directory.path) aside"
          : "uses the data that is in \(directory.path), \(directory.lastWriteDescription)"
      }
      notes += step.unitComparison.uninspectedHomes.map(\.note)
      notes += step.directoriesLeavingBackup.map { "\($0) leaves the backup" }
      notes += step.nixosData?.directoriesToSetAside.map { "moves the files in \($0) aside" } ?? []
      notes += emptyData(of: step).map { "\($0) starts empty" }
      return notes + restored.map { "restores \($0)" }
    }
  }

  /// Returns the directories and databases that start empty on the step's node.
  func emptyData(of step: DeploymentStep) -> [String] {
    Set(dataChanges.emptyGainedPaths(on: step.node.name) + (step.lackingData ?? []))
      .subtracting(restoredData(on: step.node.name)).sorted()
  }

  /// Returns the directories and databases that the plan restores from a backup on a node.
  func restoredData(on node: Name) -> [String] {
    tasks.filter { $0.node.name == node }.flatMap { $0.restore?.missingData ?? [] }
  }

  /// Collects notes on the effect of each step, and returns each distinct note prefixed with its nodes.
  private func mergedEffectNotes(_ makeNotes: (ReleasePlan) -> [String]) -> [String] {
    mergedStepNotes { $0.effect.map(makeNotes) ?? [] }
  }

  /// Collects notes on each step, and returns each distinct note prefixed with its nodes.
  private func mergedStepNotes(_ makeNotes: (DeploymentStep) -> [String]) -> [String] {
    var distinctNotes: [String] = []
    var nodesByNote: [String: [Name]] = [:]
    for step in orderedSteps {
      for note in makeNotes(step) {
        if nodesByNote[note] == nil { distinctNotes.append(note) }
        nodesByNote[note, default: []].append(step.node.name)
      }
    }
    return distinctNotes.map { "\(nodesByNote[$0, default: []].abridged): \(terminalSafe($0))" }
  }
}
