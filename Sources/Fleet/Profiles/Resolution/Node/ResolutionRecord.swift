internal import Diagnostics
internal import Digests
internal import FleetModel

/// What the stages of `NodeResolution` collect besides the node itself.
struct ResolutionRecord {
  /// The findings, in the order of the stages.
  var report: Report = .init()
  /// The digests of the files that the node's profiles include, in the order in which they were read.
  var includedDigests: [SHA256Digest] = []
  /// The services with an error that may have changed their variables or tasks.
  var doubtfulServices: Set<Name> = []
  /// Whether a service refers to something that is known only once the whole node is resolved.
  var needsDraft: Bool = false

  /// Returns one digest for the node's own file, which has `fileDigest`, and for all included files.
  func inputDigest(startingWith fileDigest: SHA256Digest) -> SHA256Digest {
    guard !includedDigests.isEmpty else { return fileDigest }
    let text = ([fileDigest] + includedDigests).map(\.description).joined(separator: " ")
    return SHA256.digest(of: Array(text.utf8))
  }
}
