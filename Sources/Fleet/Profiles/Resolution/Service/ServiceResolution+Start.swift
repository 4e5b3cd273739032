internal import Diagnostics
internal import FleetModel
internal import YAMLSources

extension ServiceResolution {
  func attempts() -> Int? {
    template.tree["start"]?.sourced("attempts", Grammar.decimal)?.value
      ?? (shortensStart(with: .fewerStartAttempts) ? 2 : nil)
  }

  /// A profile that states how long the start may take gets all of that time.
  func failsFast() -> Bool {
    evaluation.service.start.timeout.span == nil && shortensStart(with: .fastHealthFailure)
  }

  /// Returns whether the change applies. Cluster members are exempt, as they may fail until their peers start.
  private func shortensStart(with change: Compatibility.Change) -> Bool {
    let fleet: Fleet = evaluation.context.fleet
    guard fleet.compatibility.includes(change), template.tree["join"] == nil,
      evaluation.service.health.live?.quorum == nil, evaluation.service.health.ready?.quorum == nil
    else { return false }
    return !fleet.groups.values.contains { $0.service.value == template.fixed.name.value }
  }
}
