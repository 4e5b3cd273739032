public import NodeConnections

extension NodeAnswer {
  /// The node's secret history as it was last written. It is empty if the node has no record, and `nil` if
  /// the record cannot be parsed.
  public var recordedSecrets: SecretHistory? {
    guard let record = kept.record else { return SecretHistory() }
    return SecretHistory(text: record)
  }

  /// Returns the path on the node of a backup or an active file whose secret value has the salted digest `mark`.
  public func path(of mark: SecretHistory.Mark, in history: SecretHistory) -> String? {
    kept.path(of: mark)
      ?? history.files.first { path, file in
        file.mark == mark && (secrets[path] ?? kept.files[path]).map(history.mark(digest:)) == mark
      }?.key
  }
}
