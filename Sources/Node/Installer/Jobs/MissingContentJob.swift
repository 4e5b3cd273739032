internal import Bundles
internal import Digests
internal import InstallerCalls

/// `missing`: prints the digests from standard input for which no kept release has a file or a tree list.
///
/// It trusts the releases' lists, because staging reads the files anyway.
struct MissingContentJob {
  let context: InstallerContext

  func run() throws(InstallerError) {
    let requested = try readDigests()
    let keptBlobs = try context.releases.loadKeptBlobs()
    var missing = Set(requested)
    for release in keptBlobs.releases where !release.manifest.trees.isEmpty {
      let names = ignoringIOErrors { () throws(InstallerError) in
        try context.tree.list(NodePaths.lists(of: release.id))
      }
      let lists = (names ?? []).compactMap { SHA256Digest($0) }
      for digest in lists where missing.contains(digest) && keptBlobs.findList(withDigest: digest) != nil {
        missing.remove(digest)
      }
    }
    keptBlobs.forEachFile(withDigestIn: missing) { _, digest, _ in missing.remove(digest) }
    context.console.writeOutput(
      requested.filter(missing.contains).flatMap { Array($0.description.utf8) + [ASCII.newline] })
  }

  /// Reads a digest from each line of standard input.
  private func readDigests() throws(InstallerError) -> [SHA256Digest] {
    let input = try InputFile.read(InputFile.standardInput, limit: Int.max, calls: context.tree.calls)
    do throws(BundleError) {
      return try TreeList.parts(in: input)
    } catch {
      throw InstallerError(.usage, "standard input is not a list of SHA-256 digests, one on each line")
    }
  }
}
