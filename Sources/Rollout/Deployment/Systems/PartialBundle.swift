internal import BundleEmission
internal import Bundles
internal import Digests
internal import FleetAccess
internal import Host
internal import NodeConnections

/// A bundle without the contents that a node already has.
struct PartialBundle: Sendable {
  private let path: String
  private let bundleSize: Int
  private let headerSize: Int
  private let digest: String
  /// The entries of the manifest that the node lacks.
  private let missingEntries: [BundleManifest.File]

  /// The largest number of bytes that may be sent, not counting the file lists of directory trees.
  var estimatedSize: Int {
    missingEntries.reduce(headerSize) { size, entry in size + (entry.tree?.bytes ?? entry.storedSize) }
  }

  /// Selects the entries of a release that the node's dry run reports as missing. Returns `nil` if the node
  /// needs the full bundle, or has not said what it lacks.
  init?(of release: BuiltRelease?, for plan: ReleasePlan?) {
    guard let release, let bundle = release.bundle, let missingDigests = plan?.missing.map(Set.init),
      let header = try? release.readBundleHeader(),
      let manifest = BundleStart(header).manifest
    else { return nil }
    missingEntries = manifest.files.filter { missingDigests.contains($0.digest.description) }
    guard missingEntries.count < manifest.files.count || !manifest.trees.isEmpty else { return nil }
    path = bundle.path
    bundleSize = bundle.size
    headerSize = header.count
    digest = release.digest
  }

  /// Returns the byte ranges of the bundle to send to a node, or `nil` if they cannot be determined.
  ///
  /// For changed directory trees, it asks the node which parts of their file lists it lacks, and then which
  /// files of those parts.
  func makeCopy(for host: RemoteHost, shell: NodeShell) async throws(ConnectionFailure) -> BundleCopy? {
    guard let members = readMembers() else { return nil }
    let treeIndexes = missingEntries.filter { $0.tree != nil }.map(\.digest)
    guard let parts = readDigests(listedIn: treeIndexes, members: members, parse: TreeList.parts),
      let missingParts = try await shell.missing(among: parts, on: host),
      let files = readDigests(listedIn: missingParts, members: members, parse: Self.fileDigests),
      let missingFiles = try await shell.missing(among: files, on: host)
    else { return nil }
    let missingDigests = Set(missingEntries.map(\.digest) + missingParts + missingFiles)
    return BundleCopy(of: path, digest: digest, ranges: members.ranges(of: missingDigests))
  }

  /// Reads the position of each member of the bundle's archive. Returns `nil` if the file is unreadable or
  /// incomplete.
  private func readMembers() -> BundleMembers? {
    guard let reader = try? HostReader(path) else { return nil }
    return BundleMembers(head: headerSize, size: bundleSize) { offset in
      try? reader.read(UstarHeader.blockSize, at: offset)
    }
  }

  /// Reads the file lists with these digests from the bundle, and returns the distinct digests in them, sorted. Returns
  /// `nil` if a list cannot be read, as when the bundle has been replaced.
  private func readDigests(
    listedIn lists: [SHA256Digest], members: BundleMembers, parse: ([UInt8]) throws -> [SHA256Digest]
  ) -> [SHA256Digest]? {
    guard let reader = try? HostReader(path) else { return nil }
    var digests: Set<SHA256Digest> = []
    for list in lists {
      guard let range = members.content(of: list),
        let listedDigests = try? parse(reader.read(range.count, at: range.lowerBound))
      else { return nil }
      digests.formUnion(listedDigests)
    }
    return digests.sorted()
  }

  /// Returns the digests of the regular files in one part of a directory tree's file list.
  private static func fileDigests(in part: [UInt8]) throws -> [SHA256Digest] {
    try TreeList.entries(in: part).compactMap { entry in
      if case .file(let content) = entry.kind { content.digest } else { nil }
    }
  }
}
