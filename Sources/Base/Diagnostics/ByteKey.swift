/// A long sequence of bytes as the key of a dictionary. An array would hash its bytes one at a time, which is far slower.
public struct ByteKey: Hashable, Sendable {
  /// A quick sum that tells most keys apart. It comes first, so that unequal keys rarely compare their bytes.
  private let checksum: UInt64
  private let count: Int
  /// The bytes in groups of eight, filled up with zeros.
  private let words: [UInt64]

  public init(_ bytes: [UInt8]) {
    var words = [UInt64](repeating: 0, count: bytes.count / 8 + 1)
    unsafe bytes.withUnsafeBytes { source in
      unsafe words.withUnsafeMutableBytes { unsafe $0.copyMemory(from: source) }
    }
    checksum = words.reduce(0) { ($0 ^ $0 >> 32) &* 31 &+ $1 }
    count = bytes.count
    self.words = words
  }

  public func hash(into hasher: inout Hasher) { hasher.combine(checksum) }
}
