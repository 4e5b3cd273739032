internal import Bundles
internal import InstallerCalls

/// Checks that the host can get a release's people, groups, links, absent paths and directories.
final class BaselineChecks: NodeCheck {
  private typealias Baseline = BundleManifest.HostBaseline

  private static let ordinaryUserIDs: ClosedRange<UInt32> = 1000...59999

  func run() throws(InstallerError) {
    let baseline = manifest.baseline
    if !baseline.people.isEmpty || !baseline.requiredGroups.isEmpty {
      let accounts = try Accounts(tree)
      for person in baseline.people { check(person, among: accounts) }
      for group in baseline.requiredGroups where accounts.groupID(named: group) == nil {
        addFinding(
          .account, "no group named '\(group)'", subject: group,
          help: "add the package that creates it, or name it in the `groups` of one of `access.users`")
      }
    }
    let activePaths = (active?.paths ?? []).union(active?.manifest.baseline.replacedPaths ?? [])
    for path in baseline.paths where !activePaths.contains(path) { try checkPlace(of: path) }
    if let zone = baseline.links[Baseline.timeZoneLink]?.removingPrefix("/") { try checkTimeZone(at: zone) }
  }

  private func checkTimeZone(at path: String) throws(InstallerError) {
    if let file = try tree.resolved(path), try tree.status(file)?.kind == .file { return }
    addFinding(
      .command, "the node has no time zone /\(path)",
      help: "choose one that `timedatectl list-timezones` prints")
  }

  // MARK: People

  private func check(_ person: BundleManifest.Person, among accounts: Accounts) {
    let name = person.name
    let renaming = "give the person another name"
    guard let userID = accounts.owner(named: name)?.user else {
      if let wanted = person.userID, let owner = accounts.name(ofUser: UInt32(clamping: wanted)) {
        refuse(
          name, "cannot get the uid \(wanted), which \(owner) has", help: "choose another `uid`, or remove it"
        )
      }
      return
    }
    // The account of a former admin has a low number too.
    if !Self.ordinaryUserIDs.contains(userID), !accounts.adminAccounts.contains(name) {
      return refuse(name, "is a system account", help: renaming)
    }
    if let wanted = person.userID, wanted != Int(userID) {
      refuse(
        name, "has the uid \(userID), and not \(wanted)", help: "remove `uid`, or write the account's number")
    }
    let isKnown = active?.manifest.baseline.people.contains { $0.name == name } ?? false
    if context.isRunningSystem, !isKnown, !person.isAdmin { checkSudo(of: name) }
  }

  /// Checks that sudo itself knows no rule for an account.
  private func checkSudo(of name: String) {
    let result = tree.calls.run(
      ["env", "LC_ALL=C", "sudo", "--list", "--other-user", name], input: [], outputLimit: 1 << 16,
      milliseconds: 30_000)
    let isMissing = result.status == 127
    guard !isMissing, !ByteMatcher.contains(result.output, subsequence: Array("is not allowed to run".utf8))
    else {
      return
    }
    guard result.status == 0 else {
      return refuse(
        name, "may have sudo, which does not answer", help: "run `sudo -l -U \(name)` on the node")
    }
    refuse(
      name, "already has sudo",
      help:
        "move the person to `access.admins`, or take sudo away first; a former admin needs a release without either entry"
    )
  }

  private func refuse(_ name: String, _ reason: String, help: String) {
    addFinding(.unfitAccount, "\(name) is in `access.users`, but \(reason)", help: help)
  }

  // MARK: Paths

  /// Checks what the host has at the path of a link, an absent file or a directory, and on the way there.
  private func checkPlace(of path: String) throws(InstallerError) {
    let replacedDirectories = ReplacedDirectories(tree, of: active)
    guard !replacedDirectories.isBehindLink(path) else { return }
    if path.hasPrefix(NodePaths.stateDirectory + "/") || path.hasPrefix(NodePaths.dataDirectory + "/") {
      return addFinding(.ownFolder, "this path is reserved for the installer", subject: path)
    }
    let isDirectory = manifest.baseline.directories.contains { $0.path == path }
    for directory in NodePaths.ancestors(of: path) + (isDirectory ? [path] : []) {
      guard let kind = try tree.status(directory)?.kind else { return }
      guard kind != .directory else { continue }
      if active?.manifest.baseline.links[directory] != nil { return }
      return addFinding(
        .ownFolder, "the release needs a directory here, but this is a link or a file", subject: directory,
        help: "name the path that the link leads to, or replace it with a directory")
    }
    guard !isDirectory, let kind = try tree.status(path)?.kind, kind != .link else { return }
    if kind == .file {
      let isMeant = manifest.baseline.absentPaths.contains(path) || path == Baseline.timeZoneLink
      if isMeant || context.findPackageManager()?.findPristineFiles(among: [path]).isEmpty == false { return }
    }
    addFinding(
      .foreignFile,
      "\(kind == .directory ? "a directory" : "a file") that does not come from a bundle is in the way",
      subject: path, help: "remove it, or use --skip ND040 to hide it until the entry goes")
  }
}
