internal import Digests

/// The state of a release's before-rollout tasks. It tells whether the release may meet data that it does not understand.
public struct TaskStamps: Hashable, Sendable {
  /// The release's sequence number.
  public let sequence: Int
  /// The digest of each task and its programs, by `SERVICE.TASK`. A task runs whenever its digest changes.
  public let digests: [String: String]
  /// The names of the tasks that are one-way.
  public let oneWayTasks: [String]

  public init(sequence: Int, digests: [String: String], oneWayTasks: [String]) {
    self.sequence = sequence
    self.digests = digests
    self.oneWayTasks = oneWayTasks
  }

  /// Reads the stamps from the files of a bundle.
  public init(_ manifest: BundleManifest) {
    let directory = BundleManifest.HostChanges.taskStamps + "/"
    let taskName = { (path: String) in String(path.dropFirst(directory.utf8.count)) }
    var digests: [String: String] = [:]
    for file in manifest.files where file.path.hasPrefix(directory) {
      digests[taskName(file.path)] = file.digest.description
    }
    self.init(
      sequence: manifest.sequence, digests: digests, oneWayTasks: manifest.host.oneWayTasks.map(taskName))
  }

  /// Returns the sorted names of the one-way tasks that have run for any later release, and not for this one.
  public func oneWayTasks(runLaterIn history: [TaskStamps]) -> [String] {
    let laterReleases = history.filter { $0.sequence > sequence }
    return Set(laterReleases.flatMap { $0.oneWayTasks(notRunFor: self) }).sorted()
  }

  /// Returns the sorted names of the one-way tasks that this release drops or predates.
  ///
  /// Old code may also return under a new sequence number. It then has the digest of a release before the active one.
  ///
  /// - Parameter history: The node's releases, beginning with the active one.
  public func oneWayTasks(bypassedAfter history: [TaskStamps]) -> [String] {
    guard let active = history.first else { return [] }
    let droppedOrReverted = active.oneWayTasks(notRunFor: self).filter { task in
      !oneWayTasks.contains(task)
        || history.contains { $0.sequence < active.sequence && $0.digests[task] == digests[task] }
    }
    return Set(droppedOrReverted + oneWayTasks(runLaterIn: history)).sorted()
  }

  /// Returns the warning for a task that `oneWayTasks(bypassedAfter:)` has found, which follows a release's name.
  public func describeBypass(of task: String) -> String {
    oneWayTasks.contains(task)
      ? "is from before the last run of the one-way task \(task)"
      : "drops the one-way task \(task), which has already run"
  }

  private func oneWayTasks(notRunFor other: TaskStamps) -> [String] {
    oneWayTasks.filter { digests[$0] != other.digests[$0] }
  }
}
