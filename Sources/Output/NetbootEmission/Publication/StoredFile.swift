public import Digests

/// A file of the store, named by its digest.
public struct StoredFile: Hashable, Sendable {
  /// What it is called in its folder: iPXE and firmware go by the ending.
  public var name: String
  /// The digest of its bytes.
  public var digest: SHA256Digest
  /// How many there are.
  public var size: Int

  /// Makes a file.
  public init(name: String, digest: SHA256Digest, size: Int) {
    self.name = name
    self.digest = digest
    self.size = size
  }

  /// Its path below the root: `store/sha256/AB/DIGEST/NAME`.
  public var path: String {
    let digits = digest.description
    return "store/sha256/\(digits.prefix(2))/\(digits)/\(name)"
  }
}
