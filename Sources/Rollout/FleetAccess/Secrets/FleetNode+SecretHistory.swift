public import Diagnostics
internal import FleetModel
public import NodeConnections
internal import RolloutPlanning
internal import SecretStore

extension NodeAnswer {
  /// As it was last written; `nil` if it cannot be read.
  public var recordedSecrets: SecretHistory? {
    guard let record = kept.record else { return SecretHistory() }
    return SecretHistory(text: record)
  }

  /// Where the node has a value, running or kept.
  public func path(of mark: SecretHistory.Mark, in history: SecretHistory) -> String? {
    kept.path(of: mark)
      ?? history.files.first { path, file in
        file.mark == mark && (secrets[path] ?? kept.files[path]).map(history.mark(digest:)) == mark
      }?.key
  }
}

/// Reads and writes the history that a node has of its secrets.
extension FleetNode {
  /// The node's record, brought up to date with its files; `nil` if it cannot be read.
  public func secretHistory(from answer: NodeAnswer) -> SecretHistory? {
    guard var history = answer.recordedSecrets else { return nil }
    var found: [String: SecretHistory.File] = [:]
    for (path, digest) in answer.kept.files {
      found[path] = .init(mark: history.mark(digest: digest), key: path)
    }
    for file in secrets.files {
      if let key = file.historyKey { history.identifyFile(at: file.path, as: key) }
      found[file.path] = answer.secrets[file.path].map {
        .init(mark: history.mark(digest: $0), key: file.historyKey)
      }
    }
    let status = answer.status
    history.reconcile(
      with: found, isFinal: status?.unconfirmed == nil && status?.isInterrupted != true && !answer.isBusy,
      hasLeftovers: system.isWholeSystem)
    let keys: Set<SecretHistory.Key> = Set(secrets.files.compactMap(\.historyKey))
    for key in history.activeKeys.subtracting(keys).sorted() {
      if let new = renamedKey(for: key), keys.contains(new) { history.copyEntry(from: key, to: new) }
    }
    return history
  }

  /// Says if the node's record cannot be read.
  public func secretHistoryFindings(for answer: NodeAnswer) -> Report {
    guard answer.recordedSecrets == nil else { return Report() }
    return finding(
      SecretRules.record, message: "has a \(KeptSecrets.directory)/record that this version cannot read",
      help:
        "use the version of imagegen that deployed last; if the file is damaged, rename its directory on the node"
    )
  }

  /// The declared secrets that its services read, by `SERVICE/CREDENTIAL`. That name stays when the store's changes.
  public var secretsByCredential: [String: DeliveredFile] {
    let files: [String: DeliveredFile] = Dictionary(secrets.files.map { ($0.path, $0) }) { first, _ in first }
    return profile.services.reduce(into: [:]) { found, service in
      for (name, path) in service.secretReadings where files[path.description]?.declaration != nil {
        found["\(service.name.value)/\(name)"] = files[path.description]
      }
    }
  }

  /// The other secrets that services have read where they are to read a file, by its path.
  public func replacedSecretKeys(given answer: NodeAnswer?) -> [String: Set<SecretHistory.Key>] {
    let former: [String: String] = answer?.history.readings ?? [:]
    return secretsByCredential.reduce(into: [:]) { found, reading in
      if let key = former[reading.key], key != reading.value.historyKey {
        found[reading.value.path, default: []].insert(key)
      }
    }
  }

  /// What the store calls a secret that `secrets rename` has renamed.
  public func renamedKey(for key: SecretHistory.Key) -> SecretHistory.Key? {
    guard let file = SecretFile(key), let name = file.secret else { return nil }
    return secrets.store?.directory.newName(of: name).map { file.of(secret: $0).path }
  }
}
