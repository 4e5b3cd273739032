internal import Bundles
internal import InstallerCalls

/// A copy of an installed release with other secrets. Its files are hard links to those of the original.
struct ReleaseCopy {
  let release: InstalledRelease
  let secrets: [StagedSecret]
  private let original: InstalledRelease
  private let context: InstallerContext

  /// Describes the copy and chooses its ID, but writes nothing.
  init(
    of original: InstalledRelease, newSecrets: [String: [UInt8]], earlierIDs: [String],
    avoidingID reservedID: String? = nil, in context: InstallerContext
  ) throws(InstallerError) {
    let secrets = try StagedSecret.collect(
      for: original.manifest, newValues: newSecrets, fallingBackTo: original, in: context.tree)
    let id = try context.releases.findUnusedID(for: original.digest, avoiding: reservedID)
    release = InstalledRelease(
      copying: original, id: id, secrets: secrets.map { $0.secret.path }, earlierIDs: earlierIDs)
    self.secrets = secrets
    self.original = original
    self.context = context
  }

  /// Writes the copy beside the other releases, without activating it.
  func write() throws(InstallerError) {
    try ReleaseWriter(
      tree: context.tree, source: .installed(original), release: release,
      keptBlobs: KeptBlobs(tree: context.tree, releases: [original], digests: context.digests),
      secrets: secrets,
      createAccounts: { _ in }, confinement: context.confinement
    ).run()
  }
}
