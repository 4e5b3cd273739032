internal import BundleReading
internal import Bundles
internal import InstallerCalls

/// Checks whether a release on the node is still as it was signed, and still trusted.
struct ReleaseIntegrity {
  private let release: InstalledRelease
  private let context: InstallerContext

  private var tree: NodeTree { context.tree }
  private var attestation: Attestation { .init(tree: tree, release: release, digests: context.digests) }

  init(of release: InstalledRelease, in context: InstallerContext) {
    self.release = release
    self.context = context
  }

  /// Returns the edited paths that an installation overwrites. There are none unless the rule against edits is skipped.
  static func findOverwrittenEdits(
    of release: InstalledRelease?, in context: InstallerContext
  ) throws(InstallerError) -> [String] {
    guard let release, context.options.skips(.edit) else { return [] }
    return try ReleaseIntegrity(of: release, in: context).findEditedPaths()
  }

  /// Returns all differences between the node and the signed release.
  func findDifferences() throws(InstallerError) -> [Attestation.Difference] {
    try attestation.findDifferences()
  }

  /// Returns the installed paths at which somebody has changed the release.
  func findEditedPaths() throws(InstallerError) -> [String] { try attestation.findEditedPaths() }

  /// Returns the differences in the release's stored files, regardless of where the node's links lead.
  func findDamage() throws(InstallerError) -> [Attestation.Difference] {
    try findDifferences().filter { difference in
      difference.path.hasPrefix(NodePaths.set(release.id) + "/")
        || difference.path.hasPrefix(NodePaths.release(release.id) + "/")
    }
  }

  /// Throws if the release is damaged, or depends on a key that has been revoked.
  func requireIntactAndTrusted() throws(InstallerError) {
    if let damage = try findDamage().first {
      throw InstallerError(.digest, damage.reason, subject: "/" + damage.path)
    }
    try requireTrusted()
  }

  /// Throws if the release lacks signatures because a key has been revoked since its installation.
  func requireTrusted() throws(InstallerError) {
    let directory = NodePaths.set(release.id)
    let manifest = try tree.read(directory + "/manifest.json", limit: BundleFormat.manifestLimit) ?? []
    let signatureFile = try tree.read(directory + "/manifest.sig", limit: BundleFormat.manifestLimit) ?? []
    let signatures: [BundleSignature]
    do throws(BundleError) {
      signatures = try BundleSignature.read(signatureFile)
    } catch {
      throw InstallerError(.signature, "the signatures of \(release.title) are damaged")
    }
    // Releases that were installed with --keys leave the node without keys of its own.
    let hasOwnKeys = try tree.status(TrustStore.folder) != nil
    guard hasOwnKeys || context.options.keysDirectory != nil else { return }
    let trustStore = try context.loadTrustStore()
    if signatures.contains(where: { trustStore.revoked.contains($0.keyID) }) {
      try trustStore.check(manifest, signatures: signatures)
    }
  }
}
