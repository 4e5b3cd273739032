internal import Bundles
internal import InstallerCalls

/// Checks that the distribution can provide the packages, logins and existing units that the release uses.
final class DistributionChecks: NodeCheck {
  func run() throws(InstallerError) {
    checkPackages()
    try checkSSHConfiguration()
    try checkExistingUnits()
    try checkFirstLoginKeys()
  }

  /// Returns the sorted names of the packages that the node lacks, or none if the installer cannot install any.
  func findMissingPackages() throws(InstallerError) -> [String] {
    guard let packages = context.findPackageManager() else { return [] }
    var names = manifest.host.packages.filter(NodePackages.isValidName)
    for command in manifest.commands {
      guard let package = BundleManifest.HostChanges.tools[command] else { continue }
      if try !hasProgram(command) { names.append(package) }
    }
    return try packages.findMissing(among: Set(names).sorted())
  }

  /// Checks that no SSH key gains access if the active release was built by an imagegen older than 0.2.0.
  ///
  /// Such releases had no logins, so nobody has yet seen the profile's keys take effect on this node.
  private func checkFirstLoginKeys() throws(InstallerError) {
    guard let active, active.manifest.toolVersion.isEarlierVersion(than: "0.2.0") else { return }
    for login in manifest.host.logins where try !AuthorizedKeys.hasUnrestrictedKey(for: login, in: tree) {
      addFinding(
        .firstKey, "a key would gain access as \(login.user): \(login.label)",
        help: "remove the key from `access` in the profile unless it may log in")
    }
  }

  /// Checks that apt can install the release's packages without removing any that must stay.
  private func checkPackages() {
    for name in manifest.host.packages where !NodePackages.isValidName(name) {
      addFinding(.package, "'\(name)' is not the name of a package", help: "correct it in the profile")
    }
    if context.isRunningSystem, !manifest.host.packages.isEmpty, context.findPackageManager() == nil {
      addFinding(.package, "this node has no apt", help: "remove `packages` from the profile")
    }
    let missingPackages = inspection.missingPackages
    let removals = context.findPackageManager()?.simulateInstallation(of: missingPackages).removals ?? []
    let conflicts = removals.filter { !manifest.host.removable.contains($0) }
    if !conflicts.isEmpty {
      inspection.findings.append(NodePackages.conflictError(removing: conflicts, toInstall: missingPackages))
    }
  }

  /// Checks that the host's sshd includes the drop-in directory through which the release adds its logins.
  private func checkSSHConfiguration() throws(InstallerError) {
    let path = "etc/ssh/sshd_config"
    guard !manifest.host.logins.isEmpty, !manifest.files.contains(where: { $0.path == path }),
      let resolvedPath = try tree.resolved(path)
    else { return }
    let text = try tree.read(resolvedPath, limit: UnitText.limit) ?? []
    let includesDropIns = text.split(separator: ASCII.newline).contains { line in
      line.first != UInt8(ascii: "#")
        && ByteMatcher.contains(Array(line), subsequence: Array("sshd_config.d/".utf8))
    }
    guard !includesDropIns else { return }
    addFinding(
      .command, "sshd would not read the release's keys", subject: path,
      help: "begin the file with the line `Include /etc/ssh/sshd_config.d/*.conf`")
  }

  /// Checks that the node has, or can generate, each unit that the release uses but has not generated.
  private func checkExistingUnits() throws(InstallerError) {
    // A service may bring the file of its unit, which can be read only once the whole bundle has arrived.
    let unreadPaths = inspection.bundle == nil ? manifest.files.map { $0.path } : []
    let existingUnits = manifest.units.filter {
      $0.isExisting && !unreadPaths.contains(NodePaths.unitDirectory + $0.name)
    }
    guard !existingUnits.isEmpty else { return }
    var texts: [String: [UInt8]] = [:]
    for path in existingUnits.map({ NodePaths.unitDirectory + $0.name }) {
      texts[path] = inspection.texts[path]
    }
    let index = try UnitIndex(
      tree, texts: texts, links: [:], excluding: Set(active?.links.keys.sorted() ?? []))
    for unit in existingUnits {
      if !manifest.host.quadletUnits.contains(unit.name) {
        try checkExistingUnit(named: unit.name, needsReload: unit.conduct?.reloads != nil, in: index)
      } else if try tree.resolved("usr/lib/systemd/system-generators/podman-system-generator") == nil {
        addFinding(
          .requiredUnit, "the node has no Podman that makes units of Quadlets", subject: unit.name,
          help: "add podman to `packages`; before Podman 4.4, as on Debian 12, use `container` instead")
      }
    }
  }

  /// Checks that a unit of the host exists, is neither masked nor an alias, and can be reloaded if necessary.
  private func checkExistingUnit(
    named name: String, needsReload: Bool, in index: UnitIndex
  ) throws(InstallerError) {
    guard let unit = try index.loadUnit(named: name) else {
      let isShippedElsewhere = manifest.files.contains { NodePaths.lastComponent(of: $0.path) == name }
      return addFinding(
        .requiredUnit, "the node has no such unit", subject: name,
        help: isShippedElsewhere
          ? "give its file `path: /\(NodePaths.unitDirectory)\(name)`"
          : "correct `existing-unit`, or add its package to `packages`")
    }
    if unit.isMasked {
      addFinding(.mask, "\(name) is masked", subject: name, help: "run `systemctl unmask \(name)`")
    } else if unit.name != name {
      addFinding(
        .foreignUnit, "it is an alias of \(unit.name)", subject: name,
        help: "write `existing-unit: \(unit.name)`")
    } else if needsReload, !unit.canReload,
      let dropIn = inspection.texts[NodePaths.unitDirectory + BundleManifest.Unit.dropIn(of: name)],
      UnitText.values(of: "ExecReload", in: dropIn).isEmpty
    {
      addFinding(
        .unitText, "the unit has no ExecReload=", subject: name,
        help: "set `reload` to a signal or a command, or remove it")
    }
  }
}
