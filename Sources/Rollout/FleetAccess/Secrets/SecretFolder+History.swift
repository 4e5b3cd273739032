public import Host
internal import SecretGeneration
public import SecretStore

extension SecretFolder {
  /// Returns the identifiers of the release keys that `secrets rekey` has replaced. It decrypts nothing.
  public func previousReleaseKeyIDs() throws(HostError) -> Set<String> {
    Set(
      try formerReleaseKeys().compactMap { try? read($0.publicHalf) }.compactMap {
        ReleasePublicKey(line: $0)?.identifier
      })
  }

  /// Returns whether `secrets remove` or `secrets rename` has taken a secret out of the store.
  public func hasRemoved(_ key: SecretHistory.Key) -> Bool {
    SecretFile(key)?.secret.flatMap { try? lines(of: .removal(of: $0)) } != nil
  }

  /// Writes values that were recovered from nodes to the store, in one transaction.
  ///
  /// - Parameter isKept: Returns whether a node keeps a value that is about to be overwritten. If none
  ///   does, the value is first copied to `replaced-TIME.NAME` in the store.
  public func writeRecoveredValues(_ values: [SecretFile: [UInt8]], isKept: ([UInt8]) -> Bool)
    throws(SecretError)
  {
    guard !values.isEmpty else { return }
    try transaction { draft throws(SecretError) in
      let current = StoreContents(reading: Set(values.keys), from: draft)
      if let failure = current.failure { throw failure }
      for (file, value) in values.sorted(by: { $0.key < $1.key }) {
        if let currentValue = current.values[file], currentValue != value, !isKept(currentValue) {
          _ = try draft.setAside(file)
        }
        try draft.replace(file, withRecovered: value)
      }
      try draft.commit()
    }
  }
}
