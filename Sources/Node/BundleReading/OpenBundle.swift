public import Bundles
internal import Compression
public import Digests
public import InstallerCalls

/// A bundle whose manifest is trusted: signed, canonical, and naming every byte of the file that follows it.
///
/// Nothing is parsed before it is authenticated but headers of which one encoding is accepted, and no name in the
/// archive is ever used as a path.
public final class OpenBundle {
  /// A member's content in the file.
  public struct Extent: Hashable, Sendable {
    /// Bytes from the file's start.
    public var offset: Int
    /// Bytes.
    public var size: Int
  }

  /// What it installs.
  public let manifest: BundleManifest
  /// Its exact bytes.
  public let manifestBytes: [UInt8]
  /// Their signatures' exact bytes.
  public let signatureBytes: [UInt8]
  /// The digest of the manifest: the release's name.
  public let digest: SHA256Digest
  /// Whether only its beginning is known: then it has no contents.
  public let isHead: Bool
  /// The lists and files of its trees.
  public let trees: OpenTrees
  private let source: BundleSource
  private var blobs: [SHA256Digest: Extent] = [:]
  private var attestations: [(digest: SHA256Digest, extent: Extent)] = []
  /// A file for each blob that a partial bundle leaves out.
  public private(set) var leftOut: [BundleManifest.File] = []
  /// Where the node has these.
  private var copies: [SHA256Digest: (tree: NodeTree, path: String)] = [:]

  /// Most bytes of the members that come before all contents.
  public static let headLimit = 2 * BundleFormat.manifestLimit + 8 * UstarHeader.blockSize

  /// Reads an open file as far as trust needs: magic, manifest, signatures, and where everything else is.
  ///
  /// - Parameter isPartial: Whether it may leave out attestations and blobs.
  public convenience init(
    _ file: Int32, calls: any InstallerCalls, trust: TrustStore, isPartial: Bool = false
  ) throws(InstallerError) {
    try self.init(BundleSource(file: file, calls: calls), trust, isHead: false, isPartial: isPartial)
  }

  /// Reads the beginning of a bundle: magic, manifest and signatures. What follows is not looked at.
  public convenience init(
    head: [UInt8], calls: any InstallerCalls, trust: TrustStore
  ) throws(InstallerError) {
    try self.init(BundleSource(file: -1, calls: calls, bytes: head), trust, isHead: true, isPartial: false)
  }

  private init(
    _ source: BundleSource, _ trust: TrustStore, isHead: Bool, isPartial: Bool
  ) throws(InstallerError) {
    self.source = source
    self.isHead = isHead
    let total = try source.size()
    var reader = MemberReader(source: source, total: total)
    trees = OpenTrees(in: source)
    let first = try reader.member(BundleFormat.magicName)
    let magic: [UInt8] = first.size == BundleFormat.magic.count ? try source.bytes(first) : []
    guard BundleFormat.identifiers.contains(where: { magic == Array($0.utf8) + [10] }) else {
      throw InstallerError(
        .malformed, "not a bundle, or not of a format this installer supports",
        help: "if a later imagegen has built it, use the imagegen-install of that version")
    }
    let manifestExtent = try reader.member(BundleFormat.manifestName)
    guard manifestExtent.size <= BundleFormat.manifestLimit else {
      throw InstallerError(.limit, BundleError.manifestSize(manifestExtent.size).message)
    }
    manifestBytes = try source.bytes(manifestExtent)
    guard try reader.isNext(BundleFormat.signatureName) else {
      throw InstallerError(
        .signature, "the bundle is not signed", help: "run `imagegen secrets` and build the bundle again")
    }
    let signatureExtent = try reader.member(BundleFormat.signatureName)
    guard signatureExtent.size <= 4096 else {
      throw InstallerError(.limit, "the bundle has too many signatures")
    }
    signatureBytes = try source.bytes(signatureExtent)
    do throws(BundleError) {
      let signatures = try BundleSignature.read(signatureBytes)
      try Self.check(trust, manifestBytes, signatures)
      manifest = try BundleManifest(reading: manifestBytes)
    } catch {
      throw error.installerError
    }
    digest = SHA256.digest(of: manifestBytes)
    guard magic == manifest.magic else {
      throw InstallerError(.malformed, "the manifest is of another format than the bundle")
    }
    if !isHead { try locate(&reader, isPartial: isPartial) }
  }

