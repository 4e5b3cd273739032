internal import Bundles
internal import Digests
internal import InstallerCalls

/// Makes the host's AppArmor profiles apply to the files of releases.
///
/// AppArmor matches a file by its resolved path, which for a release's file is in that release's directory. Every rule,
/// including those that deny, therefore gets an alias for the same path in each release on the node.
struct Confinement {
  static let profileDirectory: String = "etc/apparmor.d"
  /// The file with the aliases, in a directory that every profile includes.
  ///
  /// It belongs to no release, because it has to name a release before that becomes active.
  private static let aliasFile: String = profileDirectory + "/tunables/etc.d/imagegen"

  let tree: NodeTree
  let root: String
  let console: Console

  /// Maps a path such as `etc/apparmor.d/a` to `etc/apparmor.d-a`. A path outside that directory stays unchanged.
  ///
  /// AppArmor's parser fails at a dangling link in its directory, whatever the link's name.
  static func pathOutsideProfiles(for path: String) -> String {
    guard path.hasPrefix(profileDirectory + "/") else { return path }
    let prefix = "etc/"
    let name = path.utf8.dropFirst(prefix.utf8.count).map { $0 == ASCII.slash ? ASCII.hyphen : $0 }
    return prefix + String(decoding: name, as: UTF8.self)
  }

  /// Writes AppArmor aliases that apply the rules for each path to its copy in every release, and reloads the profiles.
  ///
  /// They cover all releases on the node, so that no rollback needs AppArmor's parser.
  ///
  /// A node with apt gets the aliases even without AppArmor, because any package may install it.
  func extendRulesToReleases() throws(InstallerError) {
    let needsAliases = try tree.find(Self.profileDirectory) != nil || NodePackages(tree, root: root) != nil
    let releaseIDs = try tree.list(NodePaths.releases).filter { name in
      ReleaseTransaction.isReleaseDirectoryName(name) && !name.hasSuffix(".stage")
    }
    guard needsAliases else { return }
    let profiles = try findEnforcedProfiles()
    for file in profiles.broken {
      console.log(
        .warning, "AppArmor cannot read \(file), so what that confines cannot read this release's files")
    }
    let previousAliases =
      try tree.find(Self.aliasFile) == nil ? nil : tree.read(Self.aliasFile, limit: 1 << 20)
    try writeAliasFile(Array(Self.aliasFileText(for: releaseIDs).utf8))
    do throws(InstallerError) {
      try loadProfiles(profiles.loaded)
    } catch {
      // The change is undone, because a profile that fails to load at boot would leave its program unconfined.
      if let previousAliases {
        try writeAliasFile(previousAliases)
        throw error
      }
      // There were no aliases before, so no confined program relies on them.
      try removeReleaseRules()
      console.log(.warning, "\(error.message); what it confines cannot read this release's files")
    }
  }

  /// Deletes the file with the releases' AppArmor aliases, and the directories that this leaves empty.
  ///
  /// The kernel keeps the aliases until it reloads the profiles, but they match nothing once the releases are gone.
  func removeReleaseRules() throws(InstallerError) {
    for path in [Self.aliasFile, NodePaths.hiddenSibling(of: Self.aliasFile, kind: "new")]
    where try tree.hasDirectories(above: path) {
      try tree.remove(path)
    }
    for directory in NodePaths.ancestors(of: Self.aliasFile).dropFirst().reversed() {
      if try tree.find(directory)?.kind == .directory { try tree.removeEmptyFolder(directory) }
    }
  }

  /// Reloads the enforced AppArmor profiles, so that a release's additions, as in /etc/apparmor.d/local, take effect.
  ///
  /// With `includingBroken`, a profile that the parser rejects is an error. Otherwise it is skipped.
  func reloadProfiles(includingBroken: Bool) throws(InstallerError) {
    let profiles = try findEnforcedProfiles()
    try loadProfiles(profiles.loaded + (includingBroken ? profiles.broken : []))
  }

  /// Returns the AppArmor aliases that map `/` to the directory of each release, listing the releases one by one.
  ///
  /// With a wildcard, an exact rule for a program would no longer win over a pattern, and the parser would reject profiles
  /// such as libvirt's.
  private static func aliasFileText(for releaseIDs: [String]) -> String {
    let names = releaseIDs.joined(separator: ",")
    let files = "/" + NodePaths.release(releaseIDs.count > 1 ? "{\(names)}" : names) + "/files"
    return """
      # Written by imagegen-install: a rule for a path also holds for that path in these releases.
      alias / -> "\(files)/",
      # An alias misses rules that begin with a variable of several values.
      @{etc_ro}+="\(files)/etc/"
      @{etc_rw}+="\(files)/etc/"
      @{HOME}+="\(files)/@{HOMEDIRS}/*/" "\(files)/root/"

      """
  }

  private func writeAliasFile(_ content: [UInt8]) throws(InstallerError) {
    try tree.makeDirectories(NodePaths.parent(of: Self.aliasFile))
    try tree.replace(Self.aliasFile, with: content, mode: 0o644, owner: (0, 0))
  }

  /// Returns the files of the enforced AppArmor profiles, divided into those that the parser accepts and rejects.
  private func findEnforcedProfiles() throws(InstallerError) -> (loaded: [String], broken: [String]) {
    guard root == "/" else { return ([], []) }
    let lines = try runScript(arguments: ["survey"])
    func files(listedAfter prefix: String) -> [String] {
      lines.filter { $0.hasPrefix(prefix) }.map { String($0.dropFirst(prefix.utf8.count)) }
    }
    return (files(listedAfter: "loaded "), files(listedAfter: "broken "))
  }

  /// Loads the AppArmor profiles in the given files into the kernel.
  private func loadProfiles(_ files: [String]) throws(InstallerError) {
    if !files.isEmpty { _ = try runScript(arguments: ["load"] + files) }
  }

  /// Runs apparmor.sh and returns the lines of its output. Throws if the script fails.
  private func runScript(arguments: [String]) throws(InstallerError) -> [String] {
    let result = tree.calls.run(
      ["sh", "-c", Resource.apparmor, "apparmor"] + arguments, input: [], outputLimit: 1 << 18,
      milliseconds: 1_800_000)
    let lines = result.outputLines
    guard result.status == 0 else {
      let cause = lines.isEmpty ? "status \(result.status)" : lines.suffix(2).joined(separator: "; ")
      throw InstallerError(
        .missingFeature, "AppArmor cannot load its profiles: \(cause)",
        help: "correct that profile in /\(Self.profileDirectory), or turn it off with `aa-disable`")
    }
    return lines
  }
}

extension InstalledRelease {
  /// The release's files in AppArmor's profile directory, each as `PATH DIGEST`.
  var confinementFiles: [String] {
    manifest.files
      .filter { $0.path.hasPrefix(Confinement.profileDirectory + "/") }
      .map { $0.path + " " + $0.digest.description }
  }
}
