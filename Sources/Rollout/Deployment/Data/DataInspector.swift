internal import Bundles
internal import Diagnostics
internal import Encodings
internal import FleetAccess
internal import FleetModel
internal import NodeConnections
internal import NodeUnits

/// Finds the data directories that services gain and lose. No node is queried while its directories stay the same.
struct DataInspector: Sendable {
  let fleet: ConnectedFleet
  let steps: [Name: DeploymentStep]

  /// Inspects the data directories of the nodes whose release changes.
  ///
  /// - Parameter searchesFleet: Whether to look on all nodes for the data of a directory that a service gains.
  func findChanges(snapshot: FleetSnapshot, searchesFleet: Bool) async -> DataChanges {
    let changingNodes = fleet.nodes.compactMap { steps[$0.name] }.filter { step in
      step.answer != nil && (step.action == .install || step.rollbackTarget != nil)
    }.map(\.node)
    let changes = await inspectNodes(changingNodes, snapshot: snapshot, soughtPaths: [])
    guard searchesFleet, !changes.gained.isEmpty else { return changes }
    // The data may be on any node, and an earlier rollout may have stopped its service there.
    let otherNodes = fleet.nodes.filter {
      snapshot.answers[$0.name] == nil && $0.placeholderAddresses.isEmpty
    }
    var fullSnapshot = snapshot
    fullSnapshot.merge(await FleetSnapshot(querying: otherNodes, shell: fleet.shell))
    return await inspectNodes(
      fleet.nodes, snapshot: fullSnapshot, soughtPaths: Set(changes.gained.map(\.path)))
  }

  /// Asks the NixOS nodes that get a release which of their restorable data they have.
  ///
  /// - Returns: The answers, and the reason for each node that cannot tell.
  func fetchRestorableData() async -> (states: [Name: RestorableDataState], errors: [Name: String]) {
    let nodes = fleet.nodes.filter { node in
      guard let step = steps[node.name], step.action == .install, step.answer?.status != nil else {
        return false
      }
      let hasData = node.profile.services.contains { $0.hasData || $0.restoreTask != nil }
      return node.system.isWholeSystem && node.profile.ownConfiguration == nil && hasData
    }
    let answers = await nodes.mapConcurrently { node -> (state: RestorableDataState?, error: String) in
      do throws(ConnectionFailure) {
        let names = NixOSData.restorableNames(on: node.profile)
        let (state, outcome) = try await fleet.shell.fetchDataState(of: names, onNixOS: node.host)
        return (state, "cannot read its data: \(outcome.message)")
      } catch {
        return (nil, error.message)
      }
    }
    return (answers.compactMapValues(\.state), answers.filter { $0.value.state == nil }.mapValues(\.error))
  }

  /// Asks the nodes concurrently what is in the data directories that they gain or lose, and in those of `soughtPaths`
  /// that their profiles do not use.
  private func inspectNodes(_ nodes: [FleetNode], snapshot: FleetSnapshot, soughtPaths: Set<String>) async
    -> DataChanges
  {
    var changes = DataChanges(snapshot: snapshot)
    let changesByNode = await nodes.mapConcurrently { node in
      do throws(ConnectionFailure) {
        guard let answer = try snapshot.answers[node.name]?.get() else { return DataChanges() }
        return try await inspectNode(node, answer: answer, step: steps[node.name], soughtPaths: soughtPaths)
      } catch {
        // No release has ever reached a node without a pinned key.
        if case .noHostKey = error { return DataChanges() }
        return DataChanges(inspectionErrors: [node.name: error.message])
      }
    }
    for nodeChanges in nodes.compactMap({ changesByNode[$0.name] }) {
      changes.gained += nodeChanges.gained
      changes.leftBehind += nodeChanges.leftBehind
      changes.inspectionErrors.merge(nodeChanges.inspectionErrors) { _, new in new }
    }
    return changes
  }

  /// Asks a node what is in the data directories that it gains or loses.
  private func inspectNode(
    _ node: FleetNode, answer: NodeAnswer, step: DeploymentStep?, soughtPaths: Set<String>
  ) async throws(ConnectionFailure) -> DataChanges {
    var reportedPaths = answer.status == nil ? [] : answer.status?.directories
    if reportedPaths == nil, let installer = try? node.loadInstaller() {
      reportedPaths = try await fleet.shell.directories(asking: installer, on: node.host)
    }
    guard let reportedPaths else {
      return DataChanges(inspectionErrors: [node.name: "does not name its data directories"])
    }
    let active = Set(reportedPaths.filter(DataPath.isForData) + moduleDirectories(of: node, answer: answer))
    let (gained, lost) = changedDirectories(of: node, active: active, in: step, soughtPaths: soughtPaths)
    let (contents, outcome) = try await fleet.shell.contents(of: gained + lost, on: node.host)
    guard let contents else {
      return DataChanges(inspectionErrors: [node.name: "cannot read its data: \(outcome.message)"])
    }
    let directories = zip(gained + lost, contents).map { path, content in
      DataChanges.Directory(node: node.name, path: path, content: content, isInUse: active.contains(path))
    }
    return DataChanges(
      gained: Array(directories.prefix(gained.count)),
      leftBehind: directories.suffix(lost.count).filter { !$0.content.isEmpty })
  }

  /// Returns the data directories of the NixOS modules that a node runs already. Their units need not name them.
  private func moduleDirectories(of node: FleetNode, answer: NodeAnswer) -> [String] {
    guard node.system.isWholeSystem else { return [] }
    let installedUnits = answer.status?.services.map(\.unit) ?? []
    return node.profile.services.filter { $0.existingUnit != nil && installedUnits.contains($0.unit) }
      .flatMap(\.dataDirectories)
  }

  /// Returns the data directories that a step adds to those of the active release, and the ones that it
  /// drops.
  ///
  /// - Parameter soughtPaths: Paths that count as lost if the profile lacks them, even if the active
  /// release does too.
  private func changedDirectories(
    of node: FleetNode, active: Set<String>, in step: DeploymentStep?, soughtPaths: Set<String>
  ) -> (gained: [String], lost: [String]) {
    if let step, let target = step.rollbackTarget {
      guard var kept = target.details?.directories ?? step.systemPreview?.directories else { return ([], []) }
      if let answer = step.answer { kept += moduleDirectories(of: node, answer: answer) }
      return (
        Set(kept.filter(DataPath.isForData)).subtracting(active).sorted(), active.subtracting(kept).sorted()
      )
    }
    let declared = Set(node.profile.services.flatMap(\.dataDirectories))
    guard declared != active || !soughtPaths.isSubset(of: declared) else { return ([], []) }
    let written = NodeUnits.writtenDirectories(of: node.profile)
    // Modules of NixOS have directories too, which only the next system knows.
    let staying =
      node.system.isWholeSystem
      ? step?.systemPreview?.directories ?? active.subtracting(soughtPaths).sorted() : []
    let gained = step?.action == .install ? declared.intersection(written).subtracting(active) : []
    let unused = active.union(soughtPaths).subtracting(written).subtracting(staying)
    let lost = unused.filter { !node.profile.writes(around: $0) }
    return (gained.sorted(), lost.sorted())
  }
}
