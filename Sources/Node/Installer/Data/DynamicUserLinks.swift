internal import Bundles
internal import InstallerCalls

/// The links that systemd creates from /var/lib to the directories of dynamic users in /var/lib/private.
struct DynamicUserLinks {
  private static let statePrefix: String = "var/lib/"

  let tree: NodeTree

  /// Returns whether a directory in /var/lib contains links to dynamic users' directories, at any depth, and nothing else.
  func hasOnlyLinks(in path: String) throws(InstallerError) -> Bool {
    guard path.hasPrefix(Self.statePrefix), try tree.find(path)?.kind == .directory else { return false }
    let entries = try tree.list(path).map { path + "/" + $0 }
    for entry in entries where try !isPrivateLink(at: entry) {
      guard try hasOnlyLinks(in: entry) else { return false }
    }
    return !entries.isEmpty
  }

  /// Removes the links of previous dynamic users above and below a path, which would keep systemd from linking it.
  ///
  /// A link above the path stays if it is one of the given directories.
  func removeLinks(obstructing path: String, keeping directories: [DataDirectory]) throws(InstallerError) {
    for ancestor in NodePaths.ancestors(of: path) where !directories.contains(where: { $0.path == ancestor })
    {
      if try isPrivateLink(at: ancestor) { try tree.remove(ancestor) }
    }
    if try hasOnlyLinks(in: path) { try tree.removeTree(path) }
  }

  /// Returns whether a path is a link to its counterpart in /var/lib/private.
  private func isPrivateLink(at path: String) throws(InstallerError) -> Bool {
    guard try tree.find(path) != nil, let target = try tree.link(path) else { return false }
    return target.hasSuffix("private/" + path.dropFirst(Self.statePrefix.utf8.count))
  }
}
