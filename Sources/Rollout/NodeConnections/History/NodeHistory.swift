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

  /// Whether the tasks that follow the rollout of the active release have not run.
  public var owesTasks: Bool { changes.contains { $0.owesTasks && $0.to.isSame(as: active) } }
}
