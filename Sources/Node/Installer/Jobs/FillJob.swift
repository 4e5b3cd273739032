internal import Bundles
internal import InstallerCalls

/// `fill`: renders files of the active release. It takes no lock, because a unit runs it while the installer waits.
struct FillJob {
  let context: InstallerContext
  /// The absolute paths of the files.
  let paths: [String]

  /// Writes the files at `paths` from their templates and secrets. Throws if the active release lacks a template.
  func run() throws(InstallerError) {
    let release = try context.releases.requireActive()
    let renderedPaths = release.manifest.host.madeFiles.map { "/" + $0 }
    if let unknown = paths.first(where: { !renderedPaths.contains($0) }) {
      throw InstallerError(.layout, "\(release.title) does not make \(unknown)")
    }
    DiskReserve(tree: context.tree).enable()
    let relativePaths = paths.map { String($0.dropFirst()) }
    try RenderedFiles(tree: context.tree, release: release).render(relativePaths, isFinal: true)
  }
}
