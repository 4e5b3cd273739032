internal import Deployment
internal import Diagnostics
internal import Pipeline

extension Session {
  /// Works with the chosen nodes of all fleets at once. Errors that keep it from one of them are the result.
  ///
  /// - Parameter words: What follows the verb of this command.
  nonisolated(nonsending) func withChosenNodes(
    of selection: FleetSelection, words: [String],
    _ work: nonisolated(nonsending) ([ChosenNode]) async throws(CommandFailure) -> Report
  ) async throws(CommandFailure) -> Report {
    guard !selection.report.hasErrors else { return selection.report.errors }
    return try await adding(selection.parts, from: 0, to: [], words: words, work)
  }

  private nonisolated(nonsending) func adding(
    _ parts: [FleetSelection.Part], from index: Int, to chosen: [ChosenNode], words: [String],
    _ work: nonisolated(nonsending) ([ChosenNode]) async throws(CommandFailure) -> Report
  ) async throws(CommandFailure) -> Report {
    guard index < parts.count else { return try await work(chosen) }
    let part = parts[index]
    return try await withNodes(of: part, words: words) { deployment throws(CommandFailure) in
      let obstacles: Report = deployment.flaws.findings(about: part.nodes)
      guard !obstacles.hasErrors else { return obstacles }
      let nodes = try part.nodes.map { name throws(CommandFailure) in
        try ChosenNode(name, of: deployment, isNamed: part.isByName, isAmongFleets: parts.count > 1)
      }
      var report: Report = deployment.caveat
      report.merge(try await adding(parts, from: index + 1, to: chosen + nodes, words: words, work))
      return report
    }
  }
}
