internal import BundleReading
internal import Bundles
internal import Digests
internal import Encodings
internal import InstallerCalls

/// A release on the node, as its set describes it. A class, as copies of a manifest would be a tenth of the program.
final class InstalledRelease {
  /// Its name: the digest of its manifest, with a number behind it where the same manifest was installed again with
  /// other secrets.
  let id: String
  let manifest: BundleManifest
  /// Paths of the secrets that it holds.
  let secrets: [String]
  /// Rules that refused when it was installed, and were passed over.
  let waived: [String]
  /// Where its units are wanted: the link's path and its target.
  let enabled: [String: String]
  /// Those of these links that are for units of the distribution. Only the node knows them, so they are part of its set.
  let wants: [String: String]
  /// Files that only the node can write for it, by path. They come and go as its other files do.
  let additions: [String: [UInt8]]
  /// The paths at which links show its trees; see `TreeLinks`.
  let treeLinks: [String]
  /// The units that a boot would start, in order of name.
  let units: [ReleaseUnit]
  /// The releases that stay on the node while it is active, the one that ran last first. The list is part of its set, so
  /// the switch commits it.
  let earlier: [String]

  /// Reads a set; `nil` when there is none of this name, or its manifest is no longer the one that gave it the name.
  init?(_ tree: NodeTree, id: String) throws(NodeFailure) {
    let folder = Places.set(id)
    guard let bytes = try tree.read(folder + "/manifest.json", limit: BundleFormat.manifestLimit) else {
      return nil
    }
    do throws(BundleError) {
      manifest = try BundleManifest(reading: bytes)
    } catch {
      // An intact one is of a later version.
      guard id.hasPrefix(SHA256.digest(of: bytes).description) else { return nil }
      throw NodeFailure("understand", folder + "/manifest.json", .notUnderstood)
    }
    self.id = id
    secrets = try Self.lines(tree, folder + "/secrets")
    waived = try Self.lines(tree, folder + "/waived")
    earlier = try Self.earlier(tree, than: id)
    treeLinks = manifest.trees.isEmpty ? [] : try Self.lines(tree, Places.treeLinks(of: id))
    var texts: [String: [UInt8]] = [:]
    for file in manifest.files where UnitText.isUnit(file.path) {
      texts[file.path] = try tree.read(Places.stored(file.path, in: id), limit: UnitText.limit) ?? []
    }
    wants = try Self.pairs(tree, folder + "/wants")
    additions = try Self.pairs(tree, folder + "/additions").mapValues { Base64.decode(Array($0.utf8)) ?? [] }
    enabled = UnitText.enabled(manifest, texts, beside: wants)
    units = ReleaseUnit.all(of: manifest, texts)
  }

  static func earlier(_ tree: NodeTree, than id: String) throws(NodeFailure) -> [String] {
    try lines(tree, Places.set(id) + "/earlier")
  }

  private static func lines(_ tree: NodeTree, _ path: String) throws(NodeFailure) -> [String] {
    try tree.lines(in: path) ?? []
  }

  private static func pairs(_ tree: NodeTree, _ path: String) throws(NodeFailure) -> [String: String] {
    var pairs: [String: String] = [:]
    for line in try lines(tree, path) {
      let words: [String] = Array(line.utf8).split(separator: 32).map { String(decoding: $0, as: UTF8.self) }
      if words.count == 2 { pairs[words[0]] = words[1] }
    }
    return pairs
  }

  /// Describes a release that is about to be.
  ///
  /// - Parameter texts: Its unit files, by path.
  init(
    id: String, manifest: BundleManifest, secrets: [String], texts: [String: [UInt8]], waived: [String],
    earlier: [String], wants: [String: String], additions: [String: [UInt8]], treeLinks: [String]
  ) {
    (self.earlier, self.wants, self.additions, self.treeLinks) = (earlier, wants, additions, treeLinks)
    (self.id, self.manifest, self.secrets, self.waived) = (id, manifest, secrets, waived)
    enabled = UnitText.enabled(manifest, texts, beside: wants)
    units = ReleaseUnit.all(of: manifest, texts)
  }

  /// The same release with other secrets.
  init(_ other: InstalledRelease, id: String, secrets: [String], earlier: [String]) {
    (self.id, self.secrets, self.earlier, wants) = (id, secrets, earlier, other.wants)
    (manifest, waived, enabled, units) = (other.manifest, other.waived, other.enabled, other.units)
    (additions, treeLinks) = (other.additions, other.treeLinks)
  }

  /// After a change of its set.
  func reread(in tree: NodeTree) throws(NodeFailure) -> InstalledRelease {
    guard let release = try InstalledRelease(tree, id: id) else {
      throw NodeFailure("read", Places.set(id), .missing)
    }
    return release
  }

  /// One of its files or secrets; `nil` if it cannot be read.
  func text(of path: String, in tree: NodeTree) -> [UInt8]? {
    lenient { () throws(NodeFailure) in try tree.read(Places.stored(path, in: id), limit: UnitText.limit) }
      ?? nil
  }

