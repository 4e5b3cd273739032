internal import BundleReading
internal import Bundles
internal import Digests
internal import InstallerCalls

/// The contents that a node has in its releases, and so need not get again.
struct KeptBlobs {
  let tree: NodeTree
  let releases: [InstalledRelease]
  let digests: FileDigests
  private var paths: [SHA256Digest: [String]] = [:]

  init(_ tree: NodeTree, in releases: [InstalledRelease], _ digests: FileDigests) {
    (self.tree, self.releases, self.digests) = (tree, releases, digests)
    for release in releases {
      for file in release.manifest.files where file.tree == nil {
        paths[file.digest, default: []].append(Places.stored(file.path, in: release.id))
      }
    }
  }

  /// A file of the node that has this content now. One that was changed or cannot be read does not count.
  func copy(of file: BundleManifest.File) -> (path: String, status: NodeStatus)? {
    for path in paths[file.digest] ?? [] {
      if let status = digests.status(of: path, with: file.digest, size: file.size, in: tree) {
        return (path, status)
      }
    }
    return nil
  }

  /// An intact list of a tree, and where it is.
  func list(_ digest: SHA256Digest) -> (path: String, bytes: [UInt8])? {
    for release in releases where !release.manifest.trees.isEmpty {
      let path: String = Places.list(digest, in: release.id)
      let bytes: [UInt8]? =
        lenient { () throws(NodeFailure) in try tree.read(path, limit: TreeList.indexLimit) } ?? nil
      if let bytes, SHA256.digest(of: bytes) == digest { return (path, bytes) }
    }
    return nil
  }

  /// Gives `body` each file that a manifest or an intact list names with one of these contents.
  func each(
    of wanted: Set<SHA256Digest>, _ body: (_ path: String, _ digest: SHA256Digest, _ size: Int) -> Void
  ) {
    for release in wanted.isEmpty ? [] : releases {
      for file in release.manifest.files {
        let stored: String = Places.stored(file.path, in: release.id)
        if file.tree == nil, wanted.contains(file.digest) { body(stored, file.digest, file.size) }
        guard file.tree != nil else { continue }
        do throws(Refusal) {
          try release.trees(in: tree).walk(file) { entry throws(Refusal) in
            guard case .file(let content) = entry.kind, wanted.contains(content.digest) else { return }
            body(stored + "/" + entry.path, content.digest, content.size)
          }
        } catch {
          // The rest of the tree counts as missing, and is sent again.
          continue
        }
      }
    }
  }

  /// An intact file for each of these contents that the node has.
  func paths(of wanted: Set<SHA256Digest>) -> [SHA256Digest: String] {
    var found: [SHA256Digest: String] = [:]
    each(of: wanted) { path, digest, size in
      if found[digest] == nil, digests.status(of: path, with: digest, size: size, in: tree) != nil {
        found[digest] = path
      }
    }
    return found
  }

  /// Returns an intact copy of a tree's file. Most are at the same path as in an earlier release.
  func path(of content: TreeList.Content, expectedAt path: String) throws(Refusal) -> String {
    let unmoved = releases.map { Places.stored(path, in: $0.id) }.first {
      digests.status(of: $0, with: content.digest, size: content.size, in: tree) != nil
    }
    guard let copy = unmoved ?? paths(of: [content.digest])[content.digest] else { throw Self.lacking(path) }
    return copy
  }

  static func lacking(_ path: String) -> Refusal {
    Refusal(
      .digest, "the bundle leaves this file out, and the node has no intact copy", subject: path,
      help: "use the whole bundle")
  }
}

extension Session {
  /// Without an unconfirmed release, which may be gone by the time that its files are needed.
  func keptBlobs() throws(Refusal) -> KeptBlobs {
    let unconfirmed = try asRefusal { () throws(NodeFailure) in try Confirmation.pending(tree) }
    return KeptBlobs(tree, in: try releases().filter { $0.id != unconfirmed?.release }, digests)
  }

  /// Returns no blobs for a whole bundle, so that checking it reads no earlier release.
  func blobsForPartialBundle() throws(Refusal) -> KeptBlobs {
    options.isPartial ? try keptBlobs() : KeptBlobs(tree, in: [], digests)
  }

  /// Digests of the blobs that a partial bundle has to bring, in order. For a tree, that is its index.
  func missingBlobs(of manifest: BundleManifest) throws(Refusal) -> [String] {
    let kept: KeptBlobs = try keptBlobs()
    let missing: [BundleManifest.File] = manifest.files.filter {
      $0.tree == nil ? kept.copy(of: $0) == nil : kept.list($0.digest) == nil
    }
    return Set(missing.map { $0.digest.description }).sorted()
  }

  /// `missing`: prints those lines of standard input that are digests of no list and no file of a kept release. Staging
  /// reads the files anyway, so this trusts the lists.
  func listMissing() throws(Refusal) -> ExitCode {
    let asked: [SHA256Digest]
    let text: [UInt8] = try input("-", limit: Int.max)
    do throws(BundleError) { asked = try TreeList.parts(in: text) } catch {
      throw Refusal(.usage, "standard input is not a list of SHA-256 digests, one on each line")
    }
    let kept: KeptBlobs = try keptBlobs()
    var missing: Set<SHA256Digest> = Set(asked)
    for release in kept.releases where !release.manifest.trees.isEmpty {
      let names: [String] =
        lenient { () throws(NodeFailure) in try tree.list(Places.lists(of: release.id)) } ?? []
      for digest in names.compactMap({ SHA256Digest($0) })
      where missing.contains(digest) && kept.list(digest) != nil {
        missing.remove(digest)
      }
    }
    kept.each(of: missing) { _, digest, _ in missing.remove(digest) }
    let lines: [UInt8] = asked.filter(missing.contains).flatMap { Array($0.description.utf8) + [10] }
    console.pass(lines)
    return .done
  }

  /// Gives a partial bundle the blobs and the lists that it leaves out.
  func fill(_ bundle: OpenBundle) throws(Refusal) {
    guard options.isPartial else { return }
    let kept: KeptBlobs = try keptBlobs()
    for file in bundle.leftOut {
      guard let copy = kept.copy(of: file) else { throw KeptBlobs.lacking(file.path) }
      bundle.take(file.digest, from: copy.path, in: tree)
    }
    bundle.trees.keptList = { digest throws(Refusal) in kept.list(digest)?.bytes }
    try bundle.trees.check(bundle.manifest, isPartial: true)
  }

  /// Refuses a partial bundle that leaves out a file of a tree which the node lacks.
  func verifyKeptFiles(of bundle: OpenBundle) throws(Refusal) {
    for row in options.isPartial ? bundle.manifest.trees : [] {
      var wanted: Set<SHA256Digest> = []
      try bundle.trees.walk(row) { entry throws(Refusal) in
        if case .file(let content) = entry.kind, !bundle.trees.has(content.digest) {
          wanted.insert(content.digest)
        }
      }
      guard try keptBlobs().paths(of: wanted).count == wanted.count else { throw KeptBlobs.lacking(row.path) }
    }
  }
}
