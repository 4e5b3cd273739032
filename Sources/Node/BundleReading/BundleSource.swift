internal import Bundles
internal import Digests
internal import InstallerCalls

/// The bytes of an open bundle. Read, never mapped: a file that shrinks meanwhile is an error and no signal.
struct BundleSource {
  let file: Int32
  let calls: any InstallerCalls
  /// The bytes themselves, where no file has them.
  var bytes: [UInt8]?

  func size() throws(InstallerError) -> Int {
    if let bytes { return bytes.count }
    switch calls.status(file) {
    case .failure(let reason): throw InstallerError(.unreadable, "cannot read the bundle: \(reason.text)")
    case .success(let status):
      guard status.kind == .file else {
        throw InstallerError(.unreadable, "the bundle is not a regular file")
      }
      return status.size
    }
  }

  /// All bytes of a small member.
  func bytes(_ extent: OpenBundle.Extent) throws(InstallerError) -> [UInt8] {
    var bytes: [UInt8] = []
    try pieces(extent) { piece throws(InstallerError) in bytes += piece }
    return bytes
  }

  /// The bytes of a member, piece by piece, and the zeros behind it.
  func pieces(
    _ extent: OpenBundle.Extent, _ body: ([UInt8]) throws(InstallerError) -> Void
  ) throws(InstallerError) {
    let limit = 1 << 17
    guard extent.size > limit else {
      if extent.size > 0 { try body(try read(at: extent.offset, count: extent.size)) }
      return
    }
    // One buffer for all: filling a new one with zeros each time takes longer than hashing it.
    var buffer = [UInt8](repeating: 0, count: limit)
    var done = 0
    while extent.size - done >= limit {
      let start = extent.offset + done
      let failure = unsafe buffer.withUnsafeMutableBytes { unsafe fill($0, at: start) }
      if let failure { throw failure }
      try body(buffer)
      done += limit
    }
    if done < extent.size { try body(try read(at: extent.offset + done, count: extent.size - done)) }
  }

  /// Exactly so many bytes.
  func read(at offset: Int, count: Int) throws(InstallerError) -> [UInt8] {
    var failure: InstallerError?
    let bytes = unsafe [UInt8](unsafeUninitializedCapacity: count) { buffer, used in
      failure = unsafe fill(
        UnsafeMutableRawBufferPointer(UnsafeMutableBufferPointer(rebasing: buffer[..<count])), at: offset)
      used = failure == nil ? count : 0
    }
    if let failure { throw failure }
    return bytes
  }

  /// Fills all of a buffer; why not, otherwise.
  private func fill(_ buffer: UnsafeMutableRawBufferPointer, at offset: Int) -> InstallerError? {
    if let bytes {
      guard offset <= bytes.count, buffer.count <= bytes.count - offset else {
        return InstallerError(.unreadable, "the bundle is truncated")
      }
      unsafe buffer.copyBytes(from: bytes[offset..<(offset + buffer.count)])
      return nil
    }
    var done = 0
    while done < buffer.count {
      let got = unsafe calls.read(
        file, UnsafeMutableRawBufferPointer(rebasing: buffer[done...]), at: offset + done)
      guard got >= 0 else {
        return InstallerError(.unreadable, "cannot read the bundle: \(NodeErrno(Int32(-got)).text)")
      }
      guard got > 0 else { return InstallerError(.unreadable, "the bundle is truncated") }
      done += got
    }
    return nil
  }
}

/// Goes from member to member. Only the header that a name and a size encode to is one.
struct MemberReader {
  let source: BundleSource
  let total: Int
  private var offset = 0

  init(source: BundleSource, total: Int) {
    self.source = source
    self.total = total
  }

  /// Whether the next member has this name, as far as can be seen.
  func isNext(_ name: String) throws(InstallerError) -> Bool {
    let header = try source.read(at: offset, count: UstarHeader.blockSize)
    return header.prefix(name.utf8.count + 1).elementsEqual(Array(name.utf8) + [0])
  }

  /// The content of the member of this name, which must come next.
  mutating func member(_ name: String) throws(InstallerError) -> OpenBundle.Extent {
    try member(name, header: try source.read(at: offset, count: UstarHeader.blockSize))
  }

  /// The next member, if it is of a tree.
  mutating func treeMember() throws(InstallerError) -> (digest: SHA256Digest, extent: OpenBundle.Extent)? {
    let header: [UInt8] = try source.read(at: offset, count: UstarHeader.blockSize)
    guard let digest = BundleLayout.digest(in: header, below: BundleFormat.treeFolder) else { return nil }
    return (digest, try member(BundleLayout.treeName(digest), header: header))
  }

  private mutating func member(_ name: String, header: [UInt8]) throws(InstallerError) -> OpenBundle.Extent {
    guard let size = UstarHeader.size(header), Self.isEncoded(header, name, size) else {
      throw InstallerError(.malformed, "byte \(offset) of the bundle is not the header of '\(name)'")
    }
    let extent = OpenBundle.Extent(offset: offset + UstarHeader.blockSize, size: size)
    let padding = BundleLayout.padding(after: size)
    let end = extent.offset + size + padding
    guard end <= total else { throw InstallerError(.unreadable, "the bundle is truncated within '\(name)'") }
    guard try source.read(at: end - padding, count: padding).allSatisfy({ $0 == 0 }) else {
      throw InstallerError(.malformed, "unexpected data after '\(name)'")
    }
    offset = end
    return extent
  }

  /// The end marker must follow, and nothing else.
  func finish() throws(InstallerError) {
    let marker = BundleLayout.endMarker
    guard offset + marker.count <= total else { throw InstallerError(.unreadable, "the bundle is truncated") }
    guard offset + marker.count == total, try source.read(at: offset, count: marker.count) == marker else {
      throw InstallerError(.malformed, "the bundle contains more than its manifest lists")
    }
  }

  private static func isEncoded(_ header: [UInt8], _ name: String, _ size: Int) -> Bool {
    do throws(BundleError) {
      return try UstarHeader.encode(name: name, size: size) == header
    } catch {
      return false
    }
  }
}
