internal import Bundles
internal import InstallerCalls

/// Takes a release off its host: stops its services, removes its files, and restores the host's own.
struct Removal {
  private typealias HostChanges = BundleManifest.HostChanges

  let activation: Activation
  let release: InstalledRelease

  private var context: InstallerContext { activation.context }
  private var tree: NodeTree { context.tree }
  private var manager: ServiceManager { context.serviceManager }
  private var manifest: BundleManifest { release.manifest }
  private var plainFiles: PlainFiles { .init(tree: tree, release: release) }
  private var managedUnits: [String] { Set(release.managedUnits).sorted() }

  /// The secrets, other than SSH host keys, that a system installation has delivered as plain files outside the release.
  private var plainSecrets: [String] {
    manifest.secrets.map { $0.path }.filter { !release.secrets.contains($0) && !Self.isSSHHostKey($0) }
  }

  /// Returns what the removal would change and what it would leave on the host.
  func makePlan() throws(InstallerError) -> DeparturePlan {
    var plan = DeparturePlan()
    let startedUnits = release.units.filter { $0.role != .step }.names + release.packageUnits
    plan.stops = findUnitsToStop().filter(startedUnits.contains)
    plan.restarts = findHostUnits()
    plan.containerHosts = release.containerHosts(among: plan.stops, in: tree)
    plan.returning = try findReturningFiles()
    plan.edits = try findEditedFiles().map { "/" + $0 }
    plan.logins = try describeLostLogins()
    plan.firewall = try readFirewallRules()
    plan.data = try findRemainingData()
    plan.secrets = try findRemainingSecrets()
    plan.packages = manifest.host.packages
    plan.settings = findRemainingKernelSettings()
    return plan
  }

  /// Stops the release's services and removes its files, recording the progress in `departure`.
  ///
  /// If a unit of the host does not start again, its error is returned, not thrown, because the removal must still finish.
  func run(_ departure: inout Departure) throws(InstallerError) -> InstallerError? {
    let obsoleteFiles = try ObsoleteFiles(tree, of: release, replacedBy: nil)
    if try Departure.load(from: tree) == nil {
      try saveLocalChanges()
      departure.loginFiles = loginFiles(except: try obsoleteFiles.findReturningFiles().map { $0.path })
      try departure.write(to: tree)
    }
    for path in departure.loginFiles + release.secrets.filter(Self.isSSHHostKey) {
      try plainFiles.replaceLink(at: path)
    }
    // The units may need their programs and files in order to stop.
    if context.options.managesUnits { try stopUnits(among: release.units.filter { $0.keepsRunning }.names) }
    if !departure.hasRemovedRenderedFiles {
      try removeRenderedFilesAndSecrets()
      departure.hasRemovedRenderedFiles = true
      try departure.write(to: tree)
    }
    try obsoleteFiles.discard()
    try HostsFile(tree: tree).update(for: nil)
    try ReplacedPaths.update(in: tree, for: nil)
    try SystemSettings(context: context, old: release, new: nil, isRollback: true)
      .updateGroupsAndDirectories()
    try removeTemporaryRenderedFiles()
    context.findPackageManager()?.markPackagesAsAutomatic(notUsedBy: [])
    let retiredUnits = try removeRetirementConditions()
    guard context.options.managesUnits else { return nil }
    try removeUnitsAndEmptyData()
    return checkHostUnits(except: retiredUnits)
  }

  // MARK: The plan

  /// Returns the absolute paths of the host's files that the release has replaced or, like /etc/hosts, added to.
  private func findReturningFiles() throws(InstallerError) -> [String] {
    let files = try ObsoleteFiles(tree, of: release, replacedBy: nil).findReturningFiles().map { $0.path }
    let paths = (files + (try ReplacedPaths(tree).hiddenPaths)).map { "/" + $0 }
    return HostsFile.isIncluded(in: manifest) ? (paths + ["/" + HostsFile.path]).sorted() : paths
  }

  /// Returns a line `USER: ACCESS` for each SSH key, sudo right and console password that ends with the release.
  private func describeLostLogins() throws(InstallerError) -> [String] {
    var logins: [String] = []
    for login in manifest.host.logins where try !AuthorizedKeys.hasUnrestrictedKey(for: login, in: tree) {
      logins.append("\(login.user): \(login.label)")
    }
    let sudoers = try release.readFile(at: HostChanges.sudoSettings, in: tree) ?? []
    for line in sudoers.split(separator: ASCII.newline) where line.first != UInt8(ascii: "#") {
      logins.append(String(decoding: line.prefix { $0 != ASCII.space }, as: UTF8.self) + ": sudo")
    }
    if managedUnits.contains(BundleManifest.Unit.consolePassword) {
      logins.append("root: the console password")
    }
    return logins
  }