  /// `TrustStore.check`, whose refusal passes through the other kind of error as it is.
  private static func check(
    _ trust: TrustStore, _ manifest: [UInt8], _ signatures: [BundleSignature]
  ) throws(BundleError) {
    do throws(InstallerError) {
      try trust.check(manifest, signatures: signatures)
    } catch {
      throw .refused(code: error.code.rawValue, error.message)
    }
  }

  /// Finds every member that the manifest names, in the one order, and that there is nothing else.
  private func locate(_ reader: inout MemberReader, isPartial: Bool) throws(InstallerError) {
    var files: [SHA256Digest: BundleManifest.File] = [:]
    for file in manifest.files where file.tree == nil {
      if let other = files.updateValue(file, forKey: file.digest) {
        guard other.size == file.size, other.encoding == file.encoding else {
          throw InstallerError(
            .malformed, "the manifest lists a blob with two different sizes", subject: file.path)
        }
      }
    }
    for attestation in manifest.attestations {
      guard attestation.name.hasPrefix(BundleFormat.attestationFolder) else {
        throw InstallerError(.malformed, "attestation '\(attestation.name)' is in the wrong place")
      }
      if isPartial, try !reader.isNext(attestation.name) { continue }
      attestations.append((attestation.digest, try reader.member(attestation.name)))
    }
    for digest in files.keys.sorted() {
      guard let file = files[digest] else { continue }
      if isPartial, try !reader.isNext(BundleLayout.blobName(digest)) {
        leftOut.append(file)
        continue
      }
      let extent = try reader.member(BundleLayout.blobName(digest))
      guard extent.size == file.storedSize else {
        throw InstallerError(.malformed, "a blob's size does not match the manifest", subject: file.path)
      }
      blobs[digest] = extent
    }
    try trees.locate(manifest.trees, &reader)
    try reader.finish()
    if !isPartial { try trees.check(manifest, isPartial: false) }
  }

  /// Takes a blob that is left out from a file of the node, which the caller has held against its digest.
  public func take(_ digest: SHA256Digest, from path: String, in tree: NodeTree) {
    copies[digest] = (tree, path)
  }

  /// Works on the node's copy of a blob, which is never compressed; says whether there is one.
  private func withCopy(
    of file: BundleManifest.File, _ body: (BundleSource) throws(InstallerError) -> Void
  ) throws(InstallerError) -> Bool {
    guard let (tree, path) = copies[file.digest] else { return false }
    let opened = tree.calls.openFile(tree.root, path)
    guard opened >= 0 else {
      throw InstallerError(.digest, "cannot open /\(path): \(NodeErrno(-opened).text)")
    }
    defer { _ = tree.calls.close(opened) }
    try body(BundleSource(file: opened, calls: tree.calls))
    return true
  }

  /// Gives a file's content to `body`, piece by piece, and refuses it when it was not what the manifest says.
  public func content(
    of file: BundleManifest.File, _ body: ([UInt8]) throws(InstallerError) -> Void
  ) throws(InstallerError) {
    var hash = SHA256()
    try copy(file) { piece throws(InstallerError) in
      hash.update(piece)
      try body(piece)
    }
    guard hash.finish() == file.digest else {
      throw InstallerError(.digest, "a blob's digest does not match the manifest", subject: file.path)
    }
  }

  /// Gives a file's content to `body`, piece by piece, for whoever holds it against the digest afterwards.
  public func copy(
    _ file: BundleManifest.File, _ body: ([UInt8]) throws(InstallerError) -> Void
  ) throws(InstallerError) {
    let isKept = try withCopy(of: file) { copy throws(InstallerError) in
      try copy.pieces(Extent(offset: 0, size: file.size), body)
    }
    if isKept { return }
    guard let extent = blobs[file.digest] else {
      throw InstallerError(.fault, "the bundle contains no blob for this file", subject: file.path)
    }
    if case .zstd = file.encoding { return try frame(extent, file, body) }
    try source.pieces(extent, body)
  }

