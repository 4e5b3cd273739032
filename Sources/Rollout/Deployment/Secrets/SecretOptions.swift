public import FleetModel

/// The operator's options that concern secrets.
public struct SecretOptions: Sendable {
  /// The secrets that may change although they are of kind `key32`, or were generated twice.
  public var replacedKeys: Set<Name> = []
  /// The secrets that get their previous value back.
  public var restored: Set<Name> = []
  /// The secrets that are copied from the nodes into the store.
  public var recovered: Set<Name> = []
  /// Whether the nodes are to trust this store in place of a lost one.
  public var adoptsNewStore: Bool = false
  /// Whether the nodes get only the files with which they trust a new CA beside the old one.
  var sendsOnlyTrustFiles: Bool = false

  public init() {}
}
