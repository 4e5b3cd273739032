internal import Diagnostics
internal import FleetModel
internal import SecretGeneration
public import SecretStore

extension FleetSecrets {
  /// Gives a lab's store what it lacks, with a dummy for each value that only an operator has.
  ///
  /// - Parameter offlineKeys: The directory for the keys of offline CAs.
  public func complete(inLab store: SecretFolder, offlineKeys: String) throws(SecretError) -> StoreOutcome {
    let keys: [(authority: Authority, path: String)] = fleet.authorities.values.filter(\.isOffline).map {
      ($0, "\(offlineKeys)/\($0.name.value).key")
    }
    // Each reads the keys that the one before has created.
    let completion = { () throws(SecretError) -> StoreCompletion in
      try StoreCompletion(store, for: self, offlineKeys: keys, passphraseFiles: []) { _ in nil }
    }
    for secret in declared where secret.kind.isGiven && (try? store.state(of: secret.file)) == .missing {
      let step: StoreCompletion = try completion()
      let outcome: StoreOutcome = try step.set(
        secret, to: .files(secret.dummyFiles(now: step.now).map { SuppliedFile($0, named: "a dummy") }))
      guard !outcome.report.hasErrors else { return outcome }
    }
    return try completion().run()
  }
}
