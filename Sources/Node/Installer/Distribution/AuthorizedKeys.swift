internal import Bundles
internal import InstallerCalls

/// The users' own `authorized_keys` files, in which a system installation or a provider may have put a key of the profile.
enum AuthorizedKeys {
  /// Comments out the logins' SSH keys in their users' `authorized_keys` files.
  ///
  /// A rollback need not undo this, because the previous release still has the keys.
  static func revoke(_ logins: [BundleManifest.Login], in tree: NodeTree) throws(InstallerError) {
    for login in logins {
      for path in try keyFilePaths(of: login.user, in: tree) {
        try revokeKey(login.key, inFileAt: path, in: tree)
      }
    }
  }

  /// Returns whether the user's `authorized_keys` files have the login's SSH key without restricting options.
  static func hasUnrestrictedKey(
    for login: BundleManifest.Login, in tree: NodeTree
  ) throws(InstallerError) -> Bool {
    for path in try keyFilePaths(of: login.user, in: tree) {
      guard let resolvedPath = try tree.resolved(path), try tree.status(resolvedPath)?.kind == .file else {
        continue
      }
      let content = try tree.read(resolvedPath, limit: Accounts.fileSizeLimit) ?? []
      for line in content.split(separator: ASCII.newline) {
        let fields = line.split { $0 <= ASCII.space }
        guard fields.count > 1, fields[0].first != UInt8(ascii: "#") else { continue }
        if fields[1].elementsEqual(login.key.utf8) { return true }
      }
    }
    return false
  }

  /// Returns the paths at which sshd looks for a user's keys, or nothing if the user has no home directory.
  private static func keyFilePaths(of user: String, in tree: NodeTree) throws(InstallerError) -> [String] {
    let passwd = try tree.read("etc/passwd", limit: Accounts.fileSizeLimit) ?? []
    guard let home = Accounts(passwd: passwd, group: []).homeDirectory(of: user),
      let resolvedHome = try tree.resolved(home)
    else { return [] }
    return ["authorized_keys", "authorized_keys2"].map { "\(resolvedHome)/.ssh/\($0)" }
  }

  /// Comments out the lines of one file that contain a key. Throws if that would mean writing through a link.
  static func revokeKey(
    _ key: String, inFileAt path: String, in tree: NodeTree
  ) throws(InstallerError) {
    guard let resolvedPath = try tree.resolved(path),
      let status = try tree.status(resolvedPath), status.kind == .file,
      let content = try tree.read(resolvedPath, limit: Accounts.fileSizeLimit)
    else { return }
    var updated: [UInt8] = []
    for line in content.split(separator: ASCII.newline, omittingEmptySubsequences: false) {
      let hasKey = line.split { $0 <= ASCII.space }.contains { $0.elementsEqual(key.utf8) }
      if hasKey, line.first != UInt8(ascii: "#") { updated += Array("# revoked by imagegen: ".utf8) }
      updated += line
      updated.append(ASCII.newline)
    }
    updated.removeLast()
    guard updated != content else { return }
    // The user could point a link at any file.
    guard resolvedPath == path else {
      throw InstallerError(failedTo: "revoke a key in", path: path, errno: .link)
    }
    try tree.replace(path, with: updated, mode: status.mode & 0o777, owner: (status.owner, status.group))
  }
}
