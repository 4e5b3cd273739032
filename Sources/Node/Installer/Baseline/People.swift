internal import Bundles
internal import InstallerCalls

/// Creates the accounts of a release's people, and grants and revokes their groups.
///
/// It uses useradd(8), because systemd-sysusers only chooses the user IDs of system accounts.
struct People {
  let context: InstallerContext

  private var tree: NodeTree { context.tree }

  /// Creates the missing accounts and groups. They stay when the release goes, because files may belong to them.
  func createAccounts(of manifest: BundleManifest) throws(InstallerError) {
    let people = manifest.baseline.people
    // The numbers that the profile names are taken first.
    for person in people.filter({ $0.userID != nil }) + people.filter({ $0.userID == nil }) {
      let accounts = try Accounts(tree)
      guard accounts.owner(named: person.name) == nil else { continue }
      // A group that only happens to have this name may grant rights.
      let groupOption = accounts.groupID(named: person.name) == nil ? "--user-group" : "--no-user-group"
      // Unlike a locked password, `*` lets sshd accept keys with any of its settings.
      let options = [
        groupOption, "--create-home", "--key", "HOME_MODE=0700", "--shell", "/bin/bash", "--password", "*",
      ]
      try run(
        "/usr/sbin/useradd", options + (person.userID.map { ["--uid", String($0)] } ?? []), on: person.name)
    }
    for group in Set(people.flatMap { $0.groups }).sorted()
    where try Accounts(tree).groupID(named: group) == nil {
      try run("/usr/sbin/groupadd", ["--system"], on: group)
    }
  }

  /// Grants the memberships that a release names, and revokes those that only earlier ones had granted.
  ///
  /// A membership that the host had before is not recorded, and so stays.
  func updateGroups(for release: InstalledRelease?) throws(InstallerError) {
    let wanted = (release?.manifest.baseline.people ?? []).flatMap { person in
      person.groups.map { "\(person.name) \($0)" }
    }
    let recorded = try tree.readLines(in: NodePaths.grantedGroups) ?? []
    guard !wanted.isEmpty || !recorded.isEmpty else { return }
    let accounts = try Accounts(tree)
    let isMember = { (membership: String) -> Bool in
      let names = membership.fields(separatedBy: ASCII.space)
      return names.count == 2
        && accounts.groupID(named: names[1]).map { accounts.members(ofGroup: $0).contains(names[0]) } == true
    }
    for membership in recorded where !wanted.contains(membership) && isMember(membership) {
      try change(membership, with: "--delete")
    }
    let missing = wanted.filter { !isMember($0) }
    let granted = wanted.filter { recorded.contains($0) || missing.contains($0) }
    if granted != recorded { try tree.writeRecord(granted, in: NodePaths.grantedGroups) }
    for membership in missing { try change(membership, with: "--add") }
  }

  /// Adds or deletes a membership, which has the form `USER GROUP`.
  private func change(_ membership: String, with option: String) throws(InstallerError) {
    let names = membership.fields(separatedBy: ASCII.space)
    try run("/usr/bin/gpasswd", [option, names[0]], on: names[1])
  }

  private func run(_ program: String, _ options: [String], on name: String) throws(InstallerError) {
    let root = context.options.root
    let absoluteRoot = root.hasPrefix("/") ? root : tree.calls.workingDirectory() + "/" + root
    let rootOptions = context.isRunningSystem ? [] : ["--root", absoluteRoot]
    let command = [program] + rootOptions + options + ["--", name]
    let status = tree.calls.run(command, input: [], outputLimit: 0, milliseconds: 60_000).status
    guard status == 0 else {
      throw InstallerError(
        rule: .account, "`\(command.joined(separator: " "))` exited with status \(status)",
        help: "run that command on the node to see why")
    }
  }
}
