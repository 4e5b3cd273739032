internal import Digests
internal import Host

extension DigestList {
  /// Returns whether the SHA256SUMS of a directory has the digest of these bytes for a path.
  static func lists(_ bytes: [UInt8], as path: String, inDirectory directory: String) throws(HostError)
    -> Bool
  {
    read(try HostFile.read(directory + "/SHA256SUMS", limit: 64 << 20))?[path] == SHA256.digest(of: bytes)
  }
}
