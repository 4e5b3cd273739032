internal import Bundles
internal import FleetAccess
internal import FleetModel
internal import NodeConnections
internal import NodeDescriptions
internal import NodeUnits

/// What comparing the description of a node's release with that of its next one has shown.
enum AccessComparison: Sendable {
  case compared(AccessChange)
  /// The descriptions cannot be compared. The reason reads like `its release has no description`.
  case unknown(reason: String)

  var change: AccessChange? { if case .compared(let change) = self { change } else { nil } }
}

/// Finds out who gains and loses access to each node. No node is queried while its description stays the same.
struct AccessInspector: Sendable {
  private struct Obstacle: Error {
    let reason: String
  }

  let fleet: ConnectedFleet
  let steps: [Name: DeploymentStep]

  func compareReleases() async -> [Name: AccessComparison] {
    let nodes = fleet.nodes.filter { steps[$0.name].map(Self.mayChangeAccess) == true }
    return await nodes.mapConcurrently { node -> AccessComparison? in
      guard let step = steps[node.name] else { return nil }
      do throws(Obstacle) { return .compared(try await compareReleases(in: step)) } catch {
        return .unknown(reason: error.reason)
      }
    }.compactMapValues(\.self)
  }

  /// imagegen generates nothing for a user's own flake, so its systems have no description.
  private static func mayChangeAccess(_ step: DeploymentStep) -> Bool {
    guard step.answer != nil, step.node.profile.ownConfiguration == nil else { return false }
    guard !step.node.system.isWholeSystem else { return step.changesSystem }
    guard step.action == .install else { return step.rollbackTarget != nil }
    guard step.node.profile.outputs.contains(.files) else { return false }
    return step.effect.map { ($0.added + $0.changed).contains(ReleaseDescription.path) } ?? true
  }

  private func compareReleases(in step: DeploymentStep) async throws(Obstacle) -> AccessChange {
    guard let current = step.currentRelease else {
      guard !step.node.isDamaged else { throw Obstacle(reason: "its release is damaged") }
      return AccessChange(from: ReleaseDescription(), to: ReleaseDescription(of: step.node.profile))
    }
    // The profile does not describe the release to which a node rolls back.
    let stored = try await fetchDescriptions(
      of: [current] + [step.rollbackTarget?.release].compactMap(\.self), on: step.node)
    let former = try Self.decode(stored[0], of: "its release")
    let next =
      stored.count > 1
      ? try Self.decode(stored[1], of: "the earlier release") : ReleaseDescription(of: step.node.profile)
    return AccessChange(from: former, to: next)
  }

  private func fetchDescriptions(of releases: [NodeStatus.Release], on node: FleetNode) async throws(Obstacle)
    -> [[UInt8]?]
  {
    let cause: String
    do throws(ConnectionFailure) {
      let (contents, outcome) = try await fleet.shell.fetchFile(
        ReleaseDescription.path, of: releases, on: node.host)
      if let contents { return contents }
      cause = outcome.message
    } catch {
      cause = error.message
    }
    throw Obstacle(reason: "the description of its release cannot be read (\(cause))")
  }

  private static func decode(_ bytes: [UInt8]?, of subject: String) throws(Obstacle) -> ReleaseDescription {
    guard let bytes else { throw Obstacle(reason: "\(subject) has no description") }
    do throws(DescriptionError) { return try ReleaseDescription(bytes: bytes) } catch {
      switch error {
      case .newerFormat: throw Obstacle(reason: "this imagegen is too old for the description of \(subject)")
      case .damaged: throw Obstacle(reason: "the description of \(subject) is damaged")
      }
    }
  }
}
