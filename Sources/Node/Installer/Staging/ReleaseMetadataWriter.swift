internal import BundleReading
internal import Bundles
internal import Encodings
internal import InstallerCalls

/// Writes the files that describe a new release into its staging directories. `InstalledRelease` loads them.
struct ReleaseMetadataWriter {
  let tree: NodeTree
  let source: ReleaseWriter.Source
  let release: InstalledRelease

  private var setDirectory: String { NodePaths.stagingSet(release.id) }

  /// Writes the signed manifest, the release's records and generated files, and the link to its files in /var/lib.
  func run() throws(InstallerError) {
    let manifest: [UInt8]
    let signatures: [UInt8]
    switch source {
    case .bundle(let bundle):
      manifest = bundle.manifestBytes
      signatures = bundle.signatureBytes
    case .installed(let original):
      manifest = try readSetFile(named: "manifest.json", of: original)
      signatures = try readSetFile(named: "manifest.sig", of: original)
    }
    try writeRecord(release.secrets.sorted(), named: "secrets")
    try tree.createFile(setDirectory + "/manifest.json", with: manifest, isDurable: false)
    try tree.createFile(setDirectory + "/manifest.sig", with: signatures, isDurable: false)
    try writeRecordUnlessEmpty(release.skippedRules.sorted(), named: "waived")
    try writeRecordUnlessEmpty(
      release.distributionLinks.map { "\($0.key) \($0.value)" }.sorted(), named: "wants")
    try writeRecordUnlessEmpty(release.treeLinks, named: "trees")
    try writeRecordUnlessEmpty(release.earlierIDs, named: "earlier")
    try writeGeneratedFiles()
    try tree.makeLink("/" + NodePaths.release(release.id) + "/files", at: setDirectory + "/files")
  }

  /// Reads a file from an installed release's metadata directory, and throws if it is missing.
  private func readSetFile(named name: String, of original: InstalledRelease) throws(InstallerError)
    -> [UInt8]
  {
    let path = NodePaths.set(original.id) + "/" + name
    guard let bytes = try tree.read(path, limit: BundleFormat.manifestLimit) else {
      throw InstallerError(rule: .edit, "missing from the release", subject: "/" + path)
    }
    return bytes
  }

  /// Writes the files that the node has generated for the release, and a record of their paths and contents.
  private func writeGeneratedFiles() throws(InstallerError) {
    var lines: [String] = []
    for path in release.generatedFiles.keys.sorted() {
      let bytes = release.generatedFiles[path] ?? []
      try tree.createFile(
        NodePaths.stagingRelease(release.id) + "/files/" + path, with: bytes, isDurable: false)
      lines.append(path + " " + String(decoding: Base64.standard(bytes), as: UTF8.self))
    }
    try writeRecordUnlessEmpty(lines, named: "additions")
  }

  /// Writes lines to a new file in the release's metadata directory, if there are any.
  private func writeRecordUnlessEmpty(_ lines: [String], named name: String) throws(InstallerError) {
    if !lines.isEmpty { try writeRecord(lines, named: name) }
  }

  /// Writes lines to a new file in the release's metadata directory.
  private func writeRecord(_ lines: [String], named name: String) throws(InstallerError) {
    let bytes = lines.flatMap { line -> [UInt8] in Array(line.utf8) + [ASCII.newline] }
    try tree.createFile(setDirectory + "/" + name, with: bytes, isDurable: false)
  }
}
