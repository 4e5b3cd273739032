internal import Bundles
internal import InstallerCalls

extension InstalledRelease {
  /// The names under which the manifest's units run.
  var listedUnits: [String] { manifest.units.flatMap { $0.startedNames } }

  /// The units that its packages had enabled and no service names. They start and stop with it, but are not watched.
  var packageUnits: [String] {
    Set(distributionLinks.keys.map(NodePaths.lastComponent)).subtracting(units.names).sorted()
  }

  /// The units that are not stopped when the release becomes active.
  var stayingUnits: [String] { listedUnits + packageUnits }

  /// The units that it starts or stops although its manifest does not list them as units.
  var unlistedUnits: [String] { packageUnits + manifest.host.masks }

  /// All units that it starts or stops.
  var managedUnits: [String] { listedUnits + unlistedUnits }

  /// Returns whether a target wants a package's unit. One that only another service wants starts with that service.
  func startsAtBoot(_ unit: String) -> Bool {
    distributionLinks.keys.contains { $0.hasSuffix(".target.wants/" + unit) }
  }

  /// Returns whether a path is a drop-in for a unit that only the release may change.
  func owns(dropIn path: String) -> Bool {
    manifest.units.contains { unit in
      !unit.isExisting && NodePaths.parent(of: path) == NodePaths.unitDirectory + unit.name + ".d"
    }
  }

  /// Returns those of the units whose containers keep running when they stop.
  func containerHosts(among names: [String], in tree: NodeTree) -> [String] {
    units.filter { unit in
      names.contains(unit.name)
        && UnitText.leavesContainersRunning(
          readFileIfPossible(at: NodePaths.unitDirectory + unit.definition.name, in: tree) ?? [])
    }.names
  }

  /// Returns the units that stop, restart and reload when this release replaces another. Both must be on the disk.
  ///
  /// `editedPaths` are the files that were changed on the node and that the switch replaces.
  func change(from old: InstalledRelease?, editedPaths: [String] = [], in tree: NodeTree) -> ReleaseChange {
    let secretPaths = old?.id == id ? [] : Set((old?.secrets ?? []) + secrets).sorted()
    let changedSecrets = secretPaths.filter {
      old?.readFileIfPossible(at: $0, in: tree) != readFileIfPossible(at: $0, in: tree)
    }
    return ReleaseChange(
      from: old?.manifest, to: manifest, secrets: changedSecrets, edited: editedPaths,
      oldTexts: { old?.readFileIfPossible(at: $0, in: tree) },
      newTexts: { readFileIfPossible(at: $0, in: tree) })
  }

  /// Returns the units that stop, restart and reload when a bundle and its secrets replace this release.
  func change(
    to next: BundleManifest, newSecrets: [String: [UInt8]], editedPaths: [String], texts: ReleaseChange.Texts,
    in tree: NodeTree
  ) -> ReleaseChange {
    let droppedSecrets = secrets.filter { path in !next.secrets.contains { $0.path == path } }
    let changedSecrets = newSecrets.keys.filter { readFileIfPossible(at: $0, in: tree) != newSecrets[$0] }
    return ReleaseChange(
      from: manifest, to: next, secrets: changedSecrets + droppedSecrets, edited: editedPaths,
      oldTexts: { readFileIfPossible(at: $0, in: tree) }, newTexts: texts)
  }
}
