public import Digests

/// Where the contents are in a bundle's file, for sending a node only some of them.
public struct BundleMembers: Sendable {
  private struct Member {
    let digest: SHA256Digest
    /// Of its header.
    let offset: Int
    let size: Int

    var end: Int { offset + UstarHeader.blockSize + size + BundleLayout.padding(after: size) }
  }

  private var members: [Member] = []
  /// Places in `members` of the lists and files of trees.
  private var ofTrees: [SHA256Digest: Int] = [:]
  private let (head, size): (Int, Int)

  /// `nil` for a file that is not a whole bundle.
  ///
  /// - Parameters:
  ///   - head: The size of magic, manifest and signatures with their headers.
  ///   - header: Reads the block at an offset.
  public init?(head: Int, size: Int, header: (Int) -> [UInt8]?) {
    (self.head, self.size) = (head, size)
    var offset: Int = head
    while offset < size - BundleLayout.endMarker.count {
      guard let block = header(offset), let length = UstarHeader.size(block) else { return nil }
      let ofTree: SHA256Digest? = BundleLayout.digest(in: block, below: BundleFormat.treeFolder)
      if let digest = ofTree ?? BundleLayout.digest(in: block, below: BundleFormat.blobFolder) {
        if ofTree != nil { ofTrees[digest] = members.count }
        members.append(Member(digest: digest, offset: offset, size: length))
      }
      offset += UstarHeader.blockSize + length + BundleLayout.padding(after: length)
    }
    guard offset == size - BundleLayout.endMarker.count else { return nil }
  }

  /// The bytes of a tree's list or file.
  public func content(of digest: SHA256Digest) -> Range<Int>? {
    ofTrees[digest].map { place in
      let start: Int = members[place].offset + UstarHeader.blockSize
      return start..<(start + members[place].size)
    }
  }

  /// The bytes that make a partial bundle: without attestations, and with these contents alone.
  public func ranges(of wanted: Set<SHA256Digest>) -> [Range<Int>] {
    var ranges: [Range<Int>] = [0..<head]
    let chosen: [Range<Int>] = members.filter { wanted.contains($0.digest) }.map { $0.offset..<$0.end }
    for range in chosen + [(size - BundleLayout.endMarker.count)..<size] {
      let isAdjacent: Bool = ranges[ranges.count - 1].upperBound == range.lowerBound
      ranges.append((isAdjacent ? ranges.removeLast() : range).lowerBound..<range.upperBound)
    }
    return ranges
  }
}
