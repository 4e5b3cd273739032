internal import Bundles
internal import InstallerCalls

/// The secrets that the console keeps out of the log: those that the active release and first-boot.json name.
///
/// It reads nothing until the first line is logged.
final class NodeSecrets {
  private let tree: NodeTree
  private var redactor: SecretRedactor?
  /// The ID of the release whose secrets the redactor knows, or `nil` if it knows none.
  private var releaseID: String?
  private var hasReadFirstBootPlan: Bool = false
  /// The path of cluster-config.json, if first-boot.json names one.
  private var clusterConfigurationPath: String?

  init(tree: NodeTree) {
    self.tree = tree
  }

  /// Reads the secrets that are new since the last call, and returns whether all of them are known now.
  func reload() -> Bool {
    if redactor == nil { redactor = SecretRedactor(tree: tree, secretPaths: []) }
    // Each step is taken even if an earlier one fails, so that as much as possible is redacted.
    let results = [
      ignoringIOErrors { () throws(InstallerError) in try addPathsOfFirstBootPlan() },
      ignoringIOErrors { () throws(InstallerError) in try addPathsOfActiveRelease() },
      ignoringIOErrors { () throws(InstallerError) in try redactor?.loadNewSecrets() ?? () },
    ]
    return results.allSatisfy { $0 != nil }
  }

  /// Returns the bytes without the secrets that `reload` has read.
  func redact(_ bytes: [UInt8]) -> [UInt8] { redactor?.redact(bytes) ?? bytes }

  /// Adds the secrets that first-boot.json names, because a NixOS node has no release that would name them.
  private func addPathsOfFirstBootPlan() throws(InstallerError) {
    guard !hasReadFirstBootPlan, let path = try tree.resolved(FirstBootPlan.path),
      let bytes = try tree.read(path, limit: FirstBootPlan.limit)
    else { return }
    guard let plan = try? FirstBootPlan(reading: bytes) else {
      throw InstallerError(failedTo: "understand", path: path, errno: .notUnderstood)
    }
    redactor?.addSecretPaths(plan.secretPaths ?? [])
    clusterConfigurationPath = plan.clusterConfig
    hasReadFirstBootPlan = true
  }

  /// Adds the private files of the active release, which changes during a switch.
  private func addPathsOfActiveRelease() throws(InstallerError) {
    guard let id = try InstalledRelease.readID(at: NodePaths.current, in: tree), id != releaseID else {
      return
    }
    guard let release = try InstalledRelease(id: id, in: tree) else {
      throw InstallerError(failedTo: "read", path: NodePaths.set(id), errno: .notUnderstood)
    }
    // cluster-config.json is private too, but it consists of the addresses and paths that messages have to name.
    let secrets = release.manifest.secrets.filter {
      $0.isPrivate && "/" + $0.path != clusterConfigurationPath
    }
    redactor?.addSecretPaths(secrets.map { $0.path })
    releaseID = id
  }
}
