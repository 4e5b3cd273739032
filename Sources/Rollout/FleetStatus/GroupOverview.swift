internal import Diagnostics
internal import Encodings
internal import FleetAccess
internal import FleetModel
internal import RolloutPlanning

/// The status of a quorum group: how many of its voters are ready.
struct GroupOverview {
  private let group: QuorumGroup
  private let voterCount: Int
  private let readyCount: Int

  /// Counts the voters of `group` that are ready according to `snapshot`.
  init(_ group: QuorumGroup, of fleet: ConnectedFleet, snapshot: FleetSnapshot) {
    let voters = Set(group.voters.map(\.value))
    self.group = group
    voterCount = voters.count
    readyCount = fleet.nodes.count { voters.contains($0.name) && snapshot.isReady($0, in: group) }
  }

  var hasMajority: Bool { readyCount >= group.majority }

  /// The group's line in the summary, indented and with its newline.
  var text: String {
    "  group \(group.name.value): \(readyCount) of \(voterCount) voters ready"
      + (hasMajority ? "\n" : ", no majority\n")
  }

  var json: JSONValue {
    .object([
      "name": .string(group.name.value.description), "voters": .integer(voterCount),
      "ready": .integer(readyCount), "majority": .integer(group.majority),
    ])
  }

  /// Returns a finding if any voter is not ready. It is only a warning while the group has a majority.
  func readinessFinding(suggestions: CommandSuggestions) -> Diagnostic? {
    guard readyCount < voterCount else { return nil }
    return Diagnostic(
      RolloutRules.unhealthy, "group \(group.name.value) has \(readyCount) of \(voterCount) voters ready",
      at: nil,
      help: "repair the other voters, or run `\(suggestions.command(.deploy))` to install them",
      severity: hasMajority ? .warning : nil)
  }
}