  /// The lists of its trees.
  func trees(in tree: NodeTree) -> OpenTrees {
    OpenTrees { [id] digest throws(Refusal) in
      try asRefusal { () throws(NodeFailure) in
        try tree.read(Places.list(digest, in: id), limit: TreeList.indexLimit)
      }
    }
  }

  /// The inverse of `Places.stored`.
  func path(ofStored stored: String) -> String? {
    for start in ["", Places.units] {
      let prefix: String = Places.stored(start, in: id)
      guard stored.utf8.starts(with: prefix.utf8) else { continue }
      return start + String(decoding: Array(stored.utf8.dropFirst(prefix.utf8.count)), as: UTF8.self)
    }
    return nil
  }

  /// The recipe of a file that it makes.
  func recipe(of path: String, in tree: NodeTree) throws(NodeFailure) -> FileRecipe? {
    try tree.read(Places.stored(FileRecipe.path(of: path), in: id), limit: FileRecipe.limit).flatMap {
      FileRecipe(reading: $0)
    }
  }

  /// What happens to units when it takes the place of another release. Both have to be on the disk.
  ///
  /// - Parameter edited: Paths that somebody has changed on the node, and that the switch replaces.
  func change(from old: InstalledRelease?, edited: [String] = [], in tree: NodeTree) -> ReleaseChange {
    let paths = old?.id == id ? [] : Set((old?.secrets ?? []) + secrets).sorted()
    return ReleaseChange(
      from: old?.manifest, to: manifest,
      secrets: paths.filter { old?.text(of: $0, in: tree) != text(of: $0, in: tree) }, edited: edited,
      oldTexts: { old?.text(of: $0, in: tree) }, newTexts: { text(of: $0, in: tree) })
  }

  /// What happens to units when a bundle takes its place, with the secrets that come with that.
  func change(
    to next: BundleManifest, brought: [String: [UInt8]], edited: [String], texts: ReleaseChange.Texts,
    in tree: NodeTree
  ) -> ReleaseChange {
    let dropped = secrets.filter { path in !next.secrets.contains { $0.path == path } }
    return ReleaseChange(
      from: manifest, to: next,
      secrets: brought.keys.filter { text(of: $0, in: tree) != brought[$0] } + dropped, edited: edited,
      oldTexts: { text(of: $0, in: tree) }, newTexts: texts)
  }

  /// Units that its packages had enabled, and no service names. They start and stop with it, and nothing watches them.
  var packageUnits: [String] { Set(wants.keys.map { Places.name($0) }).subtracting(units.names).sorted() }

  /// The units that do not end when it becomes active.
  var stayingUnits: [String] { manifest.units.flatMap { $0.startedNames } + packageUnits }

  /// Whether a target wants this unit of a package. One that only another service wants starts with that service.
  func startsAtBoot(_ unit: String) -> Bool { wants.keys.contains { $0.hasSuffix(".target.wants/" + unit) } }

  /// The units that it starts or stops without a row in its manifest.
  var otherUnits: [String] { packageUnits + manifest.host.masks }

  /// Its name for people: `magnus 0.2.0`.
  var title: String { "\(manifest.target.node) \(manifest.version)" }

  /// Every link that the release has in the node's tree, and what it says.
  var links: [String: String] {
    var links = enabled
    for path in linkedFiles { links[path] = Places.target(of: path) }
    return links
  }

  /// The paths at which a link leads to one of its files or secrets. Its names go into the host's own `HostsFile`.
  var linkedFiles: [String] {
    manifest.linkedPaths(beside: treeLinks).filter { $0 != HostsFile.path } + secrets
      + additions.keys.sorted()
  }

  /// The release that a pointer names: `sets/ID`.
  static func name(_ tree: NodeTree, _ pointer: String) throws(NodeFailure) -> String? {
    guard let target = try tree.link(pointer), target.hasPrefix("sets/") else { return nil }
    return String(target.dropFirst(5))
  }

  /// `nil` also for a set of a later version.
  static func readable(_ tree: NodeTree, id: String) throws(NodeFailure) -> InstalledRelease? {
    do throws(NodeFailure) {
      return try InstalledRelease(tree, id: id)
    } catch {
      guard error.reason == .notUnderstood else { throw error }
      return nil
    }
  }

  static func at(_ tree: NodeTree, _ pointer: String) throws(NodeFailure) -> InstalledRelease? {
    guard let id = try name(tree, pointer) else { return nil }
    return try InstalledRelease(tree, id: id)
  }
}

extension BundleManifest {
  /// The paths that get a link: these of its trees, and those of the files that are not behind one of them.
  func linkedPaths(beside treeLinks: [String]) -> [String] {
    let paths: [String] = files.filter { $0.tree == nil }.map { $0.path }
    guard !treeLinks.isEmpty else { return paths }
    let links: Set<String> = Set(treeLinks)
    return paths.filter { !Places.parents($0).contains(where: links.contains) } + treeLinks
  }
}
