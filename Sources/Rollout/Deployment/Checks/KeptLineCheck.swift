internal import Bundles
internal import Diagnostics
internal import Encodings
internal import FleetAccess
internal import FleetModel
internal import RolloutPlanning

/// Reports changes that do not reach a node because a file's `keep` setting preserves the lines that its daemon writes.
/// It also checks `--overwrite-kept`, which applies them anyway.
struct KeptLineCheck {
  let plan: DeploymentPlan
  let suggestions: CommandSuggestions

  var report: Report {
    var report = unknownPrefixFindings
    report.merge(heldLineFindings)
    return report
  }

  /// The errors for values of `--overwrite-kept` that no file of a selected node has in its `keep`.
  private var unknownPrefixFindings: Report {
    var report = Report()
    let selectedNodes = plan.nodes.filter { plan.options.nodes.contains($0.name) }
    let usedPrefixes = selectedNodes.flatMap(plan.options.overwrittenLinePrefixes)
    for prefix in plan.options.overwrittenLinePrefixes where !usedPrefixes.contains(prefix) {
      let knownPrefixes = Set(
        selectedNodes.flatMap(\.profile.services).flatMap(\.files).flatMap(\.keep).map(\.value))
      report.add(
        Diagnostic(
          StackRules.keptLine, "--overwrite-kept \(shellWord(prefix)) is not in the `keep` of any file",
          at: nil,
          help: knownPrefixes.isEmpty
            ? "remove the option"
            : "use one of: " + knownPrefixes.sorted().map(shellWord).joined(separator: ", "),
          severity: .error))
    }
    return report
  }

  /// The finding that lists the files whose changes `keep` holds back, if there are any.
  private var heldLineFindings: Report {
    let steps = plan.orderedSteps.filter { $0.effect?.heldLines.isEmpty == false }
    guard let firstStep = steps.first else { return Report() }
    let heldLines = steps.flatMap { $0.effect?.heldLines ?? [] }
    let options = Set(heldLines.map(\.beginning)).sorted().map { " --overwrite-kept " + shellWord($0) }
      .joined()
    let help =
      plan.options.goal == .release
      ? "to replace the daemon's lines with the profile's once, run `\(suggestions.retry)\(options)`"
      : "change these lines with the daemon's own commands"
    let paths = Set(heldLines.map { "/" + $0.path }).sorted()
    return Report(
      Diagnostic(
        StackRules.keptLine,
        "`keep` holds back changes of \(paths.abridged()) on \(steps.map(\.node.name).abridged)",
        at: nil, help: help, node: firstStep.node.name.description))
  }
}
