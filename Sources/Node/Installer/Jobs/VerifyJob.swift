internal import BundleReading
internal import Bundles
internal import Digests
internal import Encodings
internal import InstallerCalls

/// `verify`: checks a bundle's signatures, manifest and digests.
struct VerifyJob {
  let context: InstallerContext
  let options: InstallOptions

  func run() throws(InstallerError) -> ExitCode {
    try IncomingBundle.open(options, in: context) { incoming throws(InstallerError) in
      try incoming.supplyOmittedContent()
      try incoming.bundle.verifyContent()
      if options.isPartial { try requireOmittedTreeFiles(of: incoming.bundle) }
      printSummary(of: incoming.bundle)
      return .done
    }
  }

  /// Throws if a file of a shipped directory is neither in a partial bundle nor on the node.
  private func requireOmittedTreeFiles(of bundle: OpenBundle) throws(InstallerError) {
    for tree in bundle.manifest.trees {
      var omitted: Set<SHA256Digest> = []
      try bundle.trees.walk(tree) { entry throws(InstallerError) in
        if case .file(let content) = entry.kind, !bundle.trees.has(content.digest) {
          omitted.insert(content.digest)
        }
      }
      guard try context.releases.loadKeptBlobs().findCopies(of: omitted).count == omitted.count else {
        throw KeptBlobs.missingFileError(for: tree.path)
      }
    }
  }

  /// Prints a verified bundle's node, version, sequence and number of files, as text or JSON.
  private func printSummary(of bundle: OpenBundle) {
    let manifest = bundle.manifest
    let fileCount = manifest.files.reduce(0) { $0 + ($1.tree?.files ?? 1) }
    if context.options.isJSON {
      context.console.printResult(
        .object([
          "digest": .string(bundle.digest.description), "fleet": .string(manifest.target.fleet),
          "node": .string(manifest.target.node), "version": .string(manifest.version),
          "sequence": .integer(manifest.sequence), "files": .integer(fileCount),
        ]))
    } else {
      let title = "\(manifest.target.fleet)/\(manifest.target.node) \(manifest.version)"
      context.console.printResult(
        "\(title), sequence \(manifest.sequence), \(fileCount) files: signature and contents are valid")
    }
  }
}