  /// Returns the distinct rules of the release's firewall that open or close a port.
  private func readFirewallRules() throws(InstallerError) -> [String] {
    let text = try release.readFile(at: BundleManifest.Unit.firewallRules, in: tree) ?? []
    var rules: [String] = []
    for line in text.split(separator: ASCII.newline) where line.first != UInt8(ascii: "#") {
      let rule = String(decoding: ByteMatcher.trimmingWhitespace(from: line), as: UTF8.self)
      let namesPort = ByteMatcher.contains(Array(line), subsequence: Array(" dport ".utf8))
      if namesPort, !rules.contains(rule) { rules.append(rule) }
    }
    return rules
  }

  /// Returns the absolute paths of the non-empty directories in which services' data stays on the host.
  private func findRemainingData() throws(InstallerError) -> [String] {
    let releasePaths = release.dataDirectories(in: tree).filter { $0.hasOwner }.map { $0.path }
    // The record also has the directories of services that an earlier release has dropped.
    let recordedPaths = try DataDirectories(tree, active: release).paths
    var remaining: [String] = []
    for path in releasePaths + recordedPaths where !path.hasPrefix("run/") && !remaining.contains("/" + path)
    {
      guard let resolvedPath = try tree.resolved(path), try tree.status(resolvedPath)?.kind == .directory,
        try !tree.list(resolvedPath).isEmpty
      else { continue }
      remaining.append("/" + path)
    }
    let writtenFiles = try WrittenFiles(in: tree, of: release).paths
    return remaining + Set(writtenFiles.map { "/" + NodePaths.parent(of: $0) }).sorted()
  }

  /// Returns the absolute paths of the secrets that stay on the host, apart from its SSH host keys.
  private func findRemainingSecrets() throws(InstallerError) -> [String] {
    var remaining: [String] = []
    for path in plainSecrets where !path.hasPrefix(NodePaths.stateDirectory + "/") {
      if try tree.find(path) != nil { remaining.append("/" + path) }
    }
    return remaining
  }

  /// Returns the keys of the kernel settings that keep the release's value, because the host's value is unknown.
  private func findRemainingKernelSettings() -> [String] {
    var plan = ReleasePlan()
    KernelSettings(tree: tree).describeChanges(from: manifest.kernelSettings, to: [], in: &plan)
    return plan.stayingSettings
  }

  // MARK: Files

  /// Returns whether a path is an SSH host key. Those stay, because sshd needs them and the operator has pinned them.
  private static func isSSHHostKey(_ path: String) -> Bool { path.hasPrefix("etc/ssh/ssh_host_") }

  /// Returns the paths of the release's files that were edited on the node.
  private func findEditedFiles() throws(InstallerError) -> [String] {
    try Attestation(tree: tree, release: release, digests: context.digests).findEditedFiles()
  }

  /// Saves the files that were edited on the node, and the release's directory trees whose file lists are damaged.
  ///
  /// Changes made on the node would otherwise be deleted with the releases.
  private func saveLocalChanges() throws(InstallerError) {
    try UnlistedTrees(context: context).save(borrowingListsFrom: nil)
    for path in try findEditedFiles() {
      try plainFiles.copyFile(path, to: try tree.prepareCopyPath(forEditAt: path))
    }
  }

  /// Returns the paths of the release's files that let the operator log in: the settings of sshd and sudo, and the keys.
  private func loginFiles(except excludedPaths: [String]) -> [String] {
    manifest.files.map { $0.path }.filter { path in
      guard !excludedPaths.contains(path) else { return false }
      return path == HostChanges.sshSettings || path == HostChanges.sudoSettings
        || "/" + NodePaths.parent(of: path) == HostChanges.keyDirectory
    }
  }

  /// Durably deletes the release's files that were generated on the node, and its secret files in /etc/imagegen.
  private func removeRenderedFilesAndSecrets() throws(InstallerError) {
    let secrets = plainSecrets.filter { $0.hasPrefix(NodePaths.stateDirectory + "/") }
    for path in manifest.host.madeFiles + secrets where try tree.find(path)?.kind == .file {
      try tree.remove(path)
    }
    try tree.syncAll(".")
  }

  /// Deletes the temporary files that an interrupted rendering may have left.
  private func removeTemporaryRenderedFiles() throws(InstallerError) {
    for path in manifest.host.madeFiles where try tree.hasDirectories(above: path) {
      try tree.remove(NodePaths.hiddenSibling(of: path, kind: "new"))
    }
  }

