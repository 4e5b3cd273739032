public import Bundles
public import Digests
public import InstallerCalls

/// The lists and files of the trees of a release: those that its bundle has, and the lists that the node keeps.
///
/// A list is held against its digest before it is parsed.
public final class OpenTrees {
  public typealias KeptList = (SHA256Digest) throws(InstallerError) -> [UInt8]?

  private let source: BundleSource?
  /// In order of digest.
  private var members: [(digest: SHA256Digest, extent: OpenBundle.Extent)] = []
  /// Finds a list that no bundle brings.
  public var keptList: KeptList = { _ throws(InstallerError) in nil }

  init(in source: BundleSource) { self.source = source }

  /// The trees of a release that is on the node.
  public init(kept: @escaping KeptList) { (source, keptList) = (nil, kept) }

  func locate(_ trees: [BundleManifest.File], _ reader: inout MemberReader) throws(InstallerError) {
    // An index, and for each file its content and at most one part.
    let most: Int = trees.reduce(0) { $0 + 1 + 2 * ($1.tree?.files ?? 0) }
    while members.count < most, let member = try reader.treeMember() {
      guard members.last.map({ $0.digest < member.digest }) ?? true else {
        throw InstallerError(.malformed, "the files of the trees are out of order")
      }
      members.append(member)
    }
  }

  /// Reads all lists, and refuses them unless they are what the manifest says and name all that the bundle has.
  public func check(_ manifest: BundleManifest, isPartial: Bool) throws(InstallerError) {
    var isNamed: [Bool] = Array(repeating: false, count: members.count)
    for tree in manifest.trees {
      let others: [String] =
        (manifest.files.map { $0.path } + manifest.secrets.map { $0.path } + manifest.host.madeFiles)
        .filter(tree.encloses).map {
          String(decoding: Array($0.utf8.dropFirst(tree.path.utf8.count + 1)), as: UTF8.self)
        }
      var census: TreeCensus = TreeCensus()
      let parts: [SHA256Digest] = try parts(of: tree)
      for list in [tree.digest] + parts { if let place = place(of: list) { isNamed[place] = true } }
      for part in parts {
        for entry in try entries(in: part, of: tree) {
          do throws(BundleError) { try census.add(entry, beside: others) } catch {
            throw error.installerError.replacing(subject: tree.path)
          }
          guard case .file(let content) = entry.kind else { continue }
          let place: Int? = place(of: content.digest)
          guard place.map({ members[$0].extent.size == content.size }) ?? isPartial else {
            throw InstallerError(
              .malformed, "the bundle lacks this file, or has it with another size",
              subject: tree.path + "/" + entry.path)
          }
          if let place { isNamed[place] = true }
        }
      }
      guard census.summary == tree.tree else {
        throw BundleError.list("does not match the manifest").installerError.replacing(subject: tree.path)
      }
    }
    guard !isNamed.contains(false) else {
      throw InstallerError(.malformed, "the bundle contains more than its manifest lists")
    }
  }

  public func parts(of tree: BundleManifest.File) throws(InstallerError) -> [SHA256Digest] {
    let index: [UInt8] = try list(tree.digest, of: tree)
    do throws(BundleError) { return try TreeList.parts(in: index) } catch {
      throw error.installerError.replacing(subject: tree.path)
    }
  }

  public func entries(
    in part: SHA256Digest, of tree: BundleManifest.File
  ) throws(InstallerError) -> [TreeList.Entry] {
    let bytes: [UInt8] = try list(part, of: tree)
    do throws(BundleError) { return try TreeList.entries(in: bytes) } catch {
      throw error.installerError.replacing(subject: tree.path)
    }
  }

  /// Gives `body` all entries of a tree, in order.
  public func walk(
    _ tree: BundleManifest.File, _ body: (TreeList.Entry) throws(InstallerError) -> Void
  ) throws(InstallerError) {
    for part in try parts(of: tree) { for entry in try entries(in: part, of: tree) { try body(entry) } }
  }

  /// Returns the entry at a path of a tree or, for a directory, the first entry below it. It reads only a few parts.
  public func entry(
    atOrBelow path: String, in tree: BundleManifest.File
  ) throws(InstallerError) -> TreeList.Entry? {
    let parts = try parts(of: tree)
    let wanted = Array(path.utf8)
    var candidates = parts.indices
    var next: TreeList.Entry?
    while !candidates.isEmpty {
      let middle = candidates.lowerBound + candidates.count / 2
      let entries = try entries(in: parts[middle], of: tree)
      if let entry = entries.first(where: { !TreeList.precedes(Array($0.path.utf8), wanted) }) {
        next = entry
        candidates = candidates.lowerBound..<middle
      } else {
        candidates = (middle + 1)..<candidates.upperBound
      }
    }
    guard let next, TreeList.overlap(wanted, next.path) else { return nil }
    return next
  }

  /// Returns a part of a file without checking its digest, or `nil` if the bundle does not have those bytes.
  public func piece(of digest: SHA256Digest, at offset: Int, count: Int) throws(InstallerError) -> [UInt8]? {
    guard let place = place(of: digest) else { return nil }
    let extent = members[place].extent
    guard offset <= extent.size, count <= extent.size - offset else { return nil }
    return try source?.read(at: extent.offset + offset, count: count)
  }

  /// An index or a part.
  public func list(_ digest: SHA256Digest, of tree: BundleManifest.File) throws(InstallerError) -> [UInt8] {
    var found: [UInt8]?
    if let source, let place = place(of: digest) {
      guard members[place].extent.size <= (digest == tree.digest ? tree.size : TreeList.partLimit) else {
        throw InstallerError(.limit, "the list of a tree is too long", subject: tree.path)
      }
      found = try source.bytes(members[place].extent)
    } else {
      found = try keptList(digest)
    }
    guard let found, SHA256.digest(of: found) == digest else {
      throw InstallerError(
        .digest, "a list of this tree is missing or does not match its digest", subject: tree.path)
    }
    return found
  }

  public func has(_ digest: SHA256Digest) -> Bool { place(of: digest) != nil }

  /// Gives a file's content to `body`, piece by piece, for whoever holds it against the digest afterwards.
  public func copy(
    _ digest: SHA256Digest, _ body: ([UInt8]) throws(InstallerError) -> Void
  ) throws(InstallerError) {
    if let place = place(of: digest) { try source?.pieces(members[place].extent, body) }
  }

  /// Reads and checks all that the bundle has.
  public func verifyContent() throws(InstallerError) {
    for member in members {
      var hash: SHA256 = SHA256()
      try source?.pieces(member.extent) { piece throws(InstallerError) in hash.update(piece) }
      guard hash.finish() == member.digest else {
        throw InstallerError(
          .digest, "a file of a tree does not match its digest", subject: BundleLayout.treeName(member.digest)
        )
      }
    }
  }

  private func place(of digest: SHA256Digest) -> Int? {
    var (low, high): (Int, Int) = (0, members.count)
    while low < high {
      let middle: Int = (low + high) / 2
      if members[middle].digest < digest { low = middle + 1 } else { high = middle }
    }
    return low < members.count && members[low].digest == digest ? low : nil
  }
}

extension TreeCensus {
  /// - Parameter others: The manifest's own paths in the tree.
  fileprivate mutating func add(_ entry: TreeList.Entry, beside others: [String]) throws(BundleError) {
    let path: [UInt8] = Array(entry.path.utf8)
    if let other = others.first(where: { TreeList.overlap(path, $0) }) {
      throw .pathConflict(entry.path, with: other)
    }
    try add(path, entry.kind)
  }
}
