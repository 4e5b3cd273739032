internal import Bundles
internal import Digests
internal import InstallerCalls

/// AppArmor judges a file by its path after all links, which for a release's file is in that release's directory. So each rule
/// of each profile, also one that denies, gets a twin for the same path in the releases on the node.
struct Confinement {
  let tree: NodeTree
  let root: String
  let console: Console

  static let profiles: String = "etc/apparmor.d"
  /// Every profile includes this directory. The file is no release's: it has to name a release before that is active.
  static let tunable: String = profiles + "/tunables/etc.d/imagegen"

  /// The path itself, or one for it outside the profiles: their parser fails at a link that leads nowhere, whatever its name.
  static func pathOutsideProfiles(for path: String) -> String {
    guard path.hasPrefix(profiles + "/") else { return path }
    return "etc/" + String(decoding: path.utf8.dropFirst(4).map { $0 == 47 ? 45 : $0 }, as: UTF8.self)
  }

  /// The releases are named one by one. With a wildcard, an exact rule for a program would no longer win over a pattern, and
  /// the parser would refuse such profiles as libvirt's.
  static func text(for releases: [String]) -> String {
    let names: String = releases.joined(separator: ",")
    let files: String = "/" + NodePaths.release(releases.count > 1 ? "{\(names)}" : names) + "/files"
    return """
      # Written by imagegen-install: a rule for a path also holds for that path in these releases.
      alias / -> "\(files)/",
      # An alias misses rules that begin with a variable of several values.
      @{etc_ro}+="\(files)/etc/"
      @{etc_rw}+="\(files)/etc/"
      @{HOME}+="\(files)/@{HOMEDIRS}/*/" "\(files)/root/"

      """
  }

  /// Covers all releases on the node, so that no way back needs the parser. A node with apt gets the file also without
  /// AppArmor, as any package may bring that along.
  func extendRulesToReleases() throws(InstallerError) {
    let isWanted = try tree.find(Self.profiles) != nil || NodePackages(tree, root: root) != nil
    let releases = try tree.list(NodePaths.releases).filter {
      ReleaseTransaction.isReleaseDirectoryName($0) && !$0.hasSuffix(".stage")
    }
    guard isWanted else { return }
    let (loaded, broken): ([String], [String]) = try survey()
    for file in broken {
      console.log(
        .warning, "AppArmor cannot read \(file), so what that confines cannot read this release's files")
    }
    let former: [UInt8]? =
      try tree.find(Self.tunable) == nil ? nil : try tree.read(Self.tunable, limit: 1 << 20)
    try write(Array(Self.text(for: releases).utf8))
    do throws(InstallerError) {
      try load(loaded)
    } catch {
      // A profile that a boot cannot load would leave its program unconfined.
      try write(former)
      // Without a former file, no confined program relies on one.
      guard former == nil else { throw error }
      console.log(.warning, "\(error.message); what it confines cannot read this release's files")
    }
  }

  /// For when no release is left. The kernel keeps the twins until it loads the profiles again, and they lead nowhere.
  func removeReleaseRules() throws(InstallerError) { try write(nil) }

  /// Has the kernel take what a release has added to the profiles, as in /etc/apparmor.d/local.
  func reloadProfiles(includingBroken isStrict: Bool) throws(InstallerError) {
    let (loaded, broken): ([String], [String]) = try survey()
    try load(loaded + (isStrict ? broken : []))
  }

  private func write(_ text: [UInt8]?) throws(InstallerError) {
    if let text {
      try tree.makeDirectories(NodePaths.parent(of: Self.tunable))
      return try tree.replace(Self.tunable, with: text, mode: 0o644, owner: (0, 0))
    }
    for path in [Self.tunable, NodePaths.hiddenSibling(of: Self.tunable, kind: "new")]
    where try tree.hasDirectories(above: path) {
      try tree.remove(path)
    }
    for folder in NodePaths.ancestors(of: Self.tunable).dropFirst().reversed() {
      if try tree.find(folder)?.kind == .directory { try tree.removeEmptyFolder(folder) }
    }
  }

  private func survey() throws(InstallerError) -> (loaded: [String], broken: [String]) {
    guard root == "/" else { return ([], []) }
    let lines: [String] = try run(["survey"])
    let files = { (kind: String) -> [String] in
      lines.filter { $0.hasPrefix(kind) }.map { String($0.dropFirst(kind.utf8.count)) }
    }
    return (files("loaded "), files("broken "))
  }

  private func load(_ files: [String]) throws(InstallerError) {
    if !files.isEmpty { _ = try run(["load"] + files) }
  }

  private func run(_ words: [String]) throws(InstallerError) -> [String] {
    let run: NodeRun = tree.calls.run(
      ["sh", "-c", Resource.apparmor, "apparmor"] + words, input: [], outputLimit: 1 << 18,
      milliseconds: 1_800_000)
    let lines: [String] = run.output.split(separator: 10).map { String(decoding: $0, as: UTF8.self) }
    guard run.status != 0 else { return lines }
    let cause: String = lines.isEmpty ? "status \(run.status)" : lines.suffix(2).joined(separator: "; ")
    throw InstallerError(
      .missingFeature, "AppArmor cannot load its profiles: \(cause)",
      help: "correct that profile in /\(Self.profiles), or turn it off with `aa-disable`")
  }
}

extension InstalledRelease {
  /// Its files among AppArmor's profiles, each with its digest.
  var confinementFiles: [String] {
    manifest.files.filter { $0.path.hasPrefix(Confinement.profiles + "/") }.map {
      $0.path + " " + $0.digest.description
    }
  }
}
