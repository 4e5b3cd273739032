internal import CommandLineKit
internal import DiagnosticRendering
internal import Diagnostics
internal import FleetModel
internal import Encodings
internal import Pipeline
internal import Profiles

/// `imagegen bringup`: the start of a whole fleet.
enum BringUpCommand {
  nonisolated(nonsending) static func run(_ session: Session) async throws(CommandFailure) -> ExitStatus {
    var selection = try NodeOperands.fleet(session.arguments, in: session.profiles, takesNode: true).having(
      .startOrder)
    selection.widen()
    var report = selection.report
    guard let part = selection.parts.first, !report.hasErrors else {
      try session.show(report, sources: selection.registry)
      return .findings
    }
    let fleet = part.context.fleet
    let only = try chosen(session.arguments.values("only"), among: part.nodes, of: fleet)
    let gathering = FleetGathering(fleet)
    let resolved = await part.nodes.mapped(jobs: session.jobs) { name in
      let checked = FleetLoading.node(name, in: part.context)
      let node = checked.value?.node
      return (
        node: node.map { StartOrder.Member($0, in: fleet) },
        whole: gathering.isInRunbook(name) ? node : nil,
        report: checked.report
      )
    }
    resolved.forEach { report.merge($0.report) }
    guard !report.hasErrors else {
      try session.show(report, sources: selection.registry)
      return .findings
    }
    if session.arguments.flag("runbook") {
      return try printRunbook(fleet, resolved.compactMap(\.whole), gathering)
    }
    let plan = StartOrder(fleet, nodes: resolved.compactMap(\.node), only: only)
    report.merge(plan.report)
    if session.format == .text { try Console.print(plan.text) }
    try session.show(report, sources: selection.registry, members: [.init("steps", plan.json)])
    return report.hasErrors ? .findings : .done
  }

  private static func chosen(
    _ words: [String], among nodes: [Name], of fleet: Fleet
  ) throws(CommandFailure) -> Set<Name>? {
    var chosen: Set<Name> = []
    for word in words {
      guard let name = nodes.first(where: { $0.description == word || "\(fleet.name.value)/\($0)" == word })
      else {
        throw CommandFailure(
          status: .findings, message: "\(fleet.name.value) has no node \(word)",
          help: Suggestion.nearest(to: word, in: nodes.prefix(2000).map(\.description)).map {
            "did you mean \($0)?"
          })
      }
      chosen.insert(name)
    }
    return chosen.isEmpty ? nil : chosen
  }

  private static func printRunbook(
    _ fleet: Fleet, _ nodes: [Node], _ gathering: FleetGathering
  ) throws(CommandFailure) -> ExitStatus {
    var gathering = gathering
    for node in nodes { gathering.add(node, isBuilt: false) }
    try Console.print(gathering.runbook(for: fleet))
    return .done
  }
}
