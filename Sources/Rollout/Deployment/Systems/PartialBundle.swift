internal import FleetAccess
internal import BundleEmission
internal import Bundles
internal import Digests
internal import Host
internal import NodeConnections

/// A bundle without the contents that a node has.
struct PartialBundle: Sendable {
  private let (path, size, digest): (String, Int, String)
  private let head: Int
  /// The rows of the manifest that the node lacks.
  private let missing: [BundleManifest.File]

  /// Bytes that are sent at most, without the lists.
  var estimate: Int { missing.reduce(head) { $0 + ($1.tree?.bytes ?? $1.storedSize) } }

  /// `nil` if the node has nothing of it, or cannot tell.
  init?(of release: BuiltRelease?, for plan: ReleasePlan?) {
    guard let release, let bundle = release.bundle, let lacking = plan?.missing.map(Set.init),
      let head = try? release.readBundleHeader(),
      let manifest = BundleStart(head).manifest
    else { return nil }
    missing = manifest.files.filter { lacking.contains($0.digest.description) }
    guard missing.count < manifest.files.count || !manifest.trees.isEmpty else { return nil }
    (path, size, digest, self.head) = (bundle.path, bundle.size, release.digest, head.count)
  }

  /// Of a changed tree, the node is asked which parts of its list it lacks, and then which files of those parts.
  func copy(for host: RemoteHost, shell: NodeShell) async throws(ConnectionFailure) -> BundleCopy? {
    guard let members = members() else { return nil }
    let indexes: [SHA256Digest] = missing.filter { $0.tree != nil }.map(\.digest)
    guard let allParts = read(indexes, in: members, with: TreeList.parts),
      let parts = try await shell.missing(among: allParts, on: host),
      let allFiles = read(parts, in: members, with: Self.contents),
      let files = try await shell.missing(among: allFiles, on: host)
    else { return nil }
    return BundleCopy(
      of: path, digest: digest, ranges: members.ranges(of: Set(missing.map(\.digest) + parts + files)))
  }

  private func members() -> BundleMembers? {
    guard let reader = try? HostReader(path) else { return nil }
    return BundleMembers(head: head, size: size) { try? reader.read(UstarHeader.blockSize, at: $0) }
  }

  /// What these lists name; `nil` if the file is not the bundle that it was.
  private func read(
    _ lists: [SHA256Digest], in members: BundleMembers, with names: ([UInt8]) throws -> [SHA256Digest]
  ) -> [SHA256Digest]? {
    guard let reader = try? HostReader(path) else { return nil }
    var found: Set<SHA256Digest> = []
    for list in lists {
      guard let range = members.content(of: list),
        let named = try? names(reader.read(range.count, at: range.lowerBound))
      else {
        return nil
      }
      found.formUnion(named)
    }
    return found.sorted()
  }

  private static func contents(in part: [UInt8]) throws -> [SHA256Digest] {
    try TreeList.entries(in: part).compactMap {
      if case .file(let content) = $0.kind { content.digest } else { nil }
    }
  }
}