  /// Removes the empty data directories that imagegen manages, and systemd's links to those of dynamic users.
  private func removeEmptyDataDirectories() throws(InstallerError) {
    let sharedPaths = manifest.host.states.map { $0.path }
    for path in try DataDirectories(tree, active: release).paths.reversed() where !sharedPaths.contains(path)
    {
      guard let resolvedPath = try tree.resolved(path),
        resolvedPath == path || resolvedPath == NodePaths.privateState(for: path)
      else { continue }
      // This fails for a mount point, which stays.
      let isRemoved = ignoringIOErrors { () throws(InstallerError) in try tree.removeEmptyFolder(resolvedPath)
      }
      if isRemoved == true, try tree.find(path)?.kind == .link { try tree.remove(path) }
    }
  }

  // MARK: Units

  /// Returns the release's units that the host ran before any release did.
  private func findHostUnits() -> [String] {
    let hostUnits = context.hostUnits.load()
    return managedUnits.filter(hostUnits.contains)
  }

  /// Returns the release's units that are neither the host's own nor masked.
  private func findUnitsToStop() -> [String] {
    let hostUnits = context.hostUnits.load()
    return managedUnits.filter { !hostUnits.contains($0) && !manifest.host.masks.contains($0) }
  }

  private func isRunning(_ unit: String) -> Bool {
    !["inactive", "failed"].contains(manager.state(of: unit))
  }

  /// Returns the sockets, paths and timers that start a unit.
  private func findTriggers(of unit: String) -> [String] {
    let result = tree.calls.run(
      ["systemctl", "show", "--value", "--property=TriggeredBy", "--", unit], input: [], outputLimit: 4096,
      milliseconds: 30_000)
    return String(decoding: result.output.dropLast(), as: UTF8.self).fields(separatedBy: ASCII.space)
  }

  /// Stops the named units, except the host's own, and throws if one keeps running.
  private func stopUnits(among names: [String]) throws(InstallerError) {
    let running = findUnitsToStop().filter { names.contains($0) && isRunning($0) }
    guard !running.isEmpty else { return }
    manager.stopRemovedUnits(running, extraSeconds: release.units.stopSeconds)
    // A socket starts its unit again at once, as that of rsyslog does.
    let restarted = running.filter(isRunning)
    if !restarted.isEmpty {
      manager.stopRemovedUnits(
        restarted.flatMap(findTriggers) + restarted, extraSeconds: release.units.stopSeconds)
    }
    if let unit = running.first(where: isRunning) {
      throw InstallerError(
        .manager, "\(unit) does not stop", help: "run `systemctl status \(unit)` on the node to see why")
    }
  }

  /// Makes systemd drop the release's units and return to the host's, and removes the data directories that are empty.
  private func removeUnitsAndEmptyData() throws(InstallerError) {
    context.unsettledUnits.recordSwitch(from: release, to: nil)
    do throws(InstallerError) {
      try activation.removeUnits(of: release)
    } catch {
      throw InstallerError(.manager, error.message)
    }
    // A unit that is still enabled belongs to the host, and has returned with its file.
    var enabledUnits: [String] = []
    for path in release.enablingLinks.keys where try tree.find(path) != nil {
      enabledUnits.append(NodePaths.lastComponent(of: path))
    }
    let removedUnits = findUnitsToStop().filter { !enabledUnits.contains($0) }
    try stopUnits(among: removedUnits)
    try removeEmptyDataDirectories()
    for unit in removedUnits where manager.state(of: unit) == "failed" {
      manager.attempt(["reset-failed", unit])
    }
  }

  /// Returns an error for the first of the host's own units that has failed, or `nil` if none has.
  private func checkHostUnits(except retiredUnits: [String]) -> InstallerError? {
    let unit = findHostUnits().first { !retiredUnits.contains($0) && manager.state(of: $0) == "failed" }
    guard let unit else { return nil }
    return InstallerError(
      .unhealthy, "\(unit) does not start with the host's own files; run `journalctl -u \(unit)` to see why",
      unit: unit)
  }

  /// Removes the drop-ins that keep the units of a retired cluster member from starting.
  ///
  /// The host's own units keep their drop-ins, and the names of those units are returned.
  private func removeRetirementConditions() throws(InstallerError) -> [String] {
    var retiredUnits: [String] = []
    for unit in managedUnits {
      let directory = "\(NodePaths.unitControl)/\(unit).d"
      let dropIn = directory + "/imagegen-removed.conf"
      guard try tree.find(dropIn) != nil else { continue }
      if context.hostUnits.load().contains(unit) {
        retiredUnits.append(unit)
        continue
      }
      try tree.remove(dropIn)
      if try tree.removeEmptyFolder(directory) { try tree.removeEmptyFolder(NodePaths.unitControl) }
    }
    if retiredUnits.isEmpty {
      try tree.remove(NodePaths.dataDirectory + "/" + DeparturePlan.retirementMarker)
    }
    return retiredUnits
  }
}
