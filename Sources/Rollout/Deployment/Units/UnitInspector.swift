internal import Bundles
internal import FleetAccess
internal import FleetModel
internal import NodeConnections

/// What comparing a node's active units with its next ones has shown.
struct UnitComparison: Sendable {
  var changes: [UnitChange] = []
  /// The services whose `HOME` moves, in a rollout that does not look for their files.
  var uninspectedHomes: [HomeMove] = []
  /// The services whose `HOME` moves away from their files.
  var abandonedHomes: [HomeMove] = []
  /// Why the node could not be inspected, if it could not.
  var error: String?
}

/// Compares the units that nodes run with those of their next releases. No node is queried while its units stay the same.
struct UnitInspector: Sendable {
  let fleet: ConnectedFleet
  let steps: [Name: DeploymentStep]
  /// Whether to look for files in a `HOME` that moves.
  let inspectsHomes: Bool

  func compareUnits() async -> [Name: UnitComparison] {
    let nodes = fleet.nodes.filter { steps[$0.name].map(Self.mayChangeUnits) == true }
    return await nodes.mapConcurrently { node -> UnitComparison in
      guard let step = steps[node.name] else { return UnitComparison() }
      do throws(ConnectionFailure) {
        return try await compareUnits(in: step)
      } catch {
        return UnitComparison(error: error.message)
      }
    }
  }

  /// Returns whether a step may change the definition of a unit, or stops one that has containers.
  private static func mayChangeUnits(_ step: DeploymentStep) -> Bool {
    guard step.answer != nil, step.action == .install || step.rollbackTarget != nil else { return false }
    guard !step.node.system.isWholeSystem else { return step.systemPreview != nil }
    // A node does not tell which files a rollback changes.
    guard step.rollbackTarget == nil, let effect = step.effect else { return true }
    let environmentFiles = step.node.profile.services.compactMap(\.environmentFile?.path.value.relative)
    return !effect.containerHosts.isEmpty
      || (effect.added + effect.changed + effect.removed).contains { path in
        path.hasPrefix(ReleaseChange.unitFolder) || environmentFiles.contains(path)
      }
  }

  private func compareUnits(in step: DeploymentStep) async throws(ConnectionFailure) -> UnitComparison {
    let node = step.node
    // The profile does not describe the release to which a node rolls back.
    let profileUnits = step.rollbackTarget == nil ? node.profile.services.flatMap(\.startedUnits) : []
    let units = Set(profileUnits + step.restartedUnits + step.stoppedUnits)
      .filter { $0.hasSuffix(".service") && !$0.hasSuffix("@.service") }.sorted()
    guard !units.isEmpty else { return UnitComparison() }
    let (definitions, outcome) = try await fleet.shell.fetchDefinitions(
      of: units, nextDirectory: step.nextUnitDirectory, on: node.host)
    guard let definitions else { return UnitComparison(error: "cannot read its units: \(outcome.message)") }
    var comparison = UnitComparison(changes: UnitChange.all(of: units, in: step, definitions: definitions))
    let moves = HomeMove.all(in: step, changes: comparison.changes, definitions: definitions)
    guard inspectsHomes else {
      comparison.uninspectedHomes = moves
      return comparison
    }
    for move in moves { try await inspect(move, on: node.host, addingTo: &comparison) }
    return comparison
  }

  /// Adds a move to the comparison if the former `HOME` has files of its own, and the next one is no copy of it.
  private func inspect(_ move: HomeMove, on host: RemoteHost, addingTo comparison: inout UnitComparison)
    async throws(ConnectionFailure)
  {
    let paths = [move.former.path, move.next?.path].compactMap(\.self)
    let (contents, outcome) = try await fleet.shell.contents(of: paths, on: host)
    guard let contents, let former = contents.first else {
      comparison.error = "cannot read \(move.former.path): \(outcome.message)"
      return
    }
    guard !former.isEmpty, !contents.dropFirst().contains(where: former.isCopy) else { return }
    let skeleton = try await fleet.shell.countSkeletonFiles(in: [former.place], on: host)
    guard let skeletonCount = skeleton.counts?.first else {
      comparison.error = "cannot read /etc/skel: \(skeleton.outcome.message)"
      return
    }
    guard former.files > skeletonCount else { return }
    var move = move
    move.hasFilesAtDestination = contents.dropFirst().contains { !$0.isEmpty }
    comparison.abandonedHomes.append(move)
  }
}
