internal import Diagnostics
internal import FleetModel
internal import NodeConnections
internal import RolloutPlanning

extension NodeAnswer {
  /// As it was last written; `nil` if it cannot be read.
  var recordedSecrets: SecretHistory? {
    guard let record = kept.record else { return SecretHistory() }
    return SecretHistory(text: record)
  }

  /// Where the node has a value, running or kept.
  func path(of mark: SecretHistory.Mark, in history: SecretHistory) -> String? {
    kept.path(of: mark)
      ?? history.files.first { path, file in
        file.mark == mark && (secrets[path] ?? kept.files[path]).map(history.mark(digest:)) == mark
      }?.key
  }
}

/// Reads and writes the history that a node has of its secrets.
extension DeploymentNode {
  /// The node's record, brought up to date with its files; `nil` if it cannot be read.
  func secretHistory(_ answer: NodeAnswer) -> SecretHistory? {
    guard var history = answer.recordedSecrets else { return nil }
    var found: [String: SecretHistory.File] = [:]
    for (path, digest) in answer.kept.files {
      found[path] = .init(mark: history.mark(digest: digest), key: path)
    }
    for file in secrets.files {
      if let key = file.key { history.identify(file.path, as: key) }
      found[file.path] = answer.secrets[file.path].map {
        .init(mark: history.mark(digest: $0), key: file.key)
      }
    }
    let status = answer.status
    history.observe(
      found, isFinal: status?.unconfirmed == nil && status?.isInterrupted != true && !answer.isBusy,
      hasLeftovers: system.isWholeSystem)
    return history
  }

  /// Says if the node's record cannot be read.
  func recordFindings(_ answer: NodeAnswer) -> Report {
    guard answer.recordedSecrets == nil else { return Report() }
    return finding(
      SecretRules.record, "has a \(KeptSecrets.directory)/record that this version cannot read",
      help:
        "use the version of imagegen that deployed last; if the file is damaged, rename its directory on the node"
    )
  }

  /// Has the node write a history, with a copy of each value that it runs.
  func keep(_ history: SecretHistory, _ answer: NodeAnswer, _ context: RunContext)
    async throws(ConnectionFailure) -> Report
  {
    var copied: [SecretHistory.Mark: String] = [:]
    for mark in history.kept where answer.kept.path(of: mark) == nil {
      copied[mark] = answer.path(of: mark, in: history)
    }
    let isEmpty = history == SecretHistory(salt: history.salt)
    guard !isEmpty, history.text != answer.kept.record || !copied.isEmpty else { return Report() }
    let outcome = try await context.shell.keep(
      record: history.text, copied: copied,
      deleted: answer.recordedSecrets?.kept.subtracting(history.kept) ?? [],
      on: host)
    return context.refusal(outcome, self, "cannot keep a copy of its secrets")
  }
}
