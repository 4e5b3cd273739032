internal import NodeConnections

/// Adds the beginning and the confirmation of another updater's switch to the node's history.
struct RecordingUpdater: NodeUpdater {
  let order: UpdateOrder
  let updater: any NodeUpdater

  var stagedBytes: Int { updater.stagedBytes }

  func stage() async throws(ConnectionFailure) -> Outcome { try await updater.stage() }

  func begin(confirmWithin seconds: Int) async throws(ConnectionFailure) -> Outcome {
    await record(.inProgress)
    return try await updater.begin(confirmWithin: seconds)
  }

  func health(_ wait: HealthWait) async throws(ConnectionFailure) -> Outcome {
    try await updater.health(wait)
  }

  func confirm() async throws(ConnectionFailure) -> Outcome {
    let outcome = try await updater.confirm()
    if outcome.isDone { await record(.done) }
    return outcome
  }

  func revert() async throws(ConnectionFailure) -> Outcome { try await updater.revert() }

  private func record(_ result: NodeChange.Result) async {
    guard let run = order.context.recordedRun else { return }
    await order.context.record(.reached(result, run: run), on: order.step.node)
  }
}
