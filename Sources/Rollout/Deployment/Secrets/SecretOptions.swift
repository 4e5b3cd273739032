public import FleetModel

/// What an operator decides about secrets.
public struct SecretOptions: Sendable {
  /// Secrets that may change although they are of kind `key32`, or were generated twice.
  public var replacedKeys: Set<Name> = []
  /// Secrets that get their replaced value back.
  public var restored: Set<Name> = []
  /// Secrets that are copied from the nodes into the store.
  public var recovered: Set<Name> = []
  /// Whether the nodes are to trust this store in place of a lost one.
  public var adoptsNewStore = false
  /// Whether the nodes get nothing but the files with which they trust a new CA beside the old one.
  var sendsOnlyTrustFiles: Bool = false

  /// Decides nothing.
  public init() {}
}
