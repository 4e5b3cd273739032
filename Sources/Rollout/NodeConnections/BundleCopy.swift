internal import Digests
internal import Host

/// What a node gets of a bundle.
public struct BundleCopy: Hashable, Sendable {
  let path: String
  /// Of its manifest.
  let digest: String
  private let ranges: [Range<Int>]

  /// - Parameter ranges: The bytes of the file that are sent.
  public init(of path: String, digest: String, ranges: [Range<Int>]) {
    (self.path, self.digest, self.ranges) = (path, digest, ranges)
  }

  /// In bytes.
  public var size: Int { ranges.reduce(0) { $0 + $1.count } }

  /// In the account's own directory, so that sudo does not log the copy.
  static let directory = ".cache/imagegen"

  /// Its place on the node. Only a copy of the same bytes continues it.
  var cached: String {
    let selection = SHA256.digest(of: Array(ranges.map(\.description).joined(separator: " ").utf8))
    return "\(Self.directory)/\(digest)-\(selection.description.prefix(16)).tar"
  }

  func bytes() throws(HostError) -> [UInt8] {
    let reader: HostReader = try HostReader(path)
    var all: [UInt8] = []
    for range in ranges { all += try reader.read(range.count, at: range.lowerBound) }
    return all
  }

  /// What is left to send once the node has so many bytes.
  func ranges(after sent: Int) -> [Range<Int>] {
    var skipped = sent
    return ranges.map { range in
      let count = min(skipped, range.count)
      skipped -= count
      return range.dropFirst(count)
    }
  }
}
