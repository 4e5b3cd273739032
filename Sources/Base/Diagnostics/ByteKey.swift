/// A long sequence of bytes as the key of a dictionary. An array would hash its bytes one at a time, which is far slower.
public struct ByteKey: Hashable, Sendable {
  /// A quick sum that tells most keys apart. It comes first, so that unequal keys rarely compare their bytes.
  private let checksum: Int
  private let bytes: [UInt8]

  public init(_ bytes: [UInt8]) {
    checksum = bytes.reduce(0) { $0 &* 31 &+ Int($1) }
    self.bytes = bytes
  }

  public func hash(into hasher: inout Hasher) { hasher.combine(checksum) }
}
