public import Bundles

/// What a restored backup says about the one-way tasks that have changed its data.
public struct RestoredHistory: Hashable, Sendable {
  /// The before-rollout tasks of the releases that have used the data, the latest first.
  public let taskStamps: [TaskStamps]
  /// The holds that were in place during the backup.
  public let holds: [OneWayHold]

  init(_ lines: [String]) {
    let history = NodeHistory(lines, status: nil, isBusy: false)
    taskStamps = history.changes.reversed().filter(\.isConfirmed).compactMap(\.taskStamps)
    holds = lines.compactMap(OneWayHold.init(line:))
  }
}
