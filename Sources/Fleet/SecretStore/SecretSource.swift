public import FleetModel

/// How a file that is delivered to a node is made of files of the store.
public struct SecretSource: Hashable, Sendable {
  private let file: SecretFile

  /// `nil` for what the build makes itself.
  public init?(_ reference: SecretReference, of node: Name) {
    guard let file = SecretFile(reference, of: node) else { return nil }
    self.file = file
  }

  /// The files of the store that it needs.
  public var files: [SecretFile] { [file] }

  /// The bytes that the node gets.
  public func read(from store: SecretFolder) throws(SecretError) -> [UInt8] { try store.read(file) }
}
