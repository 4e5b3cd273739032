internal import Bundles
internal import Diagnostics
internal import Encodings
internal import FleetAccess
internal import FleetModel
internal import NodeConnections
internal import RolloutPlanning

/// Checks that no service's `HOME` moves away from its files.
struct HomeCheck {
  let plan: DeploymentPlan
  let suggestions: CommandSuggestions

  private var startEmptyHelp: String { "run `\(suggestions.retry(with: .startEmpty))`" }

  var report: Report {
    var report = Report()
    for step in plan.orderedSteps {
      if let error = step.unitComparison.error { report.merge(finding(forError: error, on: step.node)) }
      var reportedServices: Set<Name> = []
      for move in step.unitComparison.abandonedHomes where !followsItsData(move, on: step.node.name) {
        guard reportedServices.insert(move.service.name.value).inserted else { continue }
        report.merge(finding(for: move, on: step.node))
      }
    }
    return report
  }

  /// Returns whether `HOME` moves only because the service's data directory does, which `DataCheck` judges.
  private func followsItsData(_ move: HomeMove, on node: Name) -> Bool {
    let contains = { (directory: DataChanges.Directory, home: UnitHome?) in
      directory.node == node && home.map { ($0.path + "/").hasPrefix(directory.path + "/") } == true
    }
    return plan.dataChanges.leftBehind.contains { contains($0, move.former) }
      && plan.dataChanges.gained.contains { contains($0, move.next) }
  }

  private func finding(for move: HomeMove, on node: FleetNode) -> Report {
    let service = move.service.name.value
    let former = terminalSafe(move.former.path)
    let next = move.next.map { terminalSafe($0.path) }
    let losesDirectory = plan.dataChanges.pathsLeftBehind(on: node.name).contains(move.former.path)
    var choices = [
      "to keep them, \(edit(keeping: move.former, in: move.service))"
        + (losesDirectory ? ", and keep that directory in `state` or `writes`" : "")
    ]
    if let next, move.hasFilesAtDestination {
      choices.append("to start with the other files that are in \(next), \(startEmptyHelp)")
    } else {
      // A rollback returns to the former directory, so the files have to stay there too.
      if let next { choices.append("or stop \(service) and copy them to \(next) with `cp -a`") }
      choices.append("to start without them, \(startEmptyHelp)")
    }
    return node.finding(
      DataRules.homeLeftBehind,
      message: "would start \(service) \(next.map { "with HOME in \($0)" } ?? "without a HOME"), "
        + "while its files in \(former) are left behind",
      help: choices.joined(separator: "; "))
  }

  /// Returns the edit of a service's profile after which it keeps a home.
  private func edit(keeping home: UnitHome, in service: Service) -> String {
    let name = service.name.value
    let assignment = Self.yamlText(for: "HOME=" + home.pattern)
    if service.rawDirectives.contains(where: { $0.key == "Environment" && $0.value.value.contains("HOME=") })
    {
      return "write `\(assignment)` in the `Environment` under the `unit` of \(name)"
    }
    // Only a raw directive can give each instance a value of its own.
    if home.pattern.contains("%i") {
      return service.rawDirectives.isEmpty
        ? "add `unit: {Service: {Environment: \(assignment)}}` to \(name)"
        : "add `Environment: \(assignment)` to `Service` under the `unit` of \(name)"
    }
    let entry = "HOME: " + Self.yamlText(for: home.path)
    if service.plainVariables.contains(where: { $0.name.value.description == "HOME" }) {
      return "change the variable of \(name) to `\(entry)`"
    }
    return service.secretEnvironment != nil || service.environment.contains { $0.name.span != nil }
      ? "add `\(entry)` to the `environment` of \(name)" : "add `environment: {\(entry)}` to \(name)"
  }

  /// Returns a text as a value in YAML's flow style, with quotes if it needs them.
  private static func yamlText(for text: String) -> String {
    let isPlain = text.allSatisfy { $0.isASCII && ($0.isLetter || $0.isNumber || "/._-=%".contains($0)) }
    return isPlain ? text : String(decoding: JSONValue.string(text).compact, as: UTF8.self)
  }

  /// Reports a node whose units are unknown. That stops only a release that has to keep the services' files.
  private func finding(forError error: String, on node: FleetNode) -> Report {
    guard plan.options.keepsHomes else {
      return node.finding(
        DataRules.homeLeftBehind, message: terminalSafe(error),
        help: "look at its containers afterwards, as the plan cannot say whether they keep running",
        severity: .warning)
    }
    return node.finding(
      DataRules.homeLeftBehind, message: terminalSafe(error),
      help: "fix the cause; or, if no service needs the files in its HOME, \(startEmptyHelp)")
  }
}

extension DeploymentOptions {
  /// Whether the rollout is refused if a service's `HOME` moves away from its files.
  var keepsHomes: Bool { goal == .release && dataChoice != .startEmpty }
}
