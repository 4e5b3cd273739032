internal import Bundles
internal import InstallerCalls

/// Makes sure that the logins that a release adds and revokes take effect with the host's own settings of sshd.
struct LoginChange {
  private typealias HostChanges = BundleManifest.HostChanges

  let context: InstallerContext
  let old: InstalledRelease?
  let new: InstalledRelease

  private var tree: NodeTree { context.tree }

  /// Throws if sshd contradicts a new login, and comments revoked keys out in the files that the host has named.
  func run() throws(InstallerError) {
    let formerUsers = (old?.manifest.host.logins ?? []).map { $0.user }
    let addedUsers = Set(new.manifest.host.logins.map { $0.user }).subtracting(formerUsers).sorted()
    let revoked = old?.manifest.logins(notIn: new.manifest) ?? []
    guard !addedUsers.isEmpty || !revoked.isEmpty,
      context.serviceManager.state(of: HostChanges.sshUnit) == "active"
    else { return }
    let general = try SSHSettings(of: nil, in: tree)
    for user in addedUsers { try check(user, against: general) }
    for login in revoked { try revoke(login) }
  }

  private func check(_ user: String, against general: SSHSettings) throws(InstallerError) {
    let settings = try SSHSettings(of: user, in: tree)
    let keyFile = HostChanges.keyDirectory + "/%u"
    guard settings.keyFiles.contains(keyFile) else {
      throw Self.refusal(
        "sshd would not read the keys of \(user)",
        help:
          "add `Include /etc/ssh/sshd_config.d/*.conf` to sshd_config, or \(keyFile) to this user's AuthorizedKeysFile"
      )
    }
    let homeFile = ".ssh/authorized_keys"
    if settings.keyFiles.contains(homeFile), !general.keyFiles.contains(homeFile) {
      let files = (general.keyFiles.filter { $0 != "none" } + [keyFile]).joined(separator: " ")
      throw Self.refusal(
        "sshd would accept keys in the home directory of \(user), although the host has turned that off",
        help:
          "put the lines `Match User *` and `AuthorizedKeysFile \(files)` into /etc/ssh/sshd_config.d/00-central.conf"
      )
    }
    guard settings.restrictsAccounts else { return }
    let groups = try groups(of: user)
    if let setting = settings.setting(refusing: user, in: groups) {
      throw Self.refusal(
        "\(setting) of sshd would keep \(user) out",
        help: "change it so that it admits \(user), whose groups are \(groups.joined(separator: ", "))")
    }
  }

  private func groups(of user: String) throws(InstallerError) -> [String] {
    let result = tree.calls.run(
      ["id", "-Gn", "--", user], input: [], outputLimit: 1 << 16, milliseconds: 30_000)
    guard result.status == 0 else { throw Self.refusal("`id -Gn \(user)` fails", help: "create the account") }
    return String(decoding: result.output.dropLast(), as: UTF8.self).fields(separatedBy: ASCII.space)
  }

  /// Returns an error with its help in the message, which is all that a rollout shows of a failed switch.
  private static func refusal(_ reason: String, help: String) -> InstallerError {
    InstallerError(.rolledBack, reason + "; " + help)
  }

  /// Revokes a key in the user's files outside the home directory, except those that the release itself has.
  private func revoke(_ login: BundleManifest.Login) throws(InstallerError) {
    for pattern in try SSHSettings(of: login.user, in: tree).keyFiles {
      let parts = pattern.components(separatedBy: "%")
      guard parts.count > 1, parts.dropFirst().allSatisfy({ $0.hasPrefix("u") }),
        let path = (parts[0] + parts.dropFirst().map { login.user + $0.dropFirst() }.joined()).removingPrefix(
          "/"),
        !new.paths.contains(path)
      else { continue }
      try AuthorizedKeys.revokeKey(login.key, inFileAt: path, in: tree)
    }
  }
}
