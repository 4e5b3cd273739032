internal import Diagnostics
internal import FleetAccess
internal import FleetModel
internal import Pipeline
internal import RemoteCommands

extension Session {
  /// Works with the chosen nodes of all fleets at once. Errors that keep it from one of them join the result.
  ///
  /// - Parameter words: What follows the verb of this command.
  nonisolated(nonsending) func withChosenNodes(
    of selection: FleetSelection, words: [String],
    _ work: nonisolated(nonsending) ([SelectedNode]) async throws -> Report
  ) async throws -> Report {
    guard !selection.report.hasErrors else { return selection.report.errors }
    return try await adding(selection.parts, from: 0, to: [], words: words, work)
  }

  private nonisolated(nonsending) func adding(
    _ parts: [FleetSelection.Part], from index: Int, to chosen: [SelectedNode], words: [String],
    _ work: nonisolated(nonsending) ([SelectedNode]) async throws -> Report
  ) async throws -> Report {
    guard index < parts.count else { return try await work(chosen) }
    let part = parts[index]
    return try await withReachableNodes(of: part, words: words) { fleet, reachable in
      let nodes = try reachable.map { name in
        try SelectedNode(
          name, of: fleet, isSelectedByName: part.isByName, includesFleetInLabel: parts.count > 1)
      }
      return try await adding(parts, from: index + 1, to: chosen + nodes, words: words, work)
    }
  }

  /// Works with those chosen nodes of one fleet that errors in the profiles leave within reach, if there are any.
  nonisolated(nonsending) func withReachableNodes(
    of part: FleetSelection.Part, words: [String],
    _ work: nonisolated(nonsending) (ConnectedFleet, [Name]) async throws -> Report
  ) async throws -> Report {
    try await withNodes(of: part, words: words) { fleet in
      let reachable: [Name] = fleet.profileErrors.reachableNodes(among: part.nodes)
      guard !reachable.isEmpty else { return fleet.profileErrors.findings(about: part.nodes) }
      return fleet.addingProfileFindings(to: try await work(fleet, reachable), about: part.nodes)
    }
  }
}
