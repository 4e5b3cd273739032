internal import Bundles
internal import InstallerCalls

/// A key of the profile may also be in its user's own file, where an installation or a provider has put it.
enum AuthorizedKeys {
  /// Makes comments of such lines. The release before still has the keys, so the way back needs nothing of this.
  static func revoke(_ logins: [BundleManifest.Login], in tree: NodeTree) throws(InstallerError) {
    for login in logins {
      for path in try paths(of: login.user, in: tree) { try revoke(login.key, in: path, tree) }
    }
  }

  /// Whether a line has the key without options, which would restrict it.
  static func hasUnrestrictedKey(for login: BundleManifest.Login, in tree: NodeTree) throws(InstallerError)
    -> Bool
  {
    for path in try paths(of: login.user, in: tree) {
      guard let place = try tree.resolved(path), try tree.status(place)?.kind == .file else { continue }
      for line in (try tree.read(place, limit: Accounts.fileSizeLimit) ?? []).split(separator: 10) {
        let words: [ArraySlice<UInt8>] = line.split { $0 <= 32 }
        if words.count > 1, words[0].first != 35, words[1].elementsEqual(login.key.utf8) { return true }
      }
    }
    return false
  }

  private static func paths(of user: String, in tree: NodeTree) throws(InstallerError) -> [String] {
    let accounts: Accounts = Accounts(
      passwd: try tree.read("etc/passwd", limit: Accounts.fileSizeLimit) ?? [], group: [])
    guard let entry = accounts.homeDirectory(of: user), let home = try tree.resolved(entry) else { return [] }
    return ["authorized_keys", "authorized_keys2"].map { "\(home)/.ssh/\($0)" }
  }

  private static func revoke(_ key: String, in path: String, _ tree: NodeTree) throws(InstallerError) {
    guard let place = try tree.resolved(path), let status = try tree.status(place), status.kind == .file,
      let text = try tree.read(place, limit: Accounts.fileSizeLimit)
    else { return }
    var bytes: [UInt8] = []
    for line in text.split(separator: 10, omittingEmptySubsequences: false) {
      let hasKey: Bool = line.split { $0 <= 32 }.contains { $0.elementsEqual(key.utf8) }
      bytes += (hasKey && line.first != 35 ? Array("# revoked by imagegen: ".utf8) : []) + line + [10]
    }
    bytes.removeLast()
    guard bytes != text else { return }
    // The user could have a link lead to any file.
    guard place == path else { throw InstallerError(failedTo: "revoke a key in", path: path, errno: .link) }
    try tree.replace(path, with: bytes, mode: status.mode & 0o777, owner: (status.owner, status.group))
  }
}
