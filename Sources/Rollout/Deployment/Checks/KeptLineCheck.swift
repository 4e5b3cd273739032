internal import FleetAccess
internal import Bundles
internal import Diagnostics
internal import Encodings
internal import FleetModel
internal import RolloutPlanning

/// Says which changes of the profiles `keep` holds back, and how to let them through.
struct KeptLineCheck {
  let plan: DeploymentPlan
  let suggestions: CommandSuggestions

  var report: Report {
    var report: Report = Report()
    let chosen: [FleetNode] = plan.nodes.filter { plan.options.nodes.contains($0.name) }
    let used: [String] = chosen.flatMap(plan.options.overwrittenLinePrefixes)
    for beginning in plan.options.overwrittenLinePrefixes where !used.contains(beginning) {
      let known: Set<String> = Set(
        chosen.flatMap(\.profile.services).flatMap(\.files).flatMap(\.keep).map(\.value))
      report.add(
        Diagnostic(
          StackRules.keptLine, "--overwrite-kept \(shellWord(beginning)) is not in the `keep` of any file",
          at: nil,
          help: known.isEmpty
            ? "remove the option" : "use one of: " + known.sorted().map(shellWord).joined(separator: ", "),
          severity: .error))
    }
    let holding: [DeploymentStep] = plan.orderedSteps.filter { $0.effect?.heldLines.isEmpty == false }
    guard let first = holding.first else { return report }
    let held: [KeptLines.Held] = holding.flatMap { $0.effect?.heldLines ?? [] }
    let options: String = Set(held.map(\.beginning)).sorted().map { " --overwrite-kept " + shellWord($0) }
      .joined()
    let help: String =
      plan.options.goal == .release
      ? "to replace the daemon's lines with the profile's once, run `\(suggestions.retry)\(options)`"
      : "change these lines with the daemon's own commands"
    report.add(
      Diagnostic(
        StackRules.keptLine,
        "`keep` holds back changes of \(Set(held.map { "/" + $0.path }).sorted().abridged()) on \(holding.map(\.node.name).abridged)",
        at: nil, help: help, node: first.node.name.description))
    return report
  }
}
