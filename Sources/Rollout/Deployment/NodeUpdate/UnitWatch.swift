internal import FleetAccess
internal import Diagnostics
internal import NodeConnections
internal import Synchronization

/// Finds the units of a node that a rollout has broken, also those that no profile names.
final class UnitWatch: Sendable {
  private let step: DeploymentStep
  private let context: ExecutionContext
  private let before = Mutex<UnitStates?>(nil)

  /// A unit may restart a few times while what it needs is restarting: this often, and for this many seconds.
  private static let (restarts, patience) = (3, 30)

  init(step: DeploymentStep, context: ExecutionContext) { (self.step, self.context) = (step, context) }

  /// Notes what is failing anyway. No node has changed yet, so none of that is the rollout's doing.
  func recordBaseline() async throws(ConnectionFailure) {
    let states = try await context.shell.unitsBefore(
      isUnconfirmed: step.answer?.status?.unconfirmed != nil, on: step.node.host)
    before.withLock { $0 = states }
    let own = step.node.services.flatMap(\.units)
    let failing = states.failing.filter { !own.contains($0) && states.troubles[$0] != .starting }
    if !failing.isEmpty { context.log("already failing: \(failing.abridged())", on: step.node) }
  }

  /// Waits until no other unit is in trouble, or gives up on one.
  ///
  /// - Parameter steadiness: Seconds for which units are watched that were late to start.
  func waitForUnits(until deadline: Deadline, steadySeconds steadiness: Int) async throws(ConnectionFailure)
    -> NodeShell.Outcome
  {
    var first: [String: (restarts: Int, clock: Stopwatch)] = [:]
    var calm = Deadline(seconds: 0)
    while true {
      let troubles = try await troubles()
      let isLate = deadline.remainingSeconds == 0
      let broken = troubles.filter { unit, trouble in
        guard case .restarting(let count, _) = trouble else { return trouble != .starting || isLate }
        let seen = first[unit] ?? (count, Stopwatch())
        first[unit] = seen
        return isLate || count - seen.restarts >= Self.restarts || seen.clock.seconds >= Self.patience
      }
      guard broken.isEmpty else {
        return NodeShell.Outcome(
          givingUpOn: broken.map(\.key), message: broken.map { "\($0) \($1.text)" }.abridged())
      }
      if let (unit, trouble) = troubles.first {
        context.progress.updateWait(
          on: step.node.name, reason: "\(unit) to \(trouble == .starting ? "start" : "stay up")")
        if troubles.contains(where: { $0.value == .starting }) { calm = Deadline(seconds: steadiness) }
      } else if calm.remainingSeconds == 0 || isLate {
        return NodeShell.Outcome()
      }
      try? await Task.sleep(for: .seconds(1))
    }
  }

  /// After the way back. A unit that stayed down would also pass for one that is failing anyway in the next rollout.
  func restartFailedUnits() async {
    do throws(ConnectionFailure) {
      let broken = step.isFirstRelease ? [] : try await troubles().filter { $0.value != .starting }
      let outcome = try await context.shell.tidyUp(reviving: broken.map(\.key), on: step.node.host)
      if !outcome.isDone {
        context.log("cannot start its other units again: \(outcome.message)", on: step.node)
      }
    } catch {
      context.log("may have units that are still down, as it \(error.message)", on: step.node)
    }
  }

  private func troubles() async throws(ConnectionFailure) -> [(key: String, value: UnitStates.Trouble)] {
    let earlier: UnitStates? = before.withLock { $0 }
    let now = try await context.shell.unitsNow(since: earlier, on: step.node.host)
    let waived = context.options.allowedFailures.union(step.stoppedUnits)
    return (earlier.map(now.troubles(since:)) ?? now.troubles)
      .filter { !waived.contains($0.key) }.sorted { $0.key < $1.key }
  }
}
