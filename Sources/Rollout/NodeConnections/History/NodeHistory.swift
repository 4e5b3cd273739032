public import Bundles

/// What rollouts have done to a node.
public struct NodeHistory: Hashable, Sendable {
  /// The oldest first.
  public private(set) var changes: [NodeChange] = []
  private let active: NodeStatus.Release?

  init(_ lines: [String], status: NodeStatus?, isBusy: Bool) {
    active = status?.release
    for event in lines.compactMap(HistoryEvent.init(line:)) { apply(event) }
    // A run that was killed or lost the node has not told its result. What the node ran afterwards does.
    let isSwitching = isBusy || status?.unconfirmed != nil
    for (index, change) in changes.enumerated() where change.result == .inProgress {
      let isLast = index + 1 == changes.count
      if isLast, isSwitching { break }
      let hasStayed =
        !change.to.isSame(as: change.from) && change.to.isSame(as: isLast ? active : changes[index + 1].from)
      apply(.reached(hasStayed ? .done : .wentBack, run: change.run.id))
    }
  }

  private mutating func apply(_ event: HistoryEvent) {
    switch event {
    case .planned(let change):
      if changes.last?.run != change.run { changes.append(change) }
    case .reached(let result, let run, let reason):
      guard let index = changes.lastIndex(where: { $0.run.id == run }) else { return }
      changes[index].result = result
      changes[index].reason = reason
      if result == .done { changes[index].isConfirmed = true }
    case .tasksDone:
      for index in changes.indices { changes[index].owesTasks = false }
    }
  }

  /// The changes that have taken effect, the latest first.
  private var effective: [NodeChange] {
    changes.reversed().filter { $0.isConfirmed || $0.result == .inProgress }
  }

  /// The change that brought a release to the node; `nil` for one that was installed in another way.
  public func deployment(of release: NodeStatus.Release?) -> NodeChange? {
    effective.first { $0.action == .deploy && $0.to.isSame(as: release) }
  }

  /// See `NodeChange.addresses`; none for a release that came without a record.
  public func addresses(of release: NodeStatus.Release?) -> [String: [String]] {
    effective.first { !$0.addresses.isEmpty && $0.to.isSame(as: release) }?.addresses ?? [:]
  }

  /// The change that brought the active release.
  public var origin: NodeChange? { deployment(of: active) }

  /// The change that last made it active: its origin, or a rollback.
  public var activation: NodeChange? { effective.first { $0.changesRelease && $0.to.isSame(as: active) } }

  /// The rollback that has left a release since it was last active.
  public func rollback(from release: NodeStatus.Release) -> NodeChange? {
    effective.prefix { !$0.to.isSame(as: release) }.first {
      $0.action == .rollback && release.isSame(as: $0.from)
    }
  }

  /// Names of the secrets that were replaced since a release was deployed.
  public func secretsReplaced(since release: NodeStatus.Release) -> [String] {
    let start = deployment(of: release)
    return effective.prefix { $0 != start }.filter(\.isConfirmed).flatMap(\.secrets)
  }

  /// Paths of the secrets that a release has, and the active one lacks.
  public func secretFiles(onlyOf release: NodeStatus.Release) -> [String] {
    guard let origin, let files = deployment(of: release)?.secretFiles else { return [] }
    return files.keys.filter { origin.secretFiles[$0] == nil }.sorted()
  }

  /// Names of the secrets in a file that were replaced after it was last delivered.
  public func replacedSecrets(in path: String) -> [String] {
    let confirmed = effective.filter(\.isConfirmed)
    guard let last = confirmed.firstIndex(where: { $0.secretFiles[path] != nil }) else { return [] }
    return Set(confirmed[..<last].flatMap(\.secrets)).intersection(confirmed[last].secretFiles[path] ?? [])
      .sorted()
  }

  /// What each credential of a service is read from, or was last: see `NodeChange.readings`.
  public var readings: [String: String] {
    effective.reduce(into: origin?.readings ?? [:]) { found, change in
      found.merge(change.readings) { later, _ in later }
    }
  }

  /// The files of the store that a kept release reads in place of others of the active one.
  public func otherReadings(of release: NodeStatus.Release) -> [(active: String, returning: String)] {
    let now: [String: String] = readings
    return (deployment(of: release)?.readings ?? [:]).sorted(by: <).compactMap { credential, file in
      now[credential].flatMap { $0 == file ? nil : ($0, file) }
    }
  }

  /// The deployment that took an ssh key's access, unless the active release admits it.
  public func removal(ofLogin fingerprint: String) -> NodeChange? {
    let deployments: [NodeChange] = effective.filter { $0.action == .deploy && $0.logins != nil }
    guard origin?.logins?.contains(fingerprint) != true,
      let last = deployments.firstIndex(where: { $0.logins?.contains(fingerprint) == true })
    else { return nil }
    return deployments[..<last].last
  }

  /// The names in each secret file of these releases; `nil` if one of them came without a record.
  public func secretFiles(ofReleases digests: [String]) -> [String: [String]]? {
    var files: [String: [String]] = [:]
    for digest in digests {
      let own: [NodeChange] = changes.filter {
        $0.to.digest == digest && [.deploy, .secrets, .repair].contains($0.action)
      }
      guard !own.isEmpty else { return nil }
      for change in own { files.merge(change.secretFiles, uniquingKeysWith: +) }
    }
    return files
  }

  /// The before-rollout tasks of the active release, followed by those of all confirmed releases, the latest first.
  ///
  /// A release that came without a record has no tasks.
  public var taskStamps: [TaskStamps] {
    let noTasks = TaskStamps(sequence: active?.sequence ?? 0, digests: [:], oneWayTasks: [])
    return [origin?.taskStamps ?? noTasks] + effective.filter(\.isConfirmed).compactMap(\.taskStamps)
  }

  /// Whether the tasks that follow the rollout of the active release have not run.
  public var owesTasks: Bool { changes.contains { $0.owesTasks && $0.to.isSame(as: active) } }
}
