internal import Diagnostics
internal import FleetAccess
internal import NodeConnections
internal import Synchronization

/// Finds the units of a node that a rollout has broken, including those that no profile names.
final class UnitWatch: Sendable {
  private struct UnhealthyUnit {
    let name: String
    let state: UnitStates.Trouble
  }

  /// Detects crash loops. A unit may restart a few times while one of its dependencies is restarting.
  private struct RestartTracker {
    private static let restartLimit: Int = 3
    private static let timeoutSeconds: Int = 30

    /// The restart count of each unit when it was first seen restarting, and the time since then.
    private var firstObservations: [String: (restartCount: Int, clock: Stopwatch)] = [:]

    /// Records a unit's restart count, and returns whether it has restarted too often or for too long.
    mutating func detectCrashLoop(of unit: String, restartCount: Int) -> Bool {
      let first = firstObservations[unit] ?? (restartCount, Stopwatch())
      firstObservations[unit] = first
      return restartCount - first.restartCount >= Self.restartLimit
        || first.clock.seconds >= Self.timeoutSeconds
    }
  }

  private let step: DeploymentStep
  private let context: ExecutionContext
  /// The states of the units before the rollout.
  private let baseline: Mutex<UnitStates?> = .init(nil)
  /// The users about whose failed activation the operator has been warned.
  private let reportedUsers: Mutex<Set<String>> = .init([])

  init(step: DeploymentStep, context: ExecutionContext) {
    self.step = step
    self.context = context
  }

  /// Records and logs which units are failing before any node changes, so that the rollout is not blamed.
  func recordBaseline() async throws(ConnectionFailure) {
    let states = try await context.shell.unitsBefore(
      isUnconfirmed: step.answer?.status?.unconfirmed != nil, on: step.node.host)
    baseline.withLock { $0 = states }
    let serviceUnits = step.node.services.flatMap(\.units)
    let failingUnits = states.failing.filter {
      !serviceUnits.contains($0) && states.troubles[$0] != .starting
    }
    if !failingUnits.isEmpty { context.log("already failing: \(failingUnits.abridged())", on: step.node) }
  }

  /// Waits until no unit is newly unhealthy. Returns a failed outcome if a unit fails, keeps restarting, or
  /// is still starting at the deadline.
  ///
  /// - Parameter steadySeconds: The time for which to keep watching after a unit was last seen starting.
  func waitForUnits(until deadline: Deadline, steadySeconds: Int) async throws(ConnectionFailure)
    -> NodeShell.Outcome
  {
    var restarts = RestartTracker()
    var steadyDeadline = Deadline(seconds: 0)
    while true {
      let unhealthyUnits = try await fetchUnhealthyUnits()
      let hasTimedOut = deadline.remainingSeconds == 0
      let failedUnits = unhealthyUnits.filter { unit in
        if hasTimedOut { return true }
        guard case .restarting(let count, _) = unit.state else { return unit.state != .starting }
        return restarts.detectCrashLoop(of: unit.name, restartCount: count)
      }
      guard failedUnits.isEmpty else {
        let message = failedUnits.map { "\($0.name) \($0.state.text)" }.abridged()
        return NodeShell.Outcome(givingUpOn: failedUnits.map(\.name), message: message)
      }
      if let unit = unhealthyUnits.first {
        context.progress.updateWait(
          on: step.node.name, reason: "\(unit.name) to \(unit.state == .starting ? "start" : "stay up")")
        if unhealthyUnits.contains(where: { $0.state == .starting }) {
          steadyDeadline = Deadline(seconds: steadySeconds)
        }
      } else if steadyDeadline.remainingSeconds == 0 || hasTimedOut {
        return NodeShell.Outcome()
      }
      try? await Task.sleep(for: .seconds(1))
    }
  }

  /// Restarts the units that are still broken after a rollback. An error is only logged.
  ///
  /// A unit that stayed down would count as already failing in the next rollout.
  func restartFailedUnits() async {
    do throws(ConnectionFailure) {
      let failedUnits =
        step.isFirstRelease ? [] : try await fetchUnhealthyUnits().filter { $0.state != .starting }
      let outcome = try await context.shell.tidyUp(reviving: failedUnits.map(\.name), on: step.node.host)
      if !outcome.isDone {
        context.log("cannot start its other units again: \(outcome.message)", on: step.node)
      }
    } catch {
      context.log("may have units that are still down, as it \(error.message)", on: step.node)
    }
  }

  /// Queries the node, and returns the units that have become unhealthy since the rollout began, in order of name. It
  /// leaves out those that the step stops, and those that the operator allows to fail.
  private func fetchUnhealthyUnits() async throws(ConnectionFailure) -> [UnhealthyUnit] {
    let previousStates = baseline.withLock { $0 }
    let currentStates = try await context.shell.unitsNow(since: previousStates, on: step.node.host)
    for user in currentStates.failedUsers where reportedUsers.withLock({ $0.insert(user).inserted }) {
      context.log(
        "warning: NixOS could not update the user units of \(terminalSafe(user)); "
          + "see `journalctl --unit imagegen-deploy` there", on: step.node)
    }
    let unhealthyStates = previousStates.map(currentStates.troubles(since:)) ?? currentStates.troubles
    let ignoredUnits = context.options.allowedFailures.union(step.stoppedUnits)
    return unhealthyStates.filter { !ignoredUnits.contains($0.key) }
      .map { UnhealthyUnit(name: $0.key, state: $0.value) }
      .sorted { $0.name < $1.name }
  }
}
