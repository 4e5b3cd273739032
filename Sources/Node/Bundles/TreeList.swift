public import Digests

/// The list of a directory that has too many files for a manifest, or has links.
///
/// The manifest names an index, the index names parts, and each part has a line for some of the files:
///
///     f DIGEST SIZE PATH     a file
///     x DIGEST SIZE PATH     an executable one
///     l TARGET<tab>PATH      a symbolic link
///
/// Where a part ends depends on the paths alone, so a changed, added or removed file changes about one part.
public enum TreeList {
  /// Most files and links of a tree.
  public static let fileLimit: Int = 200_000
  /// Most bytes of a part, and of an index.
  public static let partLimit: Int = 32 << 10
  public static let indexLimit: Int = 1 << 20

  /// What a tree takes on a disk.
  public struct Summary: Hashable, Sendable {
    /// Links included.
    public var files: Int
    public var folders: Int
    public var bytes: Int

    public init(files: Int = 0, folders: Int = 0, bytes: Int = 0) {
      (self.files, self.folders, self.bytes) = (files, folders, bytes)
    }
  }

  public struct Content: Hashable, Sendable {
    public let digest: SHA256Digest
    public let size: Int
    public let isExecutable: Bool

    public init(digest: SHA256Digest, size: Int, isExecutable: Bool) {
      (self.digest, self.size, self.isExecutable) = (digest, size, isExecutable)
    }

    public var mode: UInt32 { isExecutable ? 0o755 : 0o644 }
  }

  public enum Kind: Hashable, Sendable {
    case file(Content)
    case link(target: String)
  }

  public struct Entry: Sendable {
    /// Relative to the tree; empty for its top.
    public let folder: String
    public let name: String
    public let kind: Kind

    public var path: String { folder.isEmpty ? name : folder + "/" + name }
  }

  /// Whether a tree may have this path on a node. The installer and systemd have to see each of their own files.
  public static func canBe(at path: String) -> Bool {
    let inner: String = path + "/"
    return ["etc/systemd/", "etc/imagegen/", "var/lib/imagegen/"].allSatisfy {
      !$0.hasPrefix(inner) && !inner.hasPrefix($0)
    }
  }

  /// The order of a list: by bytes, with the slash first. A name then comes right before the paths below it.
  public static func precedes(_ one: [UInt8], _ other: [UInt8]) -> Bool {
    let count: Int = commonCount(one, other)
    guard count < one.count, count < other.count else { return one.count < other.count }
    return one[count] == 47 || other[count] != 47 && one[count] < other[count]
  }

  /// Whether two paths are the same, or one lies inside the other.
  public static func overlap(_ path: [UInt8], _ other: String) -> Bool {
    var count: Int = 0
    for byte in other.utf8 {
      if count == path.count { return byte == 47 }
      guard path[count] == byte else { return false }
      count += 1
    }
    return count == path.count || path[count] == 47
  }

  static func commonCount(_ one: [UInt8], _ other: [UInt8]) -> Int {
    var count: Int = 0
    while count < one.count, count < other.count, one[count] == other[count] { count += 1 }
    return count
  }

  /// The digests of the parts that an index names.
  public static func parts(in index: [UInt8]) throws(BundleError) -> [SHA256Digest] {
    var parts: [SHA256Digest] = []
    for start in stride(from: 0, to: index.count, by: 65) {
      guard start + 64 < index.count, index[start + 64] == 10,
        let digest = SHA256Digest(digits: index, at: start)
      else { throw .list("has a damaged index") }
      parts.append(digest)
    }
    return parts
  }

