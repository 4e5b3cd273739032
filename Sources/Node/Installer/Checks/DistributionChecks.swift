internal import Bundles
internal import InstallerCalls

/// Checks that the distribution can provide the packages, logins and existing units that the release uses.
final class DistributionChecks: NodeCheck {
  func run() throws(InstallerError) {
    try checkDistribution()
    try checkFirstKeys()
  }

  /// Returns the sorted names of the packages that the node lacks, or none if the installer cannot install any.
  func findMissingPackages() throws(InstallerError) -> [String] {
    guard let packages = context.findPackageManager() else { return [] }
    var names: [String] = manifest.host.packages.filter(NodePackages.isValidName)
    for command in manifest.commands {
      guard let package = BundleManifest.HostChanges.tools[command] else { continue }
      if try !hasProgram(command) { names.append(package) }
    }
    return try packages.findMissing(among: Set(names).sorted())
  }

  /// Releases of 0.1.0 had no logins, so nobody has yet seen the profile's keys take effect on this node.
  private func checkFirstKeys() throws(InstallerError) {
    guard let active, active.manifest.toolVersion.isEarlierVersion(than: "0.2.0") else { return }
    for login in manifest.host.logins where try !AuthorizedKeys.hasUnrestrictedKey(for: login, in: tree) {
      addFinding(
        .firstKey, "a key would gain access as \(login.user): \(login.label)",
        help: "remove the key from `access` in the profile unless it may log in")
    }
  }

  /// The distribution can give what the release takes of it.
  private func checkDistribution() throws(InstallerError) {
    for name in manifest.host.packages where !NodePackages.isValidName(name) {
      addFinding(.package, "'\(name)' is not the name of a package", help: "correct it in the profile")
    }
    if context.isRunningSystem, !manifest.host.packages.isEmpty, context.findPackageManager() == nil {
      addFinding(.package, "this node has no apt", help: "remove `packages` from the profile")
    }
    let removals: [String] =
      context.findPackageManager()?.simulateInstallation(of: inspection.missingPackages).removals ?? []
    let conflicts: [String] = removals.filter { !manifest.host.removable.contains($0) }
    if !conflicts.isEmpty {
      inspection.findings.append(
        NodePackages.conflictError(removing: conflicts, toInstall: inspection.missingPackages))
    }
    let server: String = "etc/ssh/sshd_config"
    if !manifest.host.logins.isEmpty, !manifest.files.contains(where: { $0.path == server }),
      let place = try tree.resolved(server),
      !(try tree.read(place, limit: UnitText.limit) ?? []).split(separator: 10).contains(where: {
        $0.first != 35 && ByteMatcher.contains(Array($0), subsequence: Array("sshd_config.d/".utf8))
      })
    {
      addFinding(
        .command, "sshd would not read the release's keys", subject: server,
        help: "begin the file with the line `Include /etc/ssh/sshd_config.d/*.conf`")
    }
    let existing: [BundleManifest.Unit] = manifest.units.filter { $0.isExisting }
    guard !existing.isEmpty else { return }
    let index: UnitIndex = try UnitIndex(
      tree, texts: [:], links: [:], excluding: Set(active?.links.keys.sorted() ?? []))
    for row in existing {
      if manifest.host.quadletUnits.contains(row.name) {
        if try tree.resolved("usr/lib/systemd/system-generators/podman-system-generator") == nil {
          addFinding(
            .requiredUnit, "the node has no Podman that makes units of Quadlets", subject: row.name,
            help: "add podman to `packages`; before Podman 4.4, as on Debian 12, use `container` instead")
        }
        continue
      }
      guard let unit = try index.loadUnit(named: row.name) else {
        addFinding(
          .requiredUnit, "the node has no such unit", subject: row.name,
          help: "correct `existing-unit`, or add its package to `packages`")
        continue
      }
      if unit.isMasked {
        addFinding(
          .mask, "\(row.name) is masked", subject: row.name, help: "run `systemctl unmask \(row.name)`")
      } else if unit.name != row.name {
        addFinding(
          .foreignUnit, "it is an alias of \(unit.name)", subject: row.name,
          help: "write `existing-unit: \(unit.name)`")
      } else if row.conduct?.reloads != nil, !unit.canReload,
        let dropIn = inspection.texts[NodePaths.unitDirectory + BundleManifest.Unit.dropIn(of: row.name)],
        UnitText.values(of: "ExecReload", in: dropIn).isEmpty
      {
        addFinding(
          .unitText, "the unit has no ExecReload=", subject: row.name,
          help: "set `reload` to a signal or a command, or remove it")
      }
    }
  }
}
