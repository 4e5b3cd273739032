internal import Bundles
internal import InstallerCalls

/// /etc/hosts stays the host's own file. The names of the active release are a block in it: see `HostsText`.
///
/// Earlier installers have set the host's file aside and made a link to the release's. The next switch undoes that.
struct HostsFile {
  static let path: String = "etc/hosts"
  /// Lists that block advertising are this large.
  private static let limit: Int = 32 << 20

  let tree: NodeTree

  static func isIncluded(in manifest: BundleManifest) -> Bool { manifest.files.contains { $0.path == path } }

  func isForeignLink() throws(InstallerError) -> Bool {
    try tree.link(Self.path).map { $0 != NodePaths.linkTarget(for: Self.path) } ?? false
  }

  /// Writes the names of a release, or takes all out. It can be repeated.
  func update(for release: InstalledRelease?) throws(InstallerError) {
    guard let text = try updatedContent(for: release) else { return }
    let aside: String? = try setAside()
    guard !text.isEmpty else {
      if let aside { try tree.rename(aside, to: Self.path) } else { try tree.remove(Self.path) }
      return try tree.sync("etc")
    }
    let source: String? = try source()
    var (mode, owner): (UInt32, (user: UInt32, group: UInt32)) = (0o644, (0, 0))
    if let source, let status = try tree.status(source) {
      (mode, owner) = (status.mode & 0o777, (status.owner, status.group))
    }
    try tree.replace(Self.path, with: text, mode: mode, owner: owner)
    if let source, source != Self.path { try tree.remove(source) }
  }

  /// What the file has to become for a release; `nil` if it stays as it is.
  func updatedContent(for release: InstalledRelease?) throws(InstallerError) -> [UInt8]? {
    guard try !isForeignLink() else { return nil }
    let text: [UInt8] = try read()
    let next: [UInt8] = HostsText(text).merged(with: try names(of: release))
    let isLink: Bool = try tree.link(Self.path) != nil
    return next != text || isLink ? next : nil
  }

  /// Whether each name leads where it would after another `follow`. The host's own lines may change freely.
  func isUpToDate(for release: InstalledRelease) throws(InstallerError) -> Bool {
    guard Self.isIncluded(in: release.manifest) else { return true }
    if let target = try tree.link(Self.path) { return target == NodePaths.linkTarget(for: Self.path) }
    guard let next = try updatedContent(for: release) else { return true }
    return HostsText.addressNamePairs(in: next) == HostsText.addressNamePairs(in: try read())
  }

  /// A line of the host that gives a new name of a release another address.
  func firstLine(contradicting names: [UInt8], after active: InstalledRelease?) throws(InstallerError)
    -> String?
  {
    HostsText(try read()).lines(contradicting: names, after: try self.names(of: active)).first
  }

  private func names(of release: InstalledRelease?) throws(InstallerError) -> [UInt8] {
    guard let release, Self.isIncluded(in: release.manifest) else { return [] }
    return try tree.read(NodePaths.stored(Self.path, in: release.id), limit: Self.limit) ?? []
  }

  private func read() throws(InstallerError) -> [UInt8] {
    guard let source = try source() else { return [] }
    return try tree.read(source, limit: Self.limit) ?? []
  }

  /// The plain file that has the host's lines.
  private func source() throws(InstallerError) -> String? {
    guard let path = try tree.link(Self.path) == nil ? Self.path : setAside() else { return nil }
    return try tree.status(path)?.kind == .file ? path : nil
  }

  /// What was last set aside at this path.
  private func setAside() throws(InstallerError) -> String? {
    var (last, next, number): (String?, String, Int) = (nil, Self.path + ReleaseTransaction.setAsideSuffix, 1)
    while try tree.status(next) != nil {
      number += 1
      (last, next) = (next, "\(Self.path)\(ReleaseTransaction.setAsideSuffix).\(number)")
    }
    return last
  }
}
