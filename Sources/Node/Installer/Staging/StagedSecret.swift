internal import Bundles
internal import InstallerCalls

/// A secret of a manifest, with the value that a new release stores for it.
final class StagedSecret {
  let secret: BundleManifest.Secret
  let bytes: [UInt8]

  private init(secret: BundleManifest.Secret, bytes: [UInt8]) {
    self.secret = secret
    self.bytes = bytes
  }

  /// Returns each secret of a manifest with its new value, or else with the value that an installed release stores.
  static func collect(
    for manifest: BundleManifest, newValues: [String: [UInt8]], fallingBackTo release: InstalledRelease?,
    in tree: NodeTree
  ) throws(InstallerError) -> [StagedSecret] {
    var secrets: [StagedSecret] = []
    for secret in manifest.secrets {
      var value = newValues[secret.path]
      if value == nil, let release, release.secrets.contains(secret.path) {
        value = try release.readSecret(at: secret.path, in: tree)
      }
      if let value { secrets.append(StagedSecret(secret: secret, bytes: value)) }
    }
    return secrets
  }
}
