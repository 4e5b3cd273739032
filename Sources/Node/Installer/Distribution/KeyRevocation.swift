internal import Bundles
internal import InstallerCalls

/// A key that leaves the profile may also be in its user's own file, where an installation or a provider has put it.
enum KeyRevocation {
  /// Makes comments of such lines. The release before still has the keys, so the way back needs nothing of this.
  static func run(_ logins: [BundleManifest.Login], in tree: NodeTree) throws(NodeFailure) {
    guard !logins.isEmpty else { return }
    let accounts: Accounts = Accounts(
      passwd: try tree.read("etc/passwd", limit: Accounts.fileLimit) ?? [], group: [])
    for login in logins {
      guard let entry = accounts.home(of: login.user), let home = try tree.resolved(entry) else { continue }
      for name in ["authorized_keys", "authorized_keys2"] {
        try revoke(login.key, in: "\(home)/.ssh/\(name)", tree)
      }
    }
  }

  private static func revoke(_ key: String, in path: String, _ tree: NodeTree) throws(NodeFailure) {
    guard let place = try tree.resolved(path), let status = try tree.status(place), status.kind == .file,
      let text = try tree.read(place, limit: Accounts.fileLimit)
    else { return }
    var bytes: [UInt8] = []
    for line in text.split(separator: 10, omittingEmptySubsequences: false) {
      let hasKey: Bool = line.split { $0 <= 32 }.contains { $0.elementsEqual(key.utf8) }
      bytes += (hasKey && line.first != 35 ? Array("# revoked by imagegen: ".utf8) : []) + line + [10]
    }
    bytes.removeLast()
    guard bytes != text else { return }
    // The user could have a link lead to any file.
    guard place == path else { throw NodeFailure("revoke a key in", path, .link) }
    try tree.replace(path, with: bytes, mode: status.mode & 0o777, owner: (status.owner, status.group))
  }
}
