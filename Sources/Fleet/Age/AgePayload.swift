/// The content of an age file: a salt, then chunks that each know their place and whether they are the last.
enum AgePayload {
  private static let saltSize = 16
  private static let chunkSize = 64 << 10

  static func seal(_ content: [UInt8], fileKey: [UInt8]) -> [UInt8] {
    let salt = Primitives.random(saltSize)
    let key = Primitives.derive(from: fileKey, salt: salt, for: "payload")
    return salt
      + chunks(of: content[...], size: chunkSize).flatMap { Primitives.encrypt($0, key: key, nonce: $1) }
  }

  static func open(_ payload: [UInt8], fileKey: [UInt8]) -> [UInt8]? {
    let key = Primitives.derive(from: fileKey, salt: Array(payload.prefix(saltSize)), for: "payload")
    var content: [UInt8] = []
    for (chunk, nonce) in chunks(of: payload.dropFirst(saltSize), size: chunkSize + Primitives.tagSize) {
      // Only an empty file ends with an empty chunk.
      guard let part = Primitives.decrypt(chunk, key: key, nonce: nonce), !part.isEmpty || content.isEmpty
      else { return nil }
      content += part
    }
    return content
  }

  static func contentSize(of payload: [UInt8]) -> Int {
    let (size, step) = (payload.count - saltSize, chunkSize + Primitives.tagSize)
    return max(0, size - (size + step - 1) / step * Primitives.tagSize)
  }

  /// At least one chunk, each with its nonce.
  private static func chunks(of bytes: ArraySlice<UInt8>, size: Int) -> [([UInt8], [UInt8])] {
    let count = max(1, (bytes.count + size - 1) / size)
    return (0..<count).map { index in
      let counter: [UInt8] = (0..<11).reversed().map { UInt8(truncatingIfNeeded: index >> (8 * $0)) }
      return (Array(bytes.dropFirst(index * size).prefix(size)), counter + [index == count - 1 ? 1 : 0])
    }
  }
}