  /// Whether a file can only be read from its start.
  public func isPacked(_ file: BundleManifest.File) -> Bool { file.isCompressed && blobs[file.digest] != nil }

  /// A piece of a file's content, without checking it against its digest; `nil` where it is packed or not as long.
  public func piece(
    of file: BundleManifest.File, at offset: Int, count: Int
  ) throws(InstallerError) -> [UInt8]? {
    guard !isPacked(file), offset >= 0, count >= 0, offset <= file.size, count <= file.size - offset
    else { return nil }
    if let extent = blobs[file.digest] { return try source.read(at: extent.offset + offset, count: count) }
    var bytes: [UInt8]?
    _ = try withCopy(of: file) { copy throws(InstallerError) in
      bytes = try copy.read(at: offset, count: count)
    }
    return bytes
  }

  /// A file's whole content, checked; `nil` where it is longer than this.
  public func text(of file: BundleManifest.File, limit: Int) throws(InstallerError) -> [UInt8]? {
    guard file.size <= limit else { return nil }
    var bytes: [UInt8] = []
    try content(of: file) { piece throws(InstallerError) in bytes += piece }
    return bytes
  }

  /// Reads and checks all content, blobs and attestations, each once; keeps nothing.
  public func verifyContent() throws(InstallerError) {
    var seen: [SHA256Digest: Extent] = [:]
    for file in manifest.files
    where file.tree == nil && copies[file.digest] == nil
      && seen.updateValue(Extent(offset: 0, size: 0), forKey: file.digest) == nil
    {
      try content(of: file) { _ throws(InstallerError) in }
    }
    try trees.verifyContent()
    try verifyAttestations()
  }

  /// Reads and checks what is not installed.
  public func verifyAttestations() throws(InstallerError) {
    for attestation in attestations {
      var hash = SHA256()
      try source.pieces(attestation.extent) { piece throws(InstallerError) in hash.update(piece) }
      guard hash.finish() == attestation.digest else {
        throw InstallerError(.digest, "an attestation's digest does not match the manifest")
      }
    }
  }

  private func frame(
    _ extent: Extent, _ file: BundleManifest.File, _ body: ([UInt8]) throws(InstallerError) -> Void
  ) throws(InstallerError) {
    guard
      var reader = ZstdReader(
        contentSize: file.size, windowLog: Int32(BundleFormat.windowLimit.trailingZeroBitCount))
    else { throw InstallerError(.fault, "out of memory while reading a zstd frame") }
    var problem: InstallerError?
    try source.pieces(extent) { piece throws(InstallerError) in
      do throws(ZstdError) {
        try reader.update(piece) { content in
          do throws(InstallerError) {
            try body(content)
            return true
          } catch {
            problem = error
            return false
          }
        }
      } catch {
        throw InstallerError(.limit, "\(error.message)", subject: file.path)
      }
      if let problem { throw problem }
    }
    guard reader.isComplete else {
      throw InstallerError(.limit, ZstdError.damaged.message, subject: file.path)
    }
  }
}

extension BundleError {
  /// The same error with the exit status that the installer reports it with.
  public var installerError: InstallerError {
    switch self {
    case .refused(let code, let message): InstallerError(ExitCode(rawValue: code) ?? .fault, message)
    case .path, .mode, .link: InstallerError(.hostile, message)
    case .manifestSize, .memberSize, .fileCount: InstallerError(.limit, message)
    case .signature: InstallerError(.signature, message)
    case .memberName, .pathConflict, .text, .json, .field, .notCanonical, .list:
      InstallerError(.malformed, message)
    }
  }
}

extension ZstdError {
  var message: String {
    switch self {
    case .damaged: "a blob is not a single valid zstd frame"
    case .contentSize: "a decompressed blob's size does not match the manifest"
    case .window: "a blob's zstd window exceeds \(BundleFormat.windowLimit) bytes"
    }
  }
}
