internal import BundleReading
internal import Bundles
internal import InstallerCalls

extension Session {
  func warnOfData(abandonedBy bundle: OpenBundle, after old: InstalledRelease?) throws(Refusal) {
    guard old != nil, !bundle.isHead else { return }
    let texts = try directoryTexts(of: bundle)
    warnOfData(abandonedBy: bundle.manifest, after: old) { texts[$0] }
  }

  /// Warns about each directory with data that has a service in the old release and none in the new one.
  func warnOfData(abandonedBy new: BundleManifest, after old: InstalledRelease?, text: (String) -> [UInt8]?) {
    guard let old else { return }
    let former = DataDirectory.dataPaths(of: old.manifest) { old.text(of: $0, in: tree) }
    guard !former.isEmpty else { return }
    let staying = DataDirectory.paths(of: new, text: text)
    for path in former where !staying.contains(path) {
      let isStillWritten = new.files.contains { file in
        file.path.hasPrefix(Places.units)
          && UnitText.writablePaths(in: text(file.path) ?? []).contains { path.isPath(within: $0) }
      }
      guard !isStillWritten, mayHaveFiles(in: path) else { continue }
      console.warn(
        Refusal(
          .layout, "this release leaves the data in \(path) without a service",
          help:
            "it stays on the disk, but no backup saves it; if its service was renamed or moved, bring it along"
        ))
    }
  }

  /// A directory that cannot be read may have files. That must not stop a rollback.
  private func mayHaveFiles(in path: String) -> Bool {
    do throws(NodeFailure) {
      guard let place = try tree.dataPlace(String(path.dropFirst())) else { return false }
      return try tree.hasFile(at: place)
    } catch {
      return true
    }
  }
}
