internal import FleetAccess
internal import FleetModel
internal import NodeConnections

/// Decides which nodes a rollback changes, and which release each of them returns to.
struct RollbackScope {
  /// The rollback of one node.
  struct Move {
    let node: Name
    /// The release to return to, or `nil` if the node no longer keeps it.
    let target: RollbackTarget?
  }

  /// A node that runs a release.
  private struct Node {
    let name: Name
    let activeRelease: NodeStatus.Release
    /// The lowest sequence that the node accepts, or 0 if sequences do not order the releases.
    let sequenceFloor: Int
    let history: NodeHistory
    let keptReleases: [RollbackTarget]

    var lastDeployment: NodeChange? { history.changes.last { $0.action == .deploy } }
    var confirmedReleaseChanges: [NodeChange] {
      history.changes.filter { $0.isConfirmed && $0.changesRelease }
    }

    /// The sequence of the active release. An unconfirmed NixOS system has it only in the history.
    var activeSequence: Int { activeRelease.sequence ?? history.origin?.to.sequence ?? 0 }

    /// The kept release that ran before the active one was deployed. It is never one that was rolled back.
    var previousRelease: RollbackTarget? {
      if let origin = history.origin { return keptReleases.first { $0.release.isSame(as: origin.from) } }
      return keptReleases.first { target in
        (target.release.sequence ?? 0) <= (activeRelease.sequence ?? .max)
          && history.rollback(from: target.release) == nil
      }
    }

    var moveToPreviousRelease: Move { Move(node: name, target: previousRelease) }

    /// Returns whether `version` is the version of a release, or names the clean commit that it came from.
    func isRelease(_ release: NodeStatus.Release, namedBy version: String) -> Bool {
      if release.version == version { return true }
      guard let commit = history.deployment(of: release)?.commit else { return false }
      return !commit.isDirty && commit.matches(name: version)
    }
  }

  private let nodes: [Node]
  /// Whether sequences order the releases. Otherwise only the history does, even if nodes once had sequences.
  private let usesSequences: Bool

  /// Creates the scope from the nodes of the snapshot that run a release and have not been removed.
  init(snapshot: FleetSnapshot, keptReleases: [Name: [RollbackTarget]], usesSequences: Bool) {
    self.usesSequences = usesSequences
    nodes = snapshot.answers.keys.sorted().compactMap { name in
      guard let answer = snapshot[name], !answer.isRemoved, let status = answer.status,
        let release = status.release
      else { return nil }
      return Node(
        name: name, activeRelease: release, sequenceFloor: usesSequences ? status.floor : 0,
        history: answer.history, keptReleases: keptReleases[name] ?? [])
    }
  }

  /// Returns a rollback to the named version or commit for each node that does not run it already.
  func moves(toVersion version: String) -> [Move] {
    if !usesSequences, let moves = moves(toRolloutOf: version) { return moves }
    return nodes.filter { !$0.isRelease($0.activeRelease, namedBy: version) }.map { node in
      Move(node: node.name, target: node.keptReleases.first { node.isRelease($0.release, namedBy: version) })
    }
  }

  /// Returns the rollbacks to the releases that ran after the rollout of `version`, or `nil` if there was none.
  ///
  /// A node that the rollout left alone returns to the release that it ran at that time.
  ///
  /// - Parameter version: A commit, or the hash of a NixOS system.
  private func moves(toRolloutOf version: String) -> [Move]? {
    let deploysVersion = { (change: NodeChange) in
      change.action == .deploy
        && (change.to.version == version || change.commit?.matches(name: version) == true)
    }
    let deployments = nodes.flatMap(\.confirmedReleaseChanges).filter(deploysVersion)
    guard let deployment = deployments.latest else { return nil }
    return nodes.compactMap { node in
      let changes = node.confirmedReleaseChanges
      let ownChange = changes.last { deploysVersion($0) || $0.run.rollout == deployment.run.rollout }
      let nextChange = changes.first { $0.time > deployment.time }
      guard let release = ownChange?.to ?? nextChange?.from, !release.isSame(as: node.activeRelease)
      else { return nil }
      return Move(node: node.name, target: node.keptReleases.first { $0.release.isSame(as: release) })
    }
  }

