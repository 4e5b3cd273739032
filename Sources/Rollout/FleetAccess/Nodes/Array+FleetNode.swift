internal import Diagnostics
public import FleetModel
public import SecretStore

extension [FleetNode] {
  /// Runs `body` for several nodes at a time, and returns the results by node name.
  public func mapConcurrently<Value: Sendable>(
    maxConcurrent: Int = 64, _ body: @escaping @Sendable (FleetNode) async -> Value
  ) async -> [Name: Value] {
    let values = await sideBySide(width: maxConcurrent, body)
    return Dictionary(zip(map(\.name), values)) { _, last in last }
  }

  /// Reads the files that these nodes need from the secret store.
  ///
  /// - Parameter decrypts: Pass `false` to find out only which files are missing, which needs no key.
  public func readContents(of store: SecretFolder, decrypts: Bool = true) -> StoreContents {
    StoreContents(reading: Set(flatMap(\.secrets.sources)), from: store, decrypts: decrypts)
  }

  /// Gives each node the values of its secrets. Returns the first error of a secret that exists but is unusable.
  @discardableResult public mutating func loadSecrets(from store: StoreContents) -> SecretError? {
    var firstError = store.failure
    for index in indices {
      if let error = self[index].secrets.loadContents(from: store) { firstError = firstError ?? error }
    }
    return firstError
  }
}
