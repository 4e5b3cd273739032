internal import Digests
internal import Host

/// Checks that the bytes which are read from a file have the digest that the profiles were loaded with.
///
/// A file that this process has already hashed only has to keep its status until all of it is read.
struct DigestCheck: ~Copyable {
  private let path: String
  private let status: FileStatus
  private let expectedDigest: SHA256Digest
  private let isAlreadyVerified: Bool
  private var hash: SHA256 = .init()

  init(of reader: borrowing HostReader, expecting digest: SHA256Digest) {
    path = reader.path
    status = reader.status
    expectedDigest = digest
    isAlreadyVerified = VerifiedFiles.contains(reader.status, with: digest)
  }

  /// Takes the next bytes of the file.
  mutating func update(_ bytes: [UInt8]) {
    if !isAlreadyVerified { hash.update(bytes) }
  }

  /// Throws if the file had other content, or was changed while it was read.
  consuming func finish() throws(StagingError) {
    let (path, status, expectedDigest) = (path, status, expectedDigest)
    if isAlreadyVerified {
      let currentStatus = try StagingError.host { () throws(HostError) in try HostReader(path).status }
      guard currentStatus == status else { throw .changed(path: path) }
    } else {
      guard hash.finish() == expectedDigest else { throw .changed(path: path) }
      VerifiedFiles.record(expectedDigest, for: status)
    }
  }
}
