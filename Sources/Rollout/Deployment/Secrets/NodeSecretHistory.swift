internal import Diagnostics
internal import FleetModel
internal import NodeConnections
internal import RolloutPlanning
internal import SecretStore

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
    let keys: Set<SecretHistory.Key> = Set(secrets.files.compactMap(\.key))
    for key in history.running.subtracting(keys).sorted() {
      if let new = newKey(of: key), keys.contains(new) { history.carry(key, to: new) }
    }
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
  func keep(
    _ history: SecretHistory, _ answer: NodeAnswer, _ context: RunContext,
    with more: KeptSecrets.Change = .init()
  ) async throws(ConnectionFailure) -> Report {
    var change: KeptSecrets.Change = more
    for mark in history.kept where answer.kept.path(of: mark) == nil {
      change.copied[mark] = answer.path(of: mark, in: history)
    }
    change.deleted = answer.recordedSecrets?.kept.subtracting(history.kept) ?? []
    let isBlank: Bool = answer.kept.record == nil && history == SecretHistory(salt: history.salt)
    guard !isBlank, history.text != answer.kept.record || !change.copied.isEmpty || change.dropsTried else {
      return Report()
    }
    let outcome = try await context.shell.keep(record: history.text, change, on: host)
    return context.refusal(outcome, self, "cannot keep a copy of its secrets")
  }

  /// The declared secrets that its services read, by `SERVICE/CREDENTIAL`. That name stays when the store's changes.
  var readings: [String: DeliveredFile] {
    let files: [String: DeliveredFile] = Dictionary(secrets.files.map { ($0.path, $0) }) { first, _ in first }
    return profile.services.reduce(into: [:]) { found, service in
      for (name, path) in service.secretReadings where files[path.description]?.declaration != nil {
        found["\(service.name.value)/\(name)"] = files[path.description]
      }
    }
  }

  /// The other secrets that services have read where they are to read a file, by its path.
  func predecessors(_ answer: NodeAnswer?) -> [String: Set<SecretHistory.Key>] {
    let former: [String: String] = answer?.history.readings ?? [:]
    return readings.reduce(into: [:]) { found, reading in
      if let key = former[reading.key], key != reading.value.key {
        found[reading.value.path, default: []].insert(key)
      }
    }
  }

  /// What the store calls a secret that `secrets rename` has renamed.
  func newKey(of key: SecretHistory.Key) -> SecretHistory.Key? {
    guard let file = SecretFile(key), let name = file.secret else { return nil }
    return secrets.store?.folder.newName(of: name).map { file.of(secret: $0).path }
  }
}
