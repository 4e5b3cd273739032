internal import Bundles
internal import InstallerCalls

/// The directory of `--secrets`, which mirrors the node's paths as `extra-files/` of a build does.
enum SecretDirectory {
  static let fileSizeLimit: Int = 1 << 20

  /// Returns the secrets that a manifest names and the directory has, by path. Throws if others can read a private one.
  static func readSecrets(
    of manifest: BundleManifest, from directory: String, calls: any InstallerCalls
  ) throws(InstallerError) -> [String: [UInt8]] {
    let root = calls.openNamed(directory, isFolder: true)
    guard root >= 0 else {
      throw InstallerError(rule: .missingContent, "cannot open the secrets: \(NodeErrno(-root).text)")
    }
    defer { _ = calls.close(root) }
    let tree = NodeTree(calls: calls, root: root)
    var values: [String: [UInt8]] = [:]
    for secret in manifest.secrets {
      guard let status = try tree.find(secret.path) else { continue }
      guard status.kind == .file, !secret.isPrivate || status.mode & 0o077 == 0 else {
        throw InstallerError(
          rule: .missingContent, "the delivered file is readable by other users or not a regular file",
          subject: secret.path, help: "put a regular file there and run `chmod 0600` on it")
      }
      values[secret.path] = try tree.read(secret.path, limit: fileSizeLimit)
    }
    return values
  }
}
