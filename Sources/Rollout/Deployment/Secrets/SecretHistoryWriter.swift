internal import Diagnostics
internal import FleetAccess
internal import NodeConnections

/// Updates the history that a node keeps of its secrets.
struct SecretHistoryWriter {
  let node: FleetNode
  /// The node's state, queried under its lease.
  let answer: NodeAnswer
  let context: ExecutionContext

  /// Writes the history to the node, which keeps a copy of each secret value in use. Does nothing if it is up to date.
  func write(_ history: SecretHistory, applying change: KeptSecrets.Change) async throws(ConnectionFailure)
    -> Report
  {
    var change = change
    for mark in history.retainedMarks where answer.kept.path(of: mark) == nil {
      change.copied[mark] = answer.path(of: mark, in: history)
    }
    change.deleted = answer.recordedSecrets?.retainedMarks.subtracting(history.retainedMarks) ?? []
    let isBlank = answer.kept.record == nil && history == SecretHistory(salt: history.salt)
    guard !isBlank, history.text != answer.kept.record || !change.copied.isEmpty || change.dropsTried else {
      return Report()
    }
    let outcome = try await context.shell.keep(record: history.text, change, on: node.host)
    return context.findings(for: outcome, on: node, message: "cannot keep a copy of its secrets")
  }

  /// Deletes the removed secrets that no release of the node needs any more.
  func delete(_ secrets: RemovedSecrets) async throws(ConnectionFailure) -> Report {
    guard !secrets.deletableKeys.isEmpty, var history = node.secretHistory(from: answer) else {
      return Report()
    }
    context.log("deletes \(secrets.deletableNames.joined(separator: ", "))", on: node)
    for key in secrets.deletableKeys { history.removeEntry(for: key) }
    var change = KeptSecrets.Change()
    change.dropsTried = true
    change.leftovers = secrets.leftoverPaths
    return try await write(history, applying: change)
  }
}
