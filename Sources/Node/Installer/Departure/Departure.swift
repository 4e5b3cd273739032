internal import Bundles
internal import InstallerCalls

/// The record of how far `remove` or `eject` has come.
///
/// A departure cannot be rolled back. Each of its steps can be repeated, and nothing else changes the node until it ends.
struct Departure {
  let kind: DeparturePlan.Kind
  /// Whether the rendered files are gone. Later, one could not be told from a file of the host that has returned.
  var hasRemovedRenderedFiles: Bool = false
  /// The files that let the operator log in, and therefore go last.
  var loginFiles: [String] = []

  /// Returns the progress of an unfinished `remove` or `eject`, if there is one.
  static func load(from tree: NodeTree) throws(InstallerError) -> Departure? {
    guard let lines = try tree.readLines(in: DeparturePlan.marker) else { return nil }
    guard lines.count > 1, let kind = DeparturePlan.Kind(rawValue: lines[0]) else {
      throw InstallerError(failedTo: "understand", path: DeparturePlan.marker, errno: .notUnderstood)
    }
    return Departure(
      kind: kind, hasRemovedRenderedFiles: lines[1] == "cleared", loginFiles: Array(lines.dropFirst(2)))
  }

  /// Throws if a `remove` or `eject` is unfinished, unless it is of the allowed kind.
  static func requireNone(in tree: NodeTree, except allowedKind: DeparturePlan.Kind?) throws(InstallerError) {
    guard let kind = try load(from: tree)?.kind, kind != allowedKind else { return }
    let command = kind.rawValue
    throw InstallerError(
      .layout, "`\(command)` has begun on this node, and was interrupted",
      help: "finish it with imagegen's `\(command)`, or with `imagegen-install \(command)` on the node")
  }

  /// Saves the progress on the node, so that an interrupted `remove` or `eject` can resume.
  func write(to tree: NodeTree) throws(InstallerError) {
    try tree.writeRecord(
      [kind.rawValue, hasRemovedRenderedFiles ? "cleared" : "begun"] + loginFiles, in: DeparturePlan.marker)
  }
}
