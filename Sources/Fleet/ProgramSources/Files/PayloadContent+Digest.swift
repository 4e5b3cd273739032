public import Digests
public import Host

extension PayloadContent {
  /// Reads a file to its end, and returns its digest and its first `length` bytes.
  public static func digest(
    of reader: borrowing HostReader, keeping length: Int = PayloadContent.scriptLength
  ) throws(HostError) -> (digest: SHA256Digest, start: [UInt8]) {
    var hash = SHA256()
    var start: [UInt8] = []
    while true {
      // Most files of a directory take one small read.
      let count: Int = min(max(reader.status.size + 1, length), 1 << 18)
      let chunk = try reader.read(count)
      if start.isEmpty { start = chunk.count <= length ? chunk : Array(chunk.prefix(length)) }
      hash.update(chunk)
      if chunk.count < count { break }
    }
    let digest = hash.finish()
    VerifiedFiles.record(digest, for: reader.status)
    return (digest, start)
  }
}
