/// Bytes with their digest, which is worked out once and cannot be that of other bytes.
public struct DigestedBytes: Sendable {
  public let bytes: [UInt8]
  public let digest: SHA256Digest

  public init(_ bytes: [UInt8]) {
    self.bytes = bytes
    digest = SHA256.digest(of: bytes)
  }
}
