internal import Bundles
internal import Diagnostics
internal import FleetAccess
internal import FleetModel
internal import Host
internal import NodeConnections
internal import RolloutPlanning

/// Copies the releases to the nodes: before the first wave or, for large copies to later waves, during it.
struct RolloutStaging: Sendable {
  let rollout: ActiveRollout

  private static let maxConcurrentCopies: Int = 16
  private static let largeCopyBytes: Int = 1 << 20

  private var plan: DeploymentPlan { rollout.plan }

  /// Copies the releases to the nodes, except large ones that can wait, and notes which units are already failing.
  func stageBeforeFirstWave() async -> Report {
    let deferredNodes = deferredNodes
    let firstNode =
      plan.schedule.waves.first?.nodes.first.flatMap { plan.steps[$0]?.node } ?? rollout.nodes.first
    return await rollout.runInterruptibly(before: firstNode) {
      await rollout.forEachUpdate(of: rollout.nodes, maxConcurrent: Self.maxConcurrentCopies) {
        update throws(ConnectionFailure) in
        guard !HostInterruption.isWanted else { return Report() }
        let isDeferred = deferredNodes.contains(update.step.node.name)
        let report = isDeferred ? Report() : try await NodePreparation(update: update).stageRelease()
        guard !report.hasErrors else { return report }
        try await update.unitWatch.recordBaseline()
        return report
      }
    }
  }

  /// Copies the large releases that `stageBeforeFirstWave()` skips. No copy begins after a cancellation or Ctrl-C.
  func stageDeferredNodes() async -> Report {
    let deferredNodes = deferredNodes
    let nodes = rollout.nodes.filter { deferredNodes.contains($0.name) }
    return await rollout.forEachUpdate(of: nodes, maxConcurrent: Self.maxConcurrentCopies) {
      update throws(ConnectionFailure) in
      guard !Task.isCancelled, !HostInterruption.isWanted else { return Report() }
      return try await NodePreparation(update: update).stageRelease()
    }
  }

  /// The nodes of later waves whose copy is large, and which have accepted the manifest.
  private var deferredNodes: Set<Name> {
    // An error in the contents would come after the first wave. Quorum groups and new nodes must not be left half changed.
    guard plan.steps.values.allSatisfy({ $0.node.groups.isEmpty && !$0.isFirstRelease }) else { return [] }
    // Packages, validations and tasks in the staged release must succeed before any node switches.
    let hasPreconditions = plan.steps.values.contains { step in
      step.effect?.packages.isEmpty == false || step.node.services.contains { $0.validation != nil }
    }
    guard !hasPreconditions, !plan.tasks.contains(where: \.usesStagedRelease) else { return [] }
    return Set(plan.schedule.waves.dropFirst().flatMap(\.nodes)).filter { name in
      let size = rollout.updates[name]?.updater.bytesToStage ?? 0
      return plan.steps[name]?.bundlePreview?.plan != nil && size > Self.largeCopyBytes
    }
  }
}
