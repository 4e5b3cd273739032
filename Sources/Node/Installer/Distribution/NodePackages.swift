internal import Bundles
internal import InstallerCalls

/// Queries and changes the packages of the running system. apt and dpkg do the work, through packages.sh.
struct NodePackages {
  /// A release's source files for apt, each with its file name.
  typealias Sources = [(name: String, text: [UInt8])]

  /// The side effects of an installation according to apt's current lists, which a real installation refreshes first.
  struct Forecast {
    var dependencies: [String] = []
    var removals: [String] = []
    /// The reason why apt could not simulate the installation.
    var errorMessage: String?
  }

  /// The directory with the script's records.
  static let stateDirectory: String = "var/lib/imagegen/packages"
  /// The record of the units that packages had enabled, with lines of the form `LINK TARGET PACKAGE`.
  static var enabledUnitsRecord: String { stateDirectory + "/units" }
  private static let workDirectory: String = "run/imagegen/apt"

  private let tree: NodeTree

  /// Creates access to the packages, or returns `nil` if the root is not the running system or has no apt.
  init?(_ tree: NodeTree, root: String) {
    guard root == "/" else { return nil }
    let hasApt = ignoringIOErrors { () throws(InstallerError) in try tree.resolved("usr/bin/apt-get") != nil }
    guard hasApt == true else { return nil }
    self.tree = tree
  }

  // MARK: Queries

  /// Whether an installation was interrupted before it had disabled the units that its packages enable.
  var hasInterruptedInstallation: Bool {
    let hasMarker = ignoringIOErrors { () throws(InstallerError) in
      try tree.status(Self.stateDirectory + "/before") != nil
    }
    return hasMarker ?? false
  }

  /// The units that a boot has started after an interrupted installation, and that the last `install` could not stop.
  var unstoppedUnits: [String] { readNames(in: Self.workDirectory + "/unstopped") }

  /// Returns whether a text is a package name under Debian Policy 5.6.1. packages.sh uses names without quoting them.
  static func isValidName(_ text: String) -> Bool {
    let bytes = text.utf8
    guard bytes.count > 1, isLowercaseOrDigit(bytes.first ?? 0), bytes.last != ASCII.hyphen else {
      return false
    }
    return bytes.allSatisfy { byte in
      isLowercaseOrDigit(byte) || byte == UInt8(ascii: "+") || byte == ASCII.hyphen || byte == ASCII.dot
    }
  }

  private static func isLowercaseOrDigit(_ byte: UInt8) -> Bool {
    ASCII.isDigit(byte) || (UInt8(ascii: "a")...UInt8(ascii: "z")).contains(byte)
  }

  /// Returns the packages that are neither installed nor provided by an installed one.
  func findMissing(among names: [String]) throws(InstallerError) -> [String] {
    try runQuery("missing", arguments: names)
  }

  /// Returns the other packages that apt would install and remove in order to install the given ones.
  func simulateInstallation(of names: [String]) -> Forecast {
    guard !names.isEmpty else { return Forecast() }
    let result = runScript(arguments: ["simulate", "--"] + names)
    guard result.status == 0 else { return Forecast(errorMessage: Self.errorMessage(of: result)) }
    func packages(listedAfter prefix: String) -> [String] {
      result.outputLines.filter { $0.hasPrefix(prefix) }.map { String($0.dropFirst(prefix.utf8.count)) }
        .sorted()
    }
    return Forecast(
      dependencies: packages(listedAfter: "Inst ").filter { !names.contains($0) },
      removals: packages(listedAfter: "Remv "))
  }

  /// Returns the files that are unchanged since a package created them. A file that cannot be checked counts as edited.
  func findPristineFiles(among paths: [String]) -> Set<String> {
    guard !paths.isEmpty else { return [] }
    let result = runScript(arguments: ["pristine"] + paths.map { "/" + $0 })
    return Set(result.outputLines.map { String($0.dropFirst()) })
  }

  /// Returns the sorted packages whose upgrade may restart the units that the given files define.
  func findPackages(restartingUnitsAt paths: [String]) throws(InstallerError) -> [String] {
    Set(try runQuery("restarters", arguments: paths.map { "/" + $0 })).filter(Self.isValidName).sorted()
  }

