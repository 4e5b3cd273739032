internal import Bundles
internal import InstallerCalls

/// Takes a release off its host: its services stop, its files go, and the host's own return.
struct Removal {
  let activation: Activation
  let release: InstalledRelease

  private typealias Host = BundleManifest.HostChanges
  private var context: InstallerContext { activation.context }
  private var tree: NodeTree { context.tree }
  private var manifest: BundleManifest { release.manifest }

  private var units: [String] {
    Set(release.managedUnits).sorted()
  }
  /// The host ran them before any release did.
  private var returning: [String] { units.filter(context.hostUnits.load().contains) }
  private var stopping: [String] {
    let own: [String] = context.hostUnits.load()
    return units.filter { !own.contains($0) && !manifest.host.masks.contains($0) }
  }

  /// Those that are there as files of their own, as an installation of the system has delivered them.
  private var looseSecrets: [String] {
    manifest.secrets.map { $0.path }.filter { !release.secrets.contains($0) && !Self.isHostKey($0) }
  }

  /// sshd does not start without it, and the operator has pinned it.
  private static func isHostKey(_ path: String) -> Bool { path.hasPrefix("etc/ssh/ssh_host_") }

  func makePlan() throws(InstallerError) -> DeparturePlan {
    var plan: DeparturePlan = DeparturePlan()
    let started: [String] = release.units.filter { $0.role != .step }.names + release.packageUnits
    (plan.stops, plan.restarts) = (stopping.filter(started.contains), returning)
    plan.containerHosts = release.containerHosts(among: plan.stops, in: tree)
    plan.returning = try ObsoleteFiles(tree, of: release, replacedBy: nil).findReturningFiles().map {
      "/" + $0.path
    }
    if HostsFile.isIncluded(in: manifest) {
      plan.returning = (plan.returning + ["/" + HostsFile.path]).sorted()
    }
    plan.edits = try Attestation(tree: tree, release: release, digests: context.digests).findEditedFiles().map
    {
      "/" + $0
    }
    for login in manifest.host.logins where try !AuthorizedKeys.hasUnrestrictedKey(for: login, in: tree) {
      plan.logins.append("\(login.user): \(login.label)")
    }
    let admins: [UInt8] = release.readFile(at: Host.sudoSettings, in: tree) ?? []
    for line in admins.split(separator: 10) where line.first != 35 {
      plan.logins.append(String(decoding: line.prefix { $0 != 32 }, as: UTF8.self) + ": sudo")
    }
    if units.contains(BundleManifest.Unit.consolePassword) {
      plan.logins.append("root: the console password")
    }
    let rules: [UInt8] = release.readFile(at: BundleManifest.Unit.firewallRules, in: tree) ?? []
    for line in rules.split(separator: 10) where line.first != 35 {
      let rule: String = String(decoding: ByteMatcher.trimmingWhitespace(from: line), as: UTF8.self)
      if rule.hasSuffix(" accept") || rule.hasSuffix(" drop"), !plan.firewall.contains(rule) {
        plan.firewall.append(rule)
      }
    }
    // The record also has the directories of services that an earlier release has dropped.
    let data: [String] =
      try release.dataDirectories(in: tree).filter { $0.hasOwner }.map { $0.path }
      + DataDirectories(tree, active: release).paths
    for path in data where !path.hasPrefix("run/") && !plan.data.contains("/" + path) {
      guard let place = try tree.resolved(path), try tree.status(place)?.kind == .directory,
        try !tree.list(place).isEmpty
      else { continue }
      plan.data.append("/" + path)
    }
    plan.data += Set(try WrittenFiles(in: tree, of: release).paths.map { "/" + NodePaths.parent(of: $0) })
      .sorted()
    for path in looseSecrets where !path.hasPrefix(NodePaths.stateDirectory + "/") {
      if try tree.find(path) != nil { plan.secrets.append("/" + path) }
    }
    var settings: ReleasePlan = ReleasePlan()
    KernelSettings(tree: tree).describeChanges(from: manifest.kernelSettings, to: [], in: &settings)
    (plan.packages, plan.settings) = (manifest.host.packages, settings.stayingSettings)
    return plan
  }

