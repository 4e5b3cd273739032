internal import Bundles
internal import InstallerCalls

/// The packages of the running system. apt and dpkg do the work, through packages.sh.
struct NodePackages {
  private let tree: NodeTree

  /// The script's own records, and where it works.
  static let stateDirectory: String = "var/lib/imagegen/packages"
  static var enabledUnitsRecord: String { stateDirectory + "/units" }
  private static let work: String = "run/imagegen/apt"

  /// `nil` for a root that does not run, or has no apt.
  init?(_ tree: NodeTree, root: String) {
    guard root == "/",
      (ignoringIOErrors { () throws(InstallerError) in try tree.resolved("usr/bin/apt-get") } ?? nil) != nil
    else { return nil }
    self.tree = tree
  }

  /// Whether a run was cut off before it had disabled what its packages enable.
  var hasInterruptedInstallation: Bool {
    (ignoringIOErrors { () throws(InstallerError) in try tree.status(Self.stateDirectory + "/before") } ?? nil)
      != nil
  }

  func findMissing(among names: [String]) throws(InstallerError) -> [String] { try answer("missing", names) }

  /// What apt would do to install packages, as far as its lists tell. They are read again before it does.
  struct Forecast {
    var dependencies: [String] = []
    var removals: [String] = []
    /// Why apt cannot tell.
    var errorMessage: String?
  }

  func simulateInstallation(of names: [String]) -> Forecast {
    guard !names.isEmpty else { return Forecast() }
    let result: NodeRun = run(["simulate", "--"] + names, seconds: 120)
    guard result.status == 0 else { return Forecast(errorMessage: Self.cause(of: result)) }
    let packages = { (step: String) -> [String] in
      Self.lines(of: result).filter { $0.hasPrefix(step) }.map { String($0.dropFirst(5)) }.sorted()
    }
    return Forecast(
      dependencies: packages("Inst ").filter { !names.contains($0) }, removals: packages("Remv "))
  }

  static func conflictError(removing packages: [String], toInstall names: [String]) -> InstallerError {
    let list: String = packages.joined(separator: ", ")
    return InstallerError(
      rule: .package, "apt cannot install \(names.joined(separator: ", ")) without removing \(list)",
      help: "to allow that, add `replaces-packages: [\(list)]` beside `packages` in the profile")
  }

  /// Those of the files that are as their packages have made them. One that cannot be judged counts as edited.
  func findPristineFiles(among paths: [String]) -> Set<String> {
    guard !paths.isEmpty else { return [] }
    let result: NodeRun = run(["pristine"] + paths.map { "/" + $0 }, seconds: 120)
    return Set(Self.lines(of: result).map { String($0.dropFirst()) })
  }

  /// The packages whose upgrade may restart the units of these files.
  func findPackages(restartingUnitsAt paths: [String]) throws(InstallerError) -> [String] {
    Set(try answer("restarters", paths.map { "/" + $0 })).filter(Self.isValidName).sorted()
  }

  /// The links with which these packages had enabled units, by path.
  func enablingLinks(of names: [String]) -> [String: String] {
    var links: [String: String] = [:]
    for words in tree.readWords(in: Self.enabledUnitsRecord)
    where words.count == 3 && names.contains(words[2]) {
      links[words[0]] = words[1]
    }
    return links
  }

  /// A release's sources of apt, by the name of the file.
  typealias Sources = [(name: String, text: [UInt8])]

  func install(_ names: [String], for manifest: BundleManifest, sources: Sources) throws(InstallerError) {
    let paths: [String] =
      manifest.files.map { $0.path } + manifest.host.madeFiles + manifest.secrets.map { $0.path }
    try prepare(sources)
    try write(manifest.host.removable.filter(Self.isValidName), to: "removable")
    try write(paths.filter { !$0.hasPrefix("etc/") }.map { "/" + $0 }, to: "paths")
    let result: NodeRun = run(["in_unit", "install"] + names, seconds: 3600)
    guard result.status != 0 else { return }
    let conflicts: [String] = tree.readWords(in: Self.work + "/conflicts").flatMap { $0 }
    guard conflicts.isEmpty else { throw Self.conflictError(removing: conflicts.sorted(), toInstall: names) }
    throw failure(
      result, toDo: names.isEmpty ? "read the repositories" : "install " + names.joined(separator: ", "))
  }

  /// The units that a boot has started after an interrupted run, and that the last `install` could not stop.
  var unstoppedUnits: [String] { tree.readWords(in: Self.work + "/unstopped").flatMap { $0 } }

  /// Refuses sources that apt could not read beside the host's own. A package's script may add one of those at any time.
  func validateSources(_ sources: Sources) throws(InstallerError) {
    guard !sources.isEmpty else { return }
    try prepare(sources, keepsLog: true)
    let result: NodeRun = run(["sources"], seconds: 120)
    guard result.status != 0 else { return }
    let file: String? = Self.lines(of: result).dropFirst().first
    throw InstallerError(
      rule: .package,
      (file.map { "\($0) conflicts with a repository of the release" } ?? "apt cannot read its sources")
        + ": " + Self.cause(of: result),
      help: file.map { "remove that source from \($0) on the node, or the repository from `repositories`" }
        ?? "correct the sources in /etc/apt on the node, or `repositories`")
  }