  /// Returns the links with which the packages had enabled units, as targets by the link's path.
  func enablingLinks(of packages: [String]) -> [String: String] {
    var links: [String: String] = [:]
    for fields in tree.readWords(in: Self.enabledUnitsRecord)
    where fields.count == 3 && packages.contains(fields[2]) {
      links[fields[0]] = fields[1]
    }
    return links
  }

  /// Throws if apt cannot read the sources together with the host's own, to which a package's script may add at any time.
  func validateSources(_ sources: Sources) throws(InstallerError) {
    guard !sources.isEmpty else { return }
    try prepareWorkDirectory(with: sources, keepingLog: true)
    let result = runScript(arguments: ["sources"])
    if result.status == 0 { return }
    let cause = Self.errorMessage(of: result)
    guard let hostFile = result.outputLines.dropFirst().first else {
      throw InstallerError(
        rule: .package, "apt cannot read its sources: " + cause,
        help: "correct the sources in /etc/apt on the node, or `repositories`")
    }
    throw InstallerError(
      rule: .package, "\(hostFile) conflicts with a repository of the release: " + cause,
      help: "remove that source from \(hostFile) on the node, or the repository from `repositories`")
  }

  // MARK: Changes

  /// Installs packages from a release's apt sources. Throws if apt would remove one that `replaces-packages` omits.
  func install(_ names: [String], for manifest: BundleManifest, sources: Sources) throws(InstallerError) {
    let paths = manifest.files.map { $0.path } + manifest.host.madeFiles + manifest.secrets.map { $0.path }
    try prepareWorkDirectory(with: sources)
    try writeWorkFile(named: "removable", lines: manifest.host.removable.filter(Self.isValidName))
    try writeWorkFile(named: "paths", lines: paths.filter { !$0.hasPrefix("etc/") }.map { "/" + $0 })
    let result = runScript(arguments: ["in_unit", "install"] + names, timeoutSeconds: 3600)
    if result.status == 0 { return }
    let conflicts = readNames(in: Self.workDirectory + "/conflicts")
    guard conflicts.isEmpty else { throw Self.conflictError(removing: conflicts.sorted(), toInstall: names) }
    let operation = names.isEmpty ? "read the repositories" : "install " + names.joined(separator: ", ")
    throw makeAptError(failedTo: operation, result: result)
  }

  /// Upgrades the node's packages. Returns which were upgraded or kept back, and which repositories could not be read.
  func upgrade() throws(InstallerError) -> UpgradeResult {
    try prepareWorkDirectory(with: [])
    let result = runScript(arguments: ["in_unit", "upgrade"], timeoutSeconds: 3600)
    guard result.status == 0 else { throw makeAptError(failedTo: "upgrade", result: result) }
    return readUpgradeResult()
  }

  /// Marks a release's packages as manually installed, which protects them from `apt-get autoremove`.
  ///
  /// Packages that were automatic before become so again once the release no longer names them.
  func markPackagesAsManual(for manifest: BundleManifest?) throws(InstallerError) {
    let tools = (manifest?.commands ?? []).compactMap { BundleManifest.HostChanges.tools[$0] }
    let names = (manifest?.host.packages ?? []).filter(Self.isValidName) + tools
    guard !names.isEmpty || !tree.readWords(in: Self.stateDirectory + "/claimed").isEmpty else { return }
    let result = runScript(arguments: ["claim"] + names)
    guard result.status == 0 else {
      throw InstallerError(
        rule: .package, "apt cannot mark the packages of the release: " + Self.errorMessage(of: result))
    }
  }

  /// Lets `apt-get autoremove` take the packages that imagegen has installed and that none of the releases names.
  func markPackagesAsAutomatic(notUsedBy releases: [BundleManifest]) {
    let used: [String] = releases.flatMap { $0.host.packages } + BundleManifest.HostChanges.tools.values
    let unused = readNames(in: Self.stateDirectory + "/installed").filter { !used.contains($0) }
    if !unused.isEmpty { _ = runScript(arguments: ["forget"] + unused) }
  }

  // MARK: Errors

  /// Returns the error for packages that apt can install only by removing others.
  static func conflictError(removing conflicts: [String], toInstall names: [String]) -> InstallerError {
    let list = conflicts.joined(separator: ", ")
    return InstallerError(
      rule: .package, "apt cannot install \(names.joined(separator: ", ")) without removing \(list)",
      help: "to allow that, add `replaces-packages: [\(list)]` beside `packages` in the profile")
  }