  /// Returns why a unit of the host does not run again. The removal has to end all the same.
  func run(_ departure: inout Departure) throws(InstallerError) -> InstallerError? {
    let isLive: Bool = context.options.managesUnits
    let former: ObsoleteFiles = try ObsoleteFiles(tree, of: release, replacedBy: nil)
    if try Departure.load(from: tree) == nil {
      try UnlistedTrees(context: context).save(borrowingListsFrom: nil)
      for path in try Attestation(tree: tree, release: release, digests: context.digests).findEditedFiles() {
        try PlainFiles(tree: tree, release: release).copyFile(
          path, to: try tree.prepareCopyPath(forEditAt: path))
      }
      let returning: [String] = try former.findReturningFiles().map { $0.path }
      departure.loginFiles = manifest.files.map { $0.path }.filter { path in
        !returning.contains(path)
          && ([Host.sshSettings, Host.sudoSettings].contains(path)
            || "/" + NodePaths.parent(of: path) == Host.keyDirectory)
      }
      try departure.write(to: tree)
    }
    for path in departure.loginFiles + release.secrets.filter(Self.isHostKey) {
      try PlainFiles(tree: tree, release: release).replaceLink(at: path)
    }
    // While they still have their programs and files, to stop with.
    if isLive { try stop(release.units.filter { $0.keepsRunning }.names) }
    if !departure.hasRemovedRenderedFiles {
      let own: [String] =
        manifest.host.madeFiles + looseSecrets.filter { $0.hasPrefix(NodePaths.stateDirectory + "/") }
      for path in own where try tree.find(path)?.kind == .file { try tree.remove(path) }
      try tree.syncAll(".")
      departure.hasRemovedRenderedFiles = true
      try departure.write(to: tree)
    }
    try former.discard()
    try HostsFile(tree: tree).update(for: nil)
    for path in manifest.host.madeFiles where try tree.hasDirectories(above: path) {
      try tree.remove(NodePaths.hiddenSibling(of: path, kind: "new"))
    }
    context.findPackageManager()?.markPackagesAsAutomatic(notUsedBy: [])
    let retired: [String] = try endRetirement()
    guard isLive else { return nil }
    context.unsettledUnits.recordSwitch(from: release, to: nil)
    do throws(InstallerError) { try activation.removeUnits(of: release) } catch {
      throw InstallerError(.manager, error.message)
    }
    // What is still enabled is a unit of the host that has returned with its file.
    var enabled: [String] = []
    for path in release.enablingLinks.keys where try tree.find(path) != nil {
      enabled.append(NodePaths.lastComponent(of: path))
    }
    let gone: [String] = stopping.filter { !enabled.contains($0) }
    try stop(gone)
    try removeUnusedData()
    for unit in gone where context.serviceManager.state(of: unit) == "failed" {
      context.serviceManager.attempt(["reset-failed", unit])
    }
    return returning.first { !retired.contains($0) && context.serviceManager.state(of: $0) == "failed" }.map {
      InstallerError(
        .unhealthy,
        "\($0) does not start with the host's own files; run `journalctl -u \($0)` to see why",
        unit: $0)
    }
  }

  /// The data directories of imagegen's own that are empty, and systemd's links to those of dynamic users.
  private func removeUnusedData() throws(InstallerError) {
    let shared: [String] = manifest.host.states.map { $0.path }
    for path in try DataDirectories(tree, active: release).paths.reversed() where !shared.contains(path) {
      guard let place = try tree.resolved(path), place == path || place == NodePaths.privateState(for: path)
      else {
        continue
      }
      // A mount point stays.
      let isGone: Bool? = ignoringIOErrors { () throws(InstallerError) in try tree.removeEmptyFolder(place) }
      if isGone == true, try tree.find(path)?.kind == .link { try tree.remove(path) }
    }
  }

  /// Stops those of the units that are not the host's, and demands that they are gone.
  private func stop(_ names: [String]) throws(InstallerError) {
    let manager: ServiceManager = context.serviceManager
    let isRunning = { (unit: String) -> Bool in !["inactive", "failed"].contains(manager.state(of: unit)) }
    let running: [String] = stopping.filter { names.contains($0) && isRunning($0) }
    guard !running.isEmpty else { return }
    manager.stopRemovedUnits(running, extraSeconds: release.units.stopSeconds)
    guard let unit = running.first(where: isRunning) else { return }
    throw InstallerError(
      .manager, "\(unit) does not stop", help: "run `systemctl status \(unit)` on the node to see why")
  }

  /// Removes the conditions that keep a former member's units from starting. Those of the host's own units stay, and
  /// these are returned.
  private func endRetirement() throws(InstallerError) -> [String] {
    let folder: String = NodePaths.unitControl
    var retired: [String] = []
    for unit in units where try tree.find("\(folder)/\(unit).d/imagegen-removed.conf") != nil {
      guard !context.hostUnits.load().contains(unit) else {
        retired.append(unit)
        continue
      }
      try tree.remove("\(folder)/\(unit).d/imagegen-removed.conf")
      if try tree.removeEmptyFolder("\(folder)/\(unit).d") { try tree.removeEmptyFolder(folder) }
    }
    if retired.isEmpty { try tree.remove(NodePaths.dataDirectory + "/" + DeparturePlan.retirementMarker) }
    return retired
  }
}
