internal import BundleReading
internal import Bundles
internal import InstallerCalls

extension Inspection {
  /// Rules that ask for what a package may bring.
  static let mendedByPackages: [NodeRule] = [
    .loader, .library, .symbols, .command, .account, .kernel, .requiredUnit, .unitProgram, .environmentFile,
    .unitAccount,
  ]

  /// In order of name; none where the installer cannot install any.
  func missingPackages() throws(Refusal) -> [String] {
    guard let packages = NodePackages(tree, root: options.root) else { return [] }
    var names: [String] = manifest.host.packages.filter(NodePackages.isName)
    for command in manifest.commands {
      guard let package = BundleManifest.HostChanges.tools[command] else { continue }
      if try !asRefusal({ () throws(NodeFailure) in try hasProgram(command) }) { names.append(package) }
    }
    return try packages.missing(Set(names).sorted())
  }

  /// Releases of 0.1.0 had no logins, so nobody has yet seen the profile's keys take effect on this node.
  mutating func firstKeys() throws(NodeFailure) {
    guard let current, Self.isLower(current.manifest.toolVersion, "0.2.0") else { return }
    for login in manifest.host.logins where try !OwnKeyFiles.admit(login, in: tree) {
      refuse(
        .firstKey, "a key would gain access as \(login.user): \(login.label)",
        help: "remove the key from `access` in the profile unless it may log in")
    }
  }

  /// The distribution can give what the release takes of it.
  mutating func distribution() throws(NodeFailure) {
    for name in manifest.host.packages where !NodePackages.isName(name) {
      refuse(.package, "'\(name)' is not the name of a package", help: "correct it in the profile")
    }
    if isLive, !manifest.host.packages.isEmpty, NodePackages(tree, root: options.root) == nil {
      refuse(.package, "this node has no apt", help: "remove `packages` from the profile")
    }
    let removals: [String] = NodePackages(tree, root: options.root)?.forecast(awaited).removals ?? []
    let conflicts: [String] = removals.filter { !manifest.host.removable.contains($0) }
    if !conflicts.isEmpty { findings.append(NodePackages.refusal(toRemove: conflicts, for: awaited)) }
    let server: String = "etc/ssh/sshd_config"
    if !manifest.host.logins.isEmpty, !manifest.files.contains(where: { $0.path == server }),
      let place = try tree.resolved(server),
      !(try tree.read(place, limit: UnitText.limit) ?? []).split(separator: 10).contains(where: {
        $0.first != 35 && ProbeAnswer.contains(Array($0), Array("sshd_config.d/".utf8))
      })
    {
      refuse(
        .command, "sshd would not read the release's keys", server,
        help: "begin the file with the line `Include /etc/ssh/sshd_config.d/*.conf`")
    }
    let existing: [BundleManifest.Unit] = manifest.units.filter { $0.isExisting }
    guard !existing.isEmpty else { return }
    let index: UnitIndex = try UnitIndex(
      tree, texts: [:], links: [:], gone: Set(current?.links.keys.sorted() ?? []))
    for row in existing {
      if manifest.host.quadletUnits.contains(row.name) {
        if try tree.resolved("usr/lib/systemd/system-generators/podman-system-generator") == nil {
          refuse(
            .requiredUnit, "the node has no Podman that makes units of Quadlets", row.name,
            help: "add podman to `packages`; before Podman 4.4, as on Debian 12, use `container` instead")
        }
        continue
      }
      guard let unit = try index.unit(row.name) else {
        refuse(
          .requiredUnit, "the node has no such unit", row.name,
          help: "correct `existing-unit`, or add its package to `packages`")
        continue
      }
      if unit.isMasked {
        refuse(.mask, "\(row.name) is masked", row.name, help: "run `systemctl unmask \(row.name)`")
      } else if unit.name != row.name {
        refuse(
          .foreignUnit, "it is an alias of \(unit.name)", row.name,
          help: "write `existing-unit: \(unit.name)`")
      } else if row.conduct?.reloads != nil, !unit.canReload,
        let dropIn = texts[Places.units + BundleManifest.Unit.dropIn(of: row.name)],
        UnitText.values(of: "ExecReload", in: dropIn).isEmpty
      {
        refuse(
          .unitText, "the unit has no ExecReload=", row.name,
          help: "set `reload` to a signal or a command, or remove it")
      }
    }
  }
}