  /// The lines of a part. No path leaves the tree; `TreeCensus` checks how they fit together.
  public static func entries(in part: [UInt8]) throws(BundleError) -> [Entry] {
    guard part.last == 10, part.count <= partLimit else {
      throw .list("has a part that is cut off or too long")
    }
    var (entries, start): ([Entry], Int) = ([], 0)
    var folder: (bytes: ArraySlice<UInt8>, text: String) = ([], "")
    while let end = part[start...].firstIndex(of: 10) {
      let (kind, first): (Kind, Int) = try Self.kind(in: part, start..<end)
      let slash: Int = part[first..<end].lastIndex(of: 47) ?? first
      if part[first..<slash] != folder.bytes {
        folder = (part[first..<slash], String(decoding: part[first..<slash], as: UTF8.self))
        guard folder.bytes.isEmpty || isPath(folder.bytes, folder.text) else { throw .path(folder.text) }
      }
      let bytes: ArraySlice<UInt8> = part[(slash == first ? first : slash + 1)..<end]
      let entry: Entry = Entry(folder: folder.text, name: String(decoding: bytes, as: UTF8.self), kind: kind)
      guard isName(bytes, entry.name), end - first <= BundleFormat.pathLimit else { throw .path(entry.path) }
      if case .link(let target) = kind, !stays(target, in: entry.folder) { throw .link(entry.path) }
      entries.append(entry)
      start = end + 1
    }
    return entries
  }

  /// What a line says before its path, and where that begins.
  private static func kind(in part: [UInt8], _ line: Range<Int>) throws(BundleError) -> (Kind, Int) {
    let (start, damaged): (Int, BundleError) = (line.lowerBound + 2, .list("has a damaged line"))
    guard line.count > 2, part[start - 1] == 32 else { throw damaged }
    if part[start - 2] == 108 {
      guard let tab = part[line].firstIndex(of: 9) else { throw damaged }
      let target: String = String(decoding: part[start..<tab], as: UTF8.self)
      guard target.utf8.elementsEqual(part[start..<tab]) else { throw damaged }
      return (.link(target: target), tab + 1)
    }
    guard part[start - 2] == 102 || part[start - 2] == 120, line.count > 69, part[start + 64] == 32,
      let digest = SHA256Digest(digits: part, at: start)
    else { throw damaged }
    var (size, place): (Int, Int) = (0, start + 65)
    while (48...57).contains(part[place]), size <= BundleFormat.memberLimit {
      size = size * 10 + Int(part[place] - 48)
      place += 1
    }
    guard part[place] == 32, place > start + 65, size <= BundleFormat.memberLimit else { throw damaged }
    return (.file(Content(digest: digest, size: size, isExecutable: part[start - 2] == 120)), place + 1)
  }

  private static func isPath(_ bytes: ArraySlice<UInt8>, _ text: String) -> Bool {
    text.utf8.elementsEqual(bytes) && BundleManifest.isPath(text)
  }

  private static func isName(_ bytes: ArraySlice<UInt8>, _ text: String) -> Bool {
    guard bytes.count <= 255, bytes.first != 47 else { return false }
    return bytes.count > 2 && bytes.allSatisfy { $0 >= 32 && $0 < 127 } || isPath(bytes, text)
  }

  /// A link may only go up first, through the real directories above it. What it then passes stays inside for the same
  /// reason, whereas a later `..` could follow another link.
  private static func stays(_ target: String, in folder: String) -> Bool {
    var rest: ArraySlice<UInt8> = (Array(target.utf8) + [47])[...]
    var depth: Int = folder.isEmpty ? 0 : BundleManifest.parents(of: folder).count + 1
    while rest.starts(with: [46, 46, 47]) { (rest, depth) = (rest.dropFirst(3), depth - 1) }
    return depth >= 0
      && (rest.isEmpty || target == "."
        || BundleManifest.isPath(String(decoding: rest.dropLast(), as: UTF8.self)))
  }
}

/// Counts the entries of a tree, and refuses those that do not fit together.
public struct TreeCensus {
  public private(set) var summary: TreeList.Summary = TreeList.Summary()
  private var last: [UInt8] = []

  public init() {}

  /// Takes the next path.
  public mutating func add(_ path: [UInt8], _ kind: TreeList.Kind) throws(BundleError) {
    let common: Int = TreeList.commonCount(last, path)
    if !last.isEmpty, common == last.count, common == path.count || path[common] == 47 {
      throw .pathConflict(String(decoding: path, as: UTF8.self), with: String(decoding: last, as: UTF8.self))
    }
    guard TreeList.precedes(last, path) else { throw .list("is out of order") }
    guard summary.files < TreeList.fileLimit else {
      throw .fileCount(summary.files + 1, limit: TreeList.fileLimit)
    }
    summary.files += 1
    for byte in path[common...] where byte == 47 { summary.folders += 1 }
    if case .file(let content) = kind { summary.bytes += content.size }
    last = path
  }
}
