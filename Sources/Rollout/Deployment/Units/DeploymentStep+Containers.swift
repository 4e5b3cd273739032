extension DeploymentStep {
  /// The lines of the plan about containers that outlive their service, or that no longer do.
  var containerNotes: [String] {
    let affectedUnits = Set(restartedUnits + stoppedUnits)
    return unitComparison.changes.compactMap { change in
      switch (change.sparedContainers, change.sparesContainers) {
      case (false, false): nil
      case (true, false):
        "the containers of \(change.unit) end when it stops or restarts, also in this rollout"
      case (true, true) where !affectedUnits.contains(change.unit): nil
      case (_, true): "the containers of \(change.unit) keep running when it is stopped or removed"
      }
    }
  }
}
