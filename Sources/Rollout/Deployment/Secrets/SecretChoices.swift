public import FleetModel

/// What an operator decides about secrets.
public struct SecretChoices: Sendable {
  /// Secrets of kind `key32` that may change.
  public var replacedKeys: Set<Name> = []
  /// Secrets that get their replaced value back.
  public var restored: Set<Name> = []
  /// Secrets that are copied from the nodes into the store.
  public var recovered: Set<Name> = []
  /// Whether the nodes are to trust this store in place of a lost one.
  public var startsAnew = false

  /// Decides nothing.
  public init() {}
}