  func upgrade() throws(InstallerError) -> UpgradeResult {
    try prepare([])
    let run: NodeRun = run(["in_unit", "upgrade"], seconds: 3600)
    guard run.status == 0 else { throw failure(run, toDo: "upgrade") }
    var result: UpgradeResult = UpgradeResult()
    for words in tree.readWords(in: Self.work + "/result") where words.count > 1 {
      guard words[0] != "unread", words.count > 2 else {
        result.unread.append(words[1])
        continue
      }
      let package: UpgradeResult.Package = .init(
        name: words[1], from: words.dropFirst(3).first, to: words[2], isHeld: words[0] == "held")
      if words[0] == "upgraded" { result.upgraded.append(package) } else { result.keptBack.append(package) }
    }
    return result
  }

  /// Keeps the packages of the active release from `apt-get autoremove`. Those that were automatic before become so again when
  /// it no longer names them.
  func markPackagesAsManual(for manifest: BundleManifest?) throws(InstallerError) {
    let tools: [String] = (manifest?.commands ?? []).compactMap { BundleManifest.HostChanges.tools[$0] }
    let names: [String] = (manifest?.host.packages ?? []).filter(Self.isValidName) + tools
    guard !names.isEmpty || !records("claimed").isEmpty else { return }
    let result: NodeRun = run(["claim"] + names, seconds: 120)
    guard result.status != 0 else { return }
    throw InstallerError(
      rule: .package, "apt cannot mark the packages of the release: " + Self.cause(of: result))
  }

  /// Marks as automatically installed what imagegen has installed, and none of these releases has.
  func markPackagesAsAutomatic(notUsedBy releases: [BundleManifest]) {
    let wanted: [String] = releases.flatMap { $0.host.packages } + BundleManifest.HostChanges.tools.values
    let names: [String] = records("installed").flatMap { $0 }.filter { !wanted.contains($0) }
    if !names.isEmpty { _ = run(["forget"] + names, seconds: 120) }
  }

  /// Debian Policy 5.6.1. The script's words are not quoted.
  static func isValidName(_ text: String) -> Bool {
    text.utf8.count > 1 && text.utf8.first ?? 0 >= 48 && text.utf8.last != 45
      && text.utf8.allSatisfy {
        (48...57).contains($0) || (97...122).contains($0) || $0 == 43 || $0 == 45 || $0 == 46
      }
  }

  private func prepare(_ sources: Sources, keepsLog: Bool = false) throws(InstallerError) {
    // A unit that an interrupted run has left behind still works in this directory.
    while ServiceManager(calls: tree.calls, root: "/").state(of: "imagegen-packages.service") == "activating"
    {
      tree.calls.pause(milliseconds: 1000)
    }
    try tree.removeTree(keepsLog ? Self.work + "/sources" : Self.work)
    try tree.makeDirectories(Self.work + "/sources")
    try tree.writeVolatile(Resource.packages, to: Self.work + "/packages.sh")
    for (name, text) in sources {
      try tree.writeVolatile(String(decoding: text, as: UTF8.self), to: "\(Self.work)/sources/\(name)")
    }
  }

  private func write(_ lines: [String], to name: String) throws(InstallerError) {
    _ = try tree.writeVolatile(lines.map { $0 + "\n" }.joined(), to: Self.work + "/" + name)
  }

  private func failure(_ result: NodeRun, toDo what: String) -> InstallerError {
    // On a full disk, apt blames signatures, and the shell reports an I/O error.
    let shortage: InstallerError?? = ignoringIOErrors { () throws(InstallerError) in
      try DiskReserve(tree: tree).diskFullError(
        forFileCount: 256, in: ["var/lib", "var/cache", "usr", "tmp"])
    }
    if let error = shortage ?? nil {
      return error.replacing(message: "apt cannot \(what), and " + error.message)
    }
    return InstallerError(
      rule: .package, "apt cannot \(what): \(Self.cause(of: result))",
      help: "correct the profile or the node (its /\(Self.work)/log has apt's output)")
  }

  private func answer(_ verb: String, _ words: [String]) throws(InstallerError) -> [String] {
    guard !words.isEmpty else { return [] }
    let result: NodeRun = run([verb] + words, seconds: 120)
    guard result.status != 0 else { return Self.lines(of: result) }
    throw InstallerError(
      rule: .package, "dpkg cannot list the installed packages: " + Self.cause(of: result),
      help: "repair the node until `dpkg-query -W` works")
  }

  private static func lines(of result: NodeRun) -> [String] {
    result.output.split(separator: 10).map { String(decoding: $0, as: UTF8.self) }
  }

  private static func cause(of result: NodeRun) -> String {
    lines(of: result).first ?? "status \(result.status)"
  }

  private func run(_ words: [String], seconds: Int) -> NodeRun {
    tree.calls.run(
      ["sh", "-c", Resource.packages, "packages"] + words, input: [], outputLimit: 1 << 18,
      milliseconds: seconds * 1000)
  }

  private func records(_ name: String) -> [[String]] { tree.readWords(in: Self.stateDirectory + "/" + name) }
}
