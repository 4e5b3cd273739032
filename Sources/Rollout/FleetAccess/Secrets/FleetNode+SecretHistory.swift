public import Diagnostics
internal import FleetModel
public import NodeConnections
internal import RolloutPlanning
internal import SecretStore

/// Interprets the history that a node keeps of its secrets.
extension FleetNode {
  /// Returns the node's secret history, updated to match the files that the node has. Returns `nil` if its
  /// record cannot be parsed.
  public func secretHistory(from answer: NodeAnswer) -> SecretHistory? {
    guard var history = answer.recordedSecrets else { return nil }
    var actualFiles: [String: SecretHistory.File] = [:]
    for (path, digest) in answer.kept.files {
      actualFiles[path] = .init(mark: history.mark(digest: digest), key: path)
    }
    for file in secrets.files {
      if let key = file.historyKey { history.identifyFile(at: file.path, as: key) }
      actualFiles[file.path] = answer.secrets[file.path].map {
        .init(mark: history.mark(digest: $0), key: file.historyKey)
      }
    }
    let status = answer.status
    history.reconcile(
      with: actualFiles,
      isFinal: status?.unconfirmed == nil && status?.isInterrupted != true && !answer.isBusy,
      hasLeftovers: system.isWholeSystem)
    let declaredKeys = Set(secrets.files.compactMap(\.historyKey))
    for key in history.activeKeys.subtracting(declaredKeys).sorted() {
      if let newKey = renamedKey(for: key), declaredKeys.contains(newKey) {
        history.copyEntry(from: key, to: newKey)
      }
    }
    return history
  }

  /// Reports an error if the node's secret history cannot be parsed.
  public func secretHistoryFindings(for answer: NodeAnswer) -> Report {
    guard answer.recordedSecrets == nil else { return Report() }
    return finding(
      SecretRules.record, message: "has a \(KeptSecrets.directory)/record that this version cannot read",
      help:
        "use the version of imagegen that deployed last; if the file is damaged, rename its directory on the node"
    )
  }

  /// The declared secrets that the node's services read, keyed by `SERVICE/CREDENTIAL`. That key stays the
  /// same when a secret is renamed in the store.
  public var secretsByCredential: [String: DeliveredFile] {
    let filesByPath = Dictionary(secrets.files.map { ($0.path, $0) }) { first, _ in first }
    var files: [String: DeliveredFile] = [:]
    for service in profile.services {
      for (credential, path) in service.secretReadings {
        guard let file = filesByPath[path.description], file.declaration != nil else { continue }
        files["\(service.name.value)/\(credential)"] = file
      }
    }
    return files
  }

  /// Finds the credentials that the profile switches to a different secret. Returns the store paths of the secrets
  /// that they used before, by the path of the new file.
  public func replacedSecretKeys(given answer: NodeAnswer?) -> [String: Set<SecretHistory.Key>] {
    let previousKeys = answer?.history.readings ?? [:]
    var replacedKeys: [String: Set<SecretHistory.Key>] = [:]
    for (credential, file) in secretsByCredential {
      guard let previousKey = previousKeys[credential], previousKey != file.historyKey else { continue }
      replacedKeys[file.path, default: []].insert(previousKey)
    }
    return replacedKeys
  }

  /// Returns the new path in the store of a secret that `secrets rename` has renamed, or `nil` for any other.
  public func renamedKey(for key: SecretHistory.Key) -> SecretHistory.Key? {
    guard let file = SecretFile(key), let name = file.secret else { return nil }
    return secrets.store?.directory.newName(of: name).map { file.of(secret: $0).path }
  }
}
