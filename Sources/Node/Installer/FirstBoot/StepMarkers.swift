internal import Bundles
internal import Encodings
internal import InstallerCalls

/// The hidden files that record which first-boot steps are complete.
///
/// Each contains the time of completion in ISO 8601 format, as `date -Iseconds` writes it.
struct StepMarkers {
  let tree: NodeTree
  let directory: String

  /// Returns whether the file `.NAME`, which records that a first-boot step is complete, exists.
  func contains(_ name: String) throws(InstallerError) -> Bool {
    for ancestor in NodePaths.ancestors(of: directory) + [directory] where try tree.status(ancestor) == nil {
      return false
    }
    return try tree.status("\(directory)/.\(name)") != nil
  }

  /// Records that a first-boot step is complete, by writing the current time to the file `.NAME`.
  func create(_ name: String) throws(InstallerError) {
    let line = Timestamp(secondsSince1970: tree.calls.seconds()).withOffset + "\n"
    try writeFile(named: "." + name, content: Array(line.utf8), mode: 0o644)
  }

  /// Writes a file into the markers' directory, so that a crash leaves either all of it or nothing.
  func writeFile(named name: String, content: [UInt8], mode: UInt32) throws(InstallerError) {
    // Other steps may be creating the same directories.
    for created in try tree.makeDirectories(directory) { try tree.sync(NodePaths.parent(of: created)) }
    try tree.writeAtomically(content, to: "\(directory)/\(name)", mode: mode, isDurable: true)
  }

  /// Returns the time at which a first-boot step was completed, or `nil` if its file `.NAME` does not exist.
  func readTimestamp(of name: String) throws(InstallerError) -> String? {
    guard try contains(name) else { return nil }
    let bytes = try tree.read("\(directory)/.\(name)", limit: 256) ?? []
    return String(decoding: bytes.filter { $0 > ASCII.space }, as: UTF8.self)
  }
}
