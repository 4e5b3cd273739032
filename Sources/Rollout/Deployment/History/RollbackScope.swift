internal import FleetAccess
internal import FleetModel
internal import NodeConnections

/// Which nodes a rollback changes, and the release that each should return to.
struct RollbackScope {
  /// A node that runs a release.
  private struct Node {
    let name: Name
    let active: NodeStatus.Release
    let floor: Int
    let history: NodeHistory
    let kept: [RollbackTarget]

    var lastDeployment: NodeChange? { history.changes.last { $0.action == .deploy } }

    /// What it ran before the active release came; never a release that it has returned from.
    var predecessor: RollbackTarget? {
      if let origin = history.origin { return kept.first { $0.release.isSame(as: origin.from) } }
      return kept.first {
        $0.release.sequence ?? 0 <= active.sequence ?? .max && history.rollback(from: $0.release) == nil
      }
    }
  }

  /// A node, and its release unless it no longer has that.
  typealias Move = (node: Name, target: RollbackTarget?)

  private let nodes: [Node]
  /// Whether sequences order the releases. Otherwise only the history does, whatever sequences the nodes once had.
  private let isNumbered: Bool

  init(snapshot: FleetSnapshot, keptReleases kept: [Name: [RollbackTarget]], usesSequences isNumbered: Bool) {
    self.isNumbered = isNumbered
    nodes = snapshot.answers.keys.sorted().compactMap { name in
      guard let answer = snapshot[name], !answer.isRemoved, let status = answer.status,
        let active = status.release
      else { return nil }
      return Node(
        name: name, active: active, floor: isNumbered ? status.floor : 0, history: answer.history,
        kept: kept[name] ?? [])
    }
  }

  func moves(toVersion version: String) -> [Move] {
    if !isNumbered, let moves = moves(toRolloutOf: version) { return moves }
    let isMeant = { (release: NodeStatus.Release, node: Node) -> Bool in
      let commit: NodeChange.Commit? = node.history.deployment(of: release)?.commit
      return release.version == version || commit?.isDirty == false && commit?.matches(name: version) == true
    }
    return nodes.filter { !isMeant($0.active, $0) }.map { node in
      (node.name, node.kept.first { isMeant($0.release, node) })
    }
  }

  /// A commit or a system's hash stands for the rollout that brought it. A node that this left alone returns to what it
  /// ran then.
  private func moves(toRolloutOf word: String) -> [Move]? {
    let done = { (node: Node) in node.history.changes.filter { $0.isConfirmed && $0.changesRelease } }
    let isMeant = { (change: NodeChange) in
      change.action == .deploy && (change.to.version == word || change.commit?.matches(name: word) == true)
    }
    guard let rollout = nodes.flatMap(done).filter(isMeant).max(by: { $0.time < $1.time }) else { return nil }
    return nodes.compactMap { node -> Move? in
      let own = done(node).last { isMeant($0) || $0.run.rollout == rollout.run.rollout }
      guard let wanted = own?.to ?? done(node).first(where: { $0.time > rollout.time })?.from,
        !wanted.isSame(as: node.active)
      else { return nil }
      return (node.name, node.kept.first { $0.release.isSame(as: wanted) })
    }
  }

  /// Only the nodes with the newest release go back, so a fleet that runs two ends up with one.
  func movesToPreviousRelease(among names: Set<Name>) -> [Move] {
    let chosen = nodes.filter { names.contains($0.name) }
    // An unconfirmed NixOS system has its sequence only in the history.
    let sequence = { (node: Node) in node.active.sequence ?? node.history.origin?.to.sequence ?? 0 }
    let highest = chosen.map(sequence).max()
    var newest = chosen.filter { !isNumbered || sequence($0) == highest }
    let amendments = newest.compactMap(\.history.origin).filter {
      !isNumbered || $0.from?.sequence == $0.to.sequence
    }
    if let latest = amendments.max(by: { $0.time < $1.time }) {
      newest.removeAll { $0.history.origin?.sharesRollout(with: latest) != true }
    }
    return newest.map { ($0.name, $0.predecessor) }
  }

  /// The nodes that still run what the last rollout brought. So a second attempt goes no further back.
  ///
  /// - Parameter record: This checkout's last rollout, unless another checkout has changed the nodes since.
  func movesUndoingLastRollout(localRecord record: RunRecord?) -> [Move] {
    let deployments = nodes.compactMap(\.lastDeployment)
    // After `--allow-downgrade` the highest sequence is not the last one.
    let downgrade = deployments.max { $0.time < $1.time }.flatMap {
      isNumbered && ($0.to.sequence ?? 0) < ($0.from?.sequence ?? 0) ? $0 : nil
    }
    let latest =
      downgrade
      ?? deployments.max {
        isNumbered ? ($0.to.sequence ?? 0, $0.time) < ($1.to.sequence ?? 0, $1.time) : $0.time < $1.time
      }
    if let record, isOnlyWitness(record) {
      return nodes.compactMap { node -> Move? in
        guard let entry = record[node.name], entry.digest == node.active.digest,
          let former = entry.previousDigest
        else { return nil }
        return (node.name, node.kept.first { $0.release.digest == former } ?? node.predecessor)
      }
    }
    let floor = nodes.map(\.floor).max() ?? 0
    guard let latest, downgrade != nil || latest.to.sequence ?? 0 >= floor else {
      // The newest release was installed by hand, or by a version without a history.
      return nodes.filter { $0.active.sequence ?? 0 == floor && $0.history.activation?.action != .rollback }
        .map { ($0.name, $0.predecessor) }
    }
    return nodes.filter { node in
      guard let change = node.lastDeployment, change.from != nil else { return false }
      return change.sharesRollout(with: latest) && change.to.isSame(as: node.active)
    }.map { ($0.name, $0.predecessor) }
  }

  /// Whether no node knows the rollout, as it came from an earlier version or did not get its leases, and none has run
  /// anything else since.
  private func isOnlyWitness(_ record: RunRecord) -> Bool {
    nodes.allSatisfy { node in
      !node.history.changes.contains { $0.run.rollout == record.rolloutID }
        && record[node.name].map {
          $0.digest == node.active.digest || $0.previousDigest == node.active.digest
        }
          ?? true
    }
  }
}
