internal import Bundles
internal import InstallerCalls

/// Maintains the active release's entries as a block in /etc/hosts, which remains the host's own file. See `HostsText`.
///
/// Earlier installers renamed it to /etc/hosts.before-imagegen and linked to the release's. An update undoes that.
struct HostsFile {
  static let path: String = "etc/hosts"
  /// The largest file that is read. Lists that block advertising reach this size.
  private static let sizeLimit: Int = 32 << 20

  let tree: NodeTree

  /// Returns whether a release has entries for /etc/hosts.
  static func isIncluded(in manifest: BundleManifest) -> Bool { manifest.files.contains { $0.path == path } }

  /// Returns whether /etc/hosts is a symbolic link that no installer has created.
  func isForeignLink() throws(InstallerError) -> Bool {
    guard let target = try tree.link(Self.path) else { return false }
    return target != NodePaths.linkTarget(for: Self.path)
  }

  /// Writes a release's entries into /etc/hosts, or removes imagegen's entries for `nil`. It is safe to repeat.
  func update(for release: InstalledRelease?) throws(InstallerError) {
    guard let content = try updatedContent(for: release) else { return }
    let setAsidePath = try findSetAsideFile()
    guard content.isEmpty else { return try write(content) }
    if let setAsidePath {
      try tree.rename(setAsidePath, to: Self.path)
    } else {
      try tree.remove(Self.path)
    }
    try tree.sync("etc")
  }

  /// Returns the content that /etc/hosts must have for a release, or `nil` if the file is to stay as it is.
  func updatedContent(for release: InstalledRelease?) throws(InstallerError) -> [UInt8]? {
    guard try !isForeignLink() else { return nil }
    let current = try readSourceFile()
    let updated = HostsText(current).merged(with: try readEntries(of: release))
    let isLink = try tree.link(Self.path) != nil
    return updated != current || isLink ? updated : nil
  }

  /// Returns whether /etc/hosts already resolves the release's names correctly. The host's own lines may change freely.
  func isUpToDate(for release: InstalledRelease) throws(InstallerError) -> Bool {
    guard Self.isIncluded(in: release.manifest) else { return true }
    if let target = try tree.link(Self.path) { return target == NodePaths.linkTarget(for: Self.path) }
    guard let updated = try updatedContent(for: release) else { return true }
    return HostsText.addressNamePairs(in: updated) == HostsText.addressNamePairs(in: try readSourceFile())
  }

  /// Returns the host's first line that gives another address to a name in `releaseText` that the active release lacks.
  func firstLine(
    contradicting releaseText: [UInt8], after active: InstalledRelease?
  ) throws(InstallerError) -> String? {
    HostsText(try readSourceFile()).lines(contradicting: releaseText, after: try readEntries(of: active))
      .first
  }

  /// Replaces /etc/hosts, keeping its mode and owner. If it is a link, they come from its backup, which is deleted.
  private func write(_ content: [UInt8]) throws(InstallerError) {
    let source = try findSourceFile()
    var mode: UInt32 = 0o644
    var owner: (user: UInt32, group: UInt32) = (0, 0)
    if let source, let status = try tree.status(source) {
      mode = status.mode & 0o777
      owner = (status.owner, status.group)
    }
    try tree.replace(Self.path, with: content, mode: mode, owner: owner)
    if let source, source != Self.path { try tree.remove(source) }
  }

  /// Returns the content of a release's own hosts file, or nothing if it has none.
  private func readEntries(of release: InstalledRelease?) throws(InstallerError) -> [UInt8] {
    guard let release, Self.isIncluded(in: release.manifest) else { return [] }
    return try tree.read(NodePaths.stored(Self.path, in: release.id), limit: Self.sizeLimit) ?? []
  }

  /// Returns the content of /etc/hosts or, if that is a link, of its backup. A missing file counts as empty.
  private func readSourceFile() throws(InstallerError) -> [UInt8] {
    guard let source = try findSourceFile() else { return [] }
    return try tree.read(source, limit: Self.sizeLimit) ?? []
  }

  /// Returns the path of the regular file with the host's lines: /etc/hosts or, if that is a link, its backup.
  private func findSourceFile() throws(InstallerError) -> String? {
    let isLink = try tree.link(Self.path) != nil
    guard let path = isLink ? try findSetAsideFile() : Self.path else { return nil }
    return try tree.status(path)?.kind == .file ? path : nil
  }

  /// Returns the path of the newest backup of /etc/hosts, such as `etc/hosts.before-imagegen.2`, if there is one.
  private func findSetAsideFile() throws(InstallerError) -> String? {
    let basePath = Self.path + ReleaseTransaction.setAsideSuffix
    var latest: String?
    var candidate = basePath
    var number = 1
    while try tree.status(candidate) != nil {
      latest = candidate
      number += 1
      candidate = "\(basePath).\(number)"
    }
    return latest
  }
}