  /// Returns the error for a failed run of apt. If a disk is full, it reports that instead of apt's message.
  private func makeAptError(failedTo operation: String, result: NodeRun) -> InstallerError {
    // On a full disk, apt blames signatures, and the shell reports an I/O error.
    let diskFullError = ignoringIOErrors { () throws(InstallerError) in
      try DiskReserve(tree: tree).diskFullError(
        forFileCount: 256, in: ["var/lib", "var/cache", "usr", "tmp"])
    }
    if let error = diskFullError ?? nil {
      return error.replacing(message: "apt cannot \(operation), and " + error.message)
    }
    return InstallerError(
      rule: .package, "apt cannot \(operation): \(Self.errorMessage(of: result))",
      help: "correct the profile or the node (its /\(Self.workDirectory)/log has apt's output)")
  }

  /// Returns the first line that a failed script printed, or else its exit status.
  private static func errorMessage(of result: NodeRun) -> String {
    result.outputLines.first ?? "status \(result.status)"
  }

  // MARK: The script

  /// Clears /run/imagegen/apt, and writes packages.sh and the given apt sources into it.
  ///
  /// With `keepingLog`, it clears only the previous sources.
  private func prepareWorkDirectory(with sources: Sources, keepingLog: Bool = false) throws(InstallerError) {
    // The unit of an interrupted run may still be using the directory.
    while ServiceManager(calls: tree.calls, root: "/").state(of: "imagegen-packages.service") == "activating"
    {
      tree.calls.pause(milliseconds: 1000)
    }
    let sourcesDirectory = Self.workDirectory + "/sources"
    try tree.removeTree(keepingLog ? sourcesDirectory : Self.workDirectory)
    try tree.makeDirectories(sourcesDirectory)
    try tree.writeVolatile(Resource.packages, to: Self.workDirectory + "/packages.sh")
    for (name, text) in sources {
      try tree.writeVolatile(String(decoding: text, as: UTF8.self), to: sourcesDirectory + "/" + name)
    }
  }

  /// Writes an input file for packages.sh into /run/imagegen/apt.
  private func writeWorkFile(named name: String, lines: [String]) throws(InstallerError) {
    try tree.writeVolatile(lines.map { $0 + "\n" }.joined(), to: Self.workDirectory + "/" + name)
  }

  /// Returns all words in a file of package or unit names, or nothing if it cannot be read.
  private func readNames(in path: String) -> [String] { tree.readWords(in: path).flatMap { $0 } }

  /// Parses the file that an upgrade leaves, whose lines are `upgraded|kept|held PACKAGE NEW [OLD]` or `unread URL`.
  private func readUpgradeResult() -> UpgradeResult {
    var result = UpgradeResult()
    for fields in tree.readWords(in: Self.workDirectory + "/result") where fields.count > 1 {
      let outcome = fields[0]
      guard outcome != "unread", fields.count > 2 else {
        result.unread.append(fields[1])
        continue
      }
      let package = UpgradeResult.Package(
        name: fields[1], from: fields.dropFirst(3).first, to: fields[2], isHeld: outcome == "held")
      if outcome == "upgraded" {
        result.upgraded.append(package)
      } else {
        result.keptBack.append(package)
      }
    }
    return result
  }

  /// Runs an action of packages.sh that queries dpkg, and returns its lines. Without arguments, it runs nothing.
  private func runQuery(_ action: String, arguments: [String]) throws(InstallerError) -> [String] {
    guard !arguments.isEmpty else { return [] }
    let result = runScript(arguments: [action] + arguments)
    guard result.status == 0 else {
      throw InstallerError(
        rule: .package, "dpkg cannot list the installed packages: " + Self.errorMessage(of: result),
        help: "repair the node until `dpkg-query -W` works")
    }
    return result.outputLines
  }

  /// Runs packages.sh, and returns its exit status and output.
  private func runScript(arguments: [String], timeoutSeconds: Int = 120) -> NodeRun {
    tree.calls.run(
      ["sh", "-c", Resource.packages, "packages"] + arguments, input: [], outputLimit: 1 << 18,
      milliseconds: timeoutSeconds * 1000)
  }
}
