internal import FleetAccess
internal import Bundles
internal import Diagnostics
internal import FleetModel

extension DeploymentPlan {
  /// Lines about what the nodes gain or lose besides files and units. Most of it does not go back with a release.
  var lastingChangeNotes: [String] {
    var lines: [String] = told { effect in
      let more: String = effect.dependencies.isEmpty ? "" : " (with \(effect.dependencies.abridged()))"
      return effect.packages.isEmpty ? [] : ["installs " + effect.packages.joined(separator: ", ") + more]
    }
    if !lines.isEmpty {
      lines.append("packages are installed before any node switches, and stay if it rolls back")
    }
    lines += told { effect in
      (effect.removedPackages.isEmpty
        ? [] : ["removes \(effect.removedPackages.joined(separator: ", ")), which no rollback restores"])
        + (effect.aptObstacle.map { ["apt cannot tell more before it has read its lists again: \($0)"] } ?? [])
    }
    if options.goal == .upgrade { lines.append("an upgrade is not rolled back") }
    lines += told {
      $0.stayingPackages.isEmpty ? [] : ["packages stay: " + $0.stayingPackages.joined(separator: ", ")]
    }
    lines += told {
      $0.containerHosts.map { "the containers of \($0) keep running when it is stopped or removed" }
    }
    lines += told { $0.stayingSettings.map { "\($0) keeps its value until the next boot" } }
    lines += told { $0.returningSettings.map { "returns to the host's own \($0)" } }
    lines += told { $0.overriddenSettings.map { "takes precedence over \($0)" } }
    lines += told { $0.granted.map { "gains access as " + $0 } + $0.revoked.map { "loses access as " + $0 } }
    lines += told {
      $0.heldLines.map { "/\($0.path) \($0.stays ? "keeps" : "does not get") the line `\($0.line)`" }
    }
    return lines + dataLines
      + tasks.filter(\.task.declaration.isOneWay).map {
        "task \($0.task.name) is one-way: a node that rolls back automatically runs with the new data"
      }
  }

  private var dataLines: [String] {
    toldOfSteps { step in
      let name: Name = step.node.name
      let restored = restoredData(on: name)
      let found = dataChanges.gainedDirectoriesWithData(on: name).map {
        restored.contains($0.path)
          ? "moves the files in \($0.path) aside"
          : "uses the data that is in \($0.path), \($0.lastWriteDescription)"
      }
      return dataChanges.pathsLeftBehind(on: name).map { "leaves the data in \($0) behind" }
        + found
        + emptyData(of: step).map { "\($0) starts empty" } + restored.map { "restores \($0)" }
    }
  }

  /// Directories and databases.
  func emptyData(of step: DeploymentStep) -> [String] {
    Set(dataChanges.emptyGainedPaths(on: step.node.name) + (step.effect?.lackingData ?? []))
      .subtracting(restoredData(on: step.node.name)).sorted()
  }

  func restoredData(on node: Name) -> [String] {
    tasks.filter { $0.node.name == node }.flatMap { $0.restore?.missingData ?? [] }
  }

  /// Each line once, behind the nodes that it holds for.
  private func told(_ lines: (ReleasePlan) -> [String]) -> [String] {
    toldOfSteps { $0.effect.map(lines) ?? [] }
  }

  private func toldOfSteps(_ lines: (DeploymentStep) -> [String]) -> [String] {
    var (ordering, nodes): ([String], [String: [Name]]) = ([], [:])
    for step in orderedSteps {
      for line in lines(step) {
        if nodes[line] == nil { ordering.append(line) }
        nodes[line, default: []].append(step.node.name)
      }
    }
    return ordering.map { "\((nodes[$0] ?? []).abridged): \(terminalSafe($0))" }
  }
}
