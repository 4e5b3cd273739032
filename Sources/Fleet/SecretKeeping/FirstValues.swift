internal import Diagnostics
public import SecretStore

/// Many values at once, none of which replaces another.
extension StoreChange {
  /// Whether the store has this line as the value of a secret; `nil` if it has none.
  public func has(_ line: [UInt8], as secret: DeclaredSecret) throws(SecretError) -> Bool? {
    let bytes: [UInt8] = try SuppliedValue.line(line).bytes(for: secret)
    do throws(SecretError) { return try store.read(secret.file) == bytes } catch {
      guard case .missing = error else { throw error }
      return nil
    }
  }

  /// Stores lines for secrets that have no value yet, all or none.
  public func add(_ values: [(secret: DeclaredSecret, line: [UInt8])], isTrial: Bool) throws(SecretError)
    -> StoreOutcome
  {
    func work(_ draft: SecretFolder, _: StoreIdentity) throws(SecretError) -> StoreOutcome {
      for (secret, line) in values {
        try draft.add(SuppliedValue.line(line).bytes(for: secret), as: secret.file)
      }
      return StoreOutcome()
    }
    return try isTrial ? rehearse(work).outcome : apply(work)
  }
}
