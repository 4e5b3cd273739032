internal import Bundles
internal import Digests
internal import Encodings
internal import InstallerCalls

/// A release on the node, as its *set* describes it: its metadata directory, /etc/imagegen/sets/ID.
///
/// It is a class, as copies of a manifest would be a tenth of the program.
final class InstalledRelease {
  /// The fewest digits of a digest that name a release on the command line.
  static let shortIDLength: Int = 12
  private static let digestLength: Int = 64

  /// The digest of the manifest, followed by a number if the same manifest was installed again with other secrets.
  let id: String
  let manifest: BundleManifest
  /// The paths of the secrets that the release stores.
  let secrets: [String]
  /// The rules that were violated, but skipped, when it was installed.
  let skippedRules: [String]
  /// The targets of the links that enable its units, by the link's path.
  let enablingLinks: [String: String]
  /// The enabling links for units of the distribution. Only the node knows them, so the set records them.
  let distributionLinks: [String: String]
  /// The files that only the node can generate for it, by path. They come and go with its other files.
  let generatedFiles: [String: [UInt8]]
  /// The paths at which links show its trees; see `TreeLinks`.
  let treeLinks: [String]
  /// The units that a boot would start, sorted by name.
  let units: [ReleaseUnit]
  /// The releases that stay on the node while it is active, the most recent first. The set has this list, so the switch
  /// commits it.
  let earlierIDs: [String]

  /// Loads a release. Returns `nil` if there is none with this ID, or if its manifest is damaged.
  init?(id: String, in tree: NodeTree) throws(InstallerError) {
    let directory = NodePaths.set(id)
    let manifestPath = directory + "/manifest.json"
    guard let bytes = try tree.read(manifestPath, limit: BundleFormat.manifestLimit) else { return nil }
    do throws(BundleError) {
      manifest = try BundleManifest(reading: bytes)
    } catch {
      // An intact manifest that cannot be parsed comes from a later version.
      guard id.hasPrefix(SHA256.digest(of: bytes).description) else { return nil }
      throw InstallerError(failedTo: "understand", path: manifestPath, errno: .notUnderstood)
    }
    self.id = id
    secrets = try tree.readLines(in: directory + "/secrets") ?? []
    skippedRules = try tree.readLines(in: directory + "/waived") ?? []
    earlierIDs = try Self.readEarlierIDs(of: id, in: tree)
    treeLinks = try manifest.trees.isEmpty ? [] : tree.readLines(in: NodePaths.treeLinks(of: id)) ?? []
    var unitFiles: [String: [UInt8]] = [:]
    for file in manifest.files where UnitText.isUnit(file.path) {
      unitFiles[file.path] = try tree.read(NodePaths.stored(file.path, in: id), limit: UnitText.limit) ?? []
    }
    distributionLinks = try Self.readPairs(at: directory + "/wants", in: tree)
    generatedFiles = try Self.readPairs(at: directory + "/additions", in: tree).mapValues {
      Base64.decode(Array($0.utf8)) ?? []
    }
    enablingLinks = UnitText.enabled(manifest, unitFiles, beside: distributionLinks)
    units = ReleaseUnit.enabledUnits(of: manifest, unitFiles: unitFiles)
  }

  /// Describes a release that is yet to be written. `unitFiles` has the content of its units, by path.
  init(
    id: String, manifest: BundleManifest, secrets: [String], unitFiles: [String: [UInt8]],
    skippedRules: [String], earlierIDs: [String], distributionLinks: [String: String],
    generatedFiles: [String: [UInt8]], treeLinks: [String]
  ) {
    self.id = id
    self.manifest = manifest
    self.secrets = secrets
    self.skippedRules = skippedRules
    self.earlierIDs = earlierIDs
    self.distributionLinks = distributionLinks
    self.generatedFiles = generatedFiles
    self.treeLinks = treeLinks
    enablingLinks = UnitText.enabled(manifest, unitFiles, beside: distributionLinks)
    units = ReleaseUnit.enabledUnits(of: manifest, unitFiles: unitFiles)
  }

  /// Describes a copy of a release with other secrets.
  init(copying original: InstalledRelease, id: String, secrets: [String], earlierIDs: [String]) {
    self.id = id
    self.secrets = secrets
    self.earlierIDs = earlierIDs
    manifest = original.manifest
    skippedRules = original.skippedRules
    distributionLinks = original.distributionLinks
    generatedFiles = original.generatedFiles
    treeLinks = original.treeLinks
    enablingLinks = original.enablingLinks
    units = original.units
  }

  /// The release's name in messages, such as `magnus 0.2.0`.
  var title: String { "\(manifest.target.node) \(manifest.version)" }

  /// The digest of the manifest, without the number that the ID may end in.
  var digest: String { String(id.prefix(Self.digestLength)) }

  // MARK: Loading

  /// Returns the ID of the release that a link such as /etc/imagegen/current leads to, or `nil` if there is none.
  static func readID(at pointer: String, in tree: NodeTree) throws(InstallerError) -> String? {
    let prefix = "sets/"
    guard let target = try tree.link(pointer), target.hasPrefix(prefix) else { return nil }
    return String(target.dropFirst(prefix.utf8.count))
  }

  /// Loads the release that a link such as /etc/imagegen/current leads to. Returns `nil` if it is missing or damaged.
  static func load(at pointer: String, in tree: NodeTree) throws(InstallerError) -> InstalledRelease? {
    guard let id = try readID(at: pointer, in: tree) else { return nil }
    return try InstalledRelease(id: id, in: tree)
  }

  /// Loads a release. Returns `nil` if it is missing, damaged, or in the format of a later version.
  static func loadIfSupported(id: String, in tree: NodeTree) throws(InstallerError) -> InstalledRelease? {
    do throws(InstallerError) {
      return try InstalledRelease(id: id, in: tree)
    } catch {
      guard error.errno == .notUnderstood else { throw error }
      return nil
    }
  }

  /// Returns the IDs of the releases that stay on the node while the given one is active.
  static func readEarlierIDs(of id: String, in tree: NodeTree) throws(InstallerError) -> [String] {
    try tree.readLines(in: NodePaths.set(id) + "/earlier") ?? []
  }

  /// Reads the release from the disk again, after a change to its metadata.
  func reloaded(from tree: NodeTree) throws(InstallerError) -> InstalledRelease {
    guard let release = try InstalledRelease(id: id, in: tree) else {
      throw InstallerError(failedTo: "read", path: NodePaths.set(id), errno: .missing)
    }
    return release
  }

  /// Reads a record with lines of the form `KEY VALUE`.
  private static func readPairs(
    at path: String, in tree: NodeTree
  ) throws(InstallerError) -> [String: String] {
    var pairs: [String: String] = [:]
    for line in try tree.readLines(in: path) ?? [] {
      let fields = line.fields(separatedBy: ASCII.space)
      if fields.count == 2 { pairs[fields[0]] = fields[1] }
    }
    return pairs
  }
}