  /// Returns a rollback to the previous release for those of the named nodes that run the newest release.
  ///
  /// The other nodes stay, so that a fleet which runs two releases ends up with one.
  func movesToPreviousRelease(among names: Set<Name>) -> [Move] {
    let selectedNodes = nodes.filter { names.contains($0.name) }
    let highestSequence = selectedNodes.map(\.activeSequence).max()
    var newestNodes = selectedNodes.filter { !usesSequences || $0.activeSequence == highestSequence }
    let changesOrderedByTime = newestNodes.compactMap(\.history.origin).filter { change in
      !usesSequences || change.from?.sequence == change.to.sequence
    }
    if let latest = changesOrderedByTime.latest {
      newestNodes.removeAll { $0.history.origin?.sharesRollout(with: latest) != true }
    }
    return newestNodes.map(\.moveToPreviousRelease)
  }

  /// Returns a rollback for each node that still runs the release of the last rollout. A second attempt
  /// therefore goes no further back.
  ///
  /// - Parameter localRecord: This checkout's last rollout, unless another checkout has changed the nodes since.
  func movesUndoingLastRollout(localRecord: RunRecord?) -> [Move] {
    if let localRecord, isKnownOnlyLocally(localRecord) { return moves(undoing: localRecord) }
    let floor = nodes.map(\.sequenceFloor).max() ?? 0
    guard let deployment = lastFleetDeployment(sequenceFloor: floor) else {
      // The newest release was installed by hand, or by a version of imagegen that kept no history.
      return nodes.filter { node in
        (node.activeRelease.sequence ?? 0) == floor && node.history.activation?.action != .rollback
      }.map(\.moveToPreviousRelease)
    }
    return nodes.filter { node in
      guard let change = node.lastDeployment, change.from != nil else { return false }
      return change.sharesRollout(with: deployment) && change.to.isSame(as: node.activeRelease)
    }.map(\.moveToPreviousRelease)
  }

  /// Returns the last deployment in the nodes' histories, or `nil` if there is none or `sequenceFloor` shows
  /// that a later release was not recorded.
  private func lastFleetDeployment(sequenceFloor: Int) -> NodeChange? {
    let deployments = nodes.compactMap(\.lastDeployment)
    // After `--allow-downgrade`, the highest sequence is not the last one.
    if usesSequences, let latest = deployments.latest,
      (latest.to.sequence ?? 0) < (latest.from?.sequence ?? 0)
    {
      return latest
    }
    let sortKey = { (change: NodeChange) in (change.to.sequence ?? 0, change.time) }
    let last = usesSequences ? deployments.max { sortKey($0) < sortKey($1) } : deployments.latest
    guard let last, (last.to.sequence ?? 0) >= sequenceFloor else { return nil }
    return last
  }

  /// Returns a rollback to the previous release for each node that still runs the release in `record`.
  private func moves(undoing record: RunRecord) -> [Move] {
    nodes.compactMap { node in
      guard let entry = record[node.name], entry.digest == node.activeRelease.digest,
        let previousDigest = entry.previousDigest
      else { return nil }
      let recordedTarget = node.keptReleases.first { $0.release.digest == previousDigest }
      return Move(node: node.name, target: recordedTarget ?? node.previousRelease)
    }
  }

  /// Returns whether the rollout is in no node's history, and none of its nodes runs an unrelated release.
  ///
  /// Such a rollout came from an earlier version of imagegen, or did not get its leases.
  private func isKnownOnlyLocally(_ record: RunRecord) -> Bool {
    nodes.allSatisfy { node in
      if node.history.changes.contains(where: { $0.run.rollout == record.rolloutID }) { return false }
      guard let entry = record[node.name] else { return true }
      return entry.digest == node.activeRelease.digest || entry.previousDigest == node.activeRelease.digest
    }
  }
}

extension [NodeChange] {
  /// The change with the latest time.
  fileprivate var latest: NodeChange? { self.max { $0.time < $1.time } }
}
