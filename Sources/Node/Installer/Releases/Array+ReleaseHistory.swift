internal import Bundles
internal import InstallerCalls

/// Queries on a node's releases, which are ordered with the most recent first.
extension [InstalledRelease] {
  /// Returns the releases that stay while another is active. One that was installed again with other secrets or
  /// certificates counts once.
  func kept(beside active: BundleManifest) -> [InstalledRelease] {
    guard !isEmpty else { return [] }
    var seenContents = Set([active.content])
    return Array(filter { seenContents.insert($0.manifest.content).inserted }.prefix(KeptRelease.limit))
  }

  /// Returns the irreversible tasks that have run for any later release, even if the active one has dropped them.
  func oneWayTasks(since release: InstalledRelease) -> [String] {
    TaskStamps(release.manifest).oneWayTasks(runLaterIn: map { TaskStamps($0.manifest) })
  }

  /// Returns the latest values, by path, of a release's secrets that were replaced since it ran.
  func readSecrets(
    replacedSince release: InstalledRelease, in tree: NodeTree
  ) throws(InstallerError) -> [String: [UInt8]] {
    var replaced: [String: [UInt8]] = [:]
    for path in release.manifest.secrets.map({ $0.path }) {
      guard let latest = first(where: { $0.secrets.contains(path) }) else { continue }
      let value = try latest.readSecret(at: path, in: tree)
      if try value != release.readSecret(at: path, in: tree) { replaced[path] = value }
    }
    return replaced
  }
}
