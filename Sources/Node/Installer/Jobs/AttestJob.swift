internal import Bundles
internal import Encodings
internal import InstallerCalls

/// `attest`: shows how the node differs from the signed release.
struct AttestJob {
  private static let addedFileLimit: Int = 1000

  let context: InstallerContext

  private var console: Console { context.console }

  /// Reports the changed and added files, and returns `.layout` if anything differs from the release.
  func run() throws(InstallerError) -> ExitCode {
    let release = try context.releases.requireActive()
    let integrity = ReleaseIntegrity(of: release, in: context)
    let differences = try integrity.findDifferences()
    for difference in differences {
      console.report(InstallerError(rule: .edit, difference.reason, subject: "/" + difference.path))
    }
    do throws(InstallerError) {
      try integrity.requireTrusted()
    } catch {
      console.log(.warning, "this node would no longer take the active release: \(error.message)")
    }
    let writtenPaths = try WrittenFiles(in: context.tree, of: release).paths
    let addedPaths = writtenPaths.prefix(Self.addedFileLimit).map { "/" + $0 }
    if context.options.isJSON {
      let statement = DriftStatement(
        differences: differences.map { .init(path: "/" + $0.path, what: $0.reason) }, added: addedPaths)
      let date = Timestamp(secondsSince1970: context.tree.calls.seconds()).text
      console.printResult(
        statement.json(node: release.manifest.target.node, digest: release.digest, date: date))
    } else {
      for path in addedPaths { console.printResult("added on this node, and kept: " + path) }
      if differences.isEmpty { console.printResult("all files match the signed release") }
    }
    return differences.isEmpty ? .done : .layout
  }
}
