import Artifacts
import Bundles
import Digests
import FleetModel
import Synchronization

/// The trees of a bundle: their rows in the manifest, and the members with their lists and files.
public final class BundleTrees: Sendable {
  /// Makes the trees once for all nodes that have the same ones.
  public final class Shared: Sendable {
    private let last: Mutex<[(key: SHA256Digest, trees: Result<BundleTrees, Flaw>)]> = Mutex([])

    public init() {}

    /// - Parameter files: The bundle's other files, which a tree leaves out.
    func trees(_ shipped: ShippedTrees, beside files: [BundleFile]) throws(Flaw) -> BundleTrees? {
      guard !shipped.all.isEmpty else { return nil }
      let inside: [BundleFile] = files.filter { shipped.tree(at: $0.path) != nil }
      let lines: [String] =
        shipped.all.flatMap(\.members).map {
          "\($0.path) \($0.directory.digest) \($0.directory.files.first?.source ?? "")"
        }
        + inside.map { "\($0.path) \($0.digest)" }
      let key: SHA256Digest = SHA256.digest(of: Array(lines.joined(separator: "\n").utf8))
      // Under the lock: other nodes would only do the same meanwhile.
      return try last.withLock { known in
        if let found = known.first(where: { $0.key == key }) { return found.trees }
        let made: Result<BundleTrees, Flaw> = Result { () throws(Flaw) in
          try BundleTrees(shipped, beside: inside)
        }
        known = known.suffix(7) + [(key, made)]
        return made
      }.get()
    }
  }

  /// What is wrong with the tree at a path.
  struct Flaw: Error {
    let tree: TargetPath
    let error: BundleError
  }

  private enum Content {
    case list([UInt8])
    case file(path: String, size: Int)

    var size: Int {
      switch self {
      case .list(let bytes): bytes.count
      case .file(_, let size): size
      }
    }
  }

  private typealias Entries = [(path: String, kind: TreeList.Kind)]

  let rows: [BundleManifest.File]
  /// In order of digest.
  private let members: [(digest: SHA256Digest, content: Content)]
  private let identity: SHA256Digest

  private init(_ shipped: ShippedTrees, beside files: [BundleFile]) throws(Flaw) {
    var (rows, members): ([BundleManifest.File], [SHA256Digest: Content]) = ([], [:])
    for tree in shipped.all {
      do throws(BundleError) {
        let list: TreeListWriter = try TreeListWriter(try Self.entries(of: tree, beside: files, &members))
        for part in list.parts + [list.index] { members[SHA256.digest(of: part)] = .list(part) }
        // All names have one form, so every member has a header if the largest one has.
        if let largest = members.max(by: { $0.value.size < $1.value.size }) {
          _ = try Self.header(largest.key, largest.value)
        }
        rows.append(
          BundleManifest.File(
            tree: list.summary, at: tree.path.relative, size: list.index.count,
            digest: SHA256.digest(of: list.index)))
      } catch {
        throw Flaw(tree: tree.path, error: error)
      }
    }
    (self.rows, self.members) = (rows, members.map { ($0.key, $0.value) }.sorted { $0.0 < $1.0 })
    identity = SHA256.digest(of: rows.flatMap(\.digest.bytes))
  }

  private static func entries(
    of tree: ShippedTrees.Tree, beside files: [BundleFile], _ members: inout [SHA256Digest: Content]
  ) throws(BundleError) -> Entries {
    let inner = { (path: TargetPath) -> String in
      String(decoding: path.description.utf8.dropFirst(tree.path.description.utf8.count + 1), as: UTF8.self)
    }
    let others: [(name: String, file: BundleFile)] = files.filter { $0.path.isAtOrBelow(tree.path) }.map {
      (inner($0.path), $0)
    }
    var (entries, seen): (Entries, [String: TreeList.Kind]) = ([], [:])
    for member in tree.members {
      let prefix: String = member.path == tree.path ? "" : inner(member.path) + "/"
      let links: [(String, TreeList.Kind, String?)] = member.directory.links.map {
        (prefix + $0.name, .link(target: way(from: $0.name, to: $0.target)), nil)
      }
      let plain: [(String, TreeList.Kind, String?)] = member.directory.files.map {
        (
          prefix + $0.name,
          .file(TreeList.Content(digest: $0.digest, size: $0.size, isExecutable: $0.isExecutable)), $0.source
        )
      }
      for (path, kind, source) in plain + links {
        let bytes: [UInt8] = Array(path.utf8)
        if let other = others.first(where: { TreeList.overlap(bytes, $0.name) }) {
          // An executable has a row of its own.
          if other.name == path, case .file(let content) = kind, content.digest == other.file.digest {
            continue
          }
          throw .pathConflict(other.file.path.relative, with: tree.path.relative + "/" + path)
        }
        // Two services may share a directory. The list refuses what differs at one path.
        if tree.members.count > 1, seen.updateValue(kind, forKey: path) == kind { continue }
        entries.append((path, kind))
        if case .file(let content) = kind, let source {
          members[content.digest] = .file(path: source, size: content.size)
        }
      }
    }
    return entries
  }

  /// What a link says that ends at another name of its directory.
  private static func way(from link: String, to target: String) -> String {
    let (from, to) = (link.utf8.split(separator: 47).dropLast(), target.utf8.split(separator: 47))
    let common: Int = zip(from, to).prefix { $0.elementsEqual($1) }.count
    let parts: [String] =
      Array(repeating: "..", count: from.count - common)
      + to.dropFirst(common).map { String(decoding: $0, as: UTF8.self) }
    return parts.isEmpty ? "." : parts.joined(separator: "/")
  }

  private static func header(_ digest: SHA256Digest, _ content: Content) throws(BundleError) -> [UInt8] {
    try UstarHeader.encode(name: BundleLayout.treeName(digest), size: content.size)
  }

  /// All members with their headers.
  var piece: Artifact.Piece {
    .run(
      Artifact.Run(identity: identity, count: members.count) { [self] index in
        let (digest, content): (SHA256Digest, Content) = members[index]
        guard let header = try? Self.header(digest, content) else {
          preconditionFailure("the initializer has refused members without a header")
        }
        switch content {
        case .list(let bytes):
          return [
            .bytes(
              header + bytes
                + Array(repeating: 0, count: BundleLayout.padding(after: bytes.count)))
          ]
        case .file(let path, let size):
          return [.bytes(header), .padded(path: path, digest: digest, size: size)]
        }
      })
  }
}
