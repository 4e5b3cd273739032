internal import BundleReading
internal import Bundles
internal import Digests
internal import InstallerCalls

/// An open, trusted bundle, together with the node that it is meant for and the operator's options.
final class IncomingBundle {
  let context: InstallerContext
  let options: InstallOptions
  let bundle: OpenBundle

  private var tree: NodeTree { context.tree }

  private init(_ bundle: OpenBundle, options: InstallOptions, context: InstallerContext) {
    self.bundle = bundle
    self.options = options
    self.context = context
  }

  /// Opens the bundle or manifest that the options name, verifies its signatures, and passes it to the body.
  static func open(
    _ options: InstallOptions, in context: InstallerContext,
    body: (IncomingBundle) throws(InstallerError) -> ExitCode
  ) throws(InstallerError) -> ExitCode {
    let calls = context.tree.calls
    if let time = options.attestationTime {
      AttestedFiles(context: context, attestationTime: time).addToDigestCache()
    }
    if let path = options.manifestPath {
      let head = try InputFile.read(path, limit: OpenBundle.headLimit, calls: calls)
      let bundle = try OpenBundle(head: head, calls: calls, trust: try context.loadTrustStore())
      return try body(IncomingBundle(bundle, options: options, context: context))
    }
    let file = try InputFile.open(options.bundlePath, calls: calls)
    defer { _ = calls.close(file) }
    let bundle = try OpenBundle(
      file, calls: calls, trust: try context.loadTrustStore(), isPartial: options.isPartial)
    if let expected = options.expectedDigest, expected != bundle.digest.description {
      throw InstallerError(.malformed, "the bundle is not release \(expected); it may have been built again")
    }
    return try body(IncomingBundle(bundle, options: options, context: context))
  }

  /// Opens the bundle, locks the node, and passes the complete bundle to a body that writes it.
  ///
  /// The bundle comes first, so that an untrusted one changes nothing, not even on an empty root.
  static func openAndLockNode(
    _ options: InstallOptions, in context: InstallerContext,
    body: (IncomingBundle) throws(InstallerError) -> ExitCode
  ) throws(InstallerError) -> ExitCode {
    try open(options, in: context) { incoming throws(InstallerError) in
      try incoming.refuseFilesManagedByNixOS()
      incoming.warnIfForNixOS()
      return try ExclusiveAccess(context: context).run { _ throws(InstallerError) in
        DiskReserve(tree: context.tree).disable()
        try incoming.supplyOmittedContent()
        return try body(incoming)
      }
    }
  }

  // MARK: Content

  /// Gives a partial bundle the files and directory listings that it leaves out, from the node's releases.
  func supplyOmittedContent() throws(InstallerError) {
    guard options.isPartial else { return }
    let keptBlobs = try context.releases.loadKeptBlobs()
    for file in bundle.leftOut {
      guard let copy = keptBlobs.findCopy(of: file) else { throw KeptBlobs.missingFileError(for: file.path) }
      bundle.take(file.digest, from: copy.path, in: tree)
    }
    bundle.trees.keptList = { digest throws(InstallerError) in keptBlobs.findList(withDigest: digest)?.bytes }
    try bundle.trees.check(bundle.manifest, isPartial: true)
  }

  /// Verifies the content that cannot wait until staging reads the files back from the disk.
  ///
  /// That is all of it if the bundle creates accounts, because those remain when a staged release is removed.
  func verifyBeforeStaging() throws(InstallerError) {
    if bundle.manifest.files.contains(where: ReleaseWriter.declaresAccounts) {
      try bundle.verifyContent()
    } else {
      try bundle.verifyAttestations()
    }
  }

  /// Returns the files that can declare data directories, by path: the units and those of tmpfiles.d(5).
  func readDirectoryDeclarations() throws(InstallerError) -> [String: [UInt8]] {
    var texts: [String: [UInt8]] = [:]
    let tmpfilesPaths = bundle.manifest.temporaryFiles
    for file in bundle.manifest.files
    where file.path.hasPrefix(NodePaths.unitDirectory) || tmpfilesPaths.contains(file.path) {
      texts[file.path] = try bundle.text(of: file, limit: UnitText.limit)
    }
    return texts
  }

  /// Returns the secrets for the bundle, by path: those of `--secrets`, and otherwise those that it was staged with.
  func loadSecrets(stagedRelease: InstalledRelease?) throws(InstallerError) -> [String: [UInt8]] {
    var secrets: [String: [UInt8]] = [:]
    if let stagedRelease {
      for path in stagedRelease.secrets { secrets[path] = try stagedRelease.readSecret(at: path, in: tree) }
    }
    guard let directory = options.secretsDirectory else { return secrets }
    let delivered = try SecretDirectory.readSecrets(of: bundle.manifest, from: directory, calls: tree.calls)
    // A file of the host that already has the value stays where it is.
    for (path, value) in delivered where try !hostHasFile(at: path, content: value) { secrets[path] = value }
    return secrets
  }

  /// Returns whether a path is a regular file, and so not a release's link, with exactly this content.
  private func hostHasFile(at path: String, content: [UInt8]) throws(InstallerError) -> Bool {
    guard try tree.find(path)?.kind == .file else { return false }
    return try tree.read(path, limit: SecretDirectory.fileSizeLimit) == content
  }

  // MARK: Releases of this bundle on the node

  /// Loads the release that `stage` has written from this bundle, if there is one.
  func loadStagedRelease() throws(InstallerError) -> InstalledRelease? {
    guard let id = try InstalledRelease.readID(at: NodePaths.staged, in: tree),
      id.hasPrefix(bundle.digest.description)
    else { return nil }
    return try InstalledRelease(id: id, in: tree)
  }

  /// Returns whether a release was made from this bundle's manifest.
  func isSource(of release: InstalledRelease?) -> Bool {
    release?.id.hasPrefix(bundle.digest.description) ?? false
  }

  /// Returns whether the active release is this bundle, with the same secrets and without any edits.
  func isAlreadyInstalled(as active: InstalledRelease) throws(InstallerError) -> Bool {
    let secrets = try loadSecrets(stagedRelease: nil)
    guard isSource(of: active), options.overwrittenEntries.isEmpty else { return false }
    for path in secrets.keys.sorted() {
      guard active.secrets.contains(path), try active.readSecret(at: path, in: tree) == secrets[path] else {
        return false
      }
    }
    return try ReleaseIntegrity(of: active, in: context).findDifferences().isEmpty
  }
}
