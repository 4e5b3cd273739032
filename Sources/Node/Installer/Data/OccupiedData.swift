internal import BundleReading
internal import Bundles
internal import InstallerCalls

/// What a new node has in the place of its backup, such as the empty database that a package creates.
extension Session {
  /// Returns the data that `--restore` would skip, although no restore and no release accounts for it.
  func occupiedData(for manifest: BundleManifest) throws(Refusal) -> [BundleManifest.RestorableData] {
    guard options.data == .restore, try current() == nil else { return [] }
    return try asRefusal { () throws(NodeFailure) in
      let record = try RestoreRecord(tree)
      var occupied: [BundleManifest.RestorableData] = []
      for data in manifest.host.restorable where !record.contains(data) {
        if try isOccupied(data, keptMounts: manifest.host.keptMounts) { occupied.append(data) }
      }
      return occupied
    }
  }

  func isSetAside(_ data: BundleManifest.RestorableData) -> Bool {
    data.unit == nil && options.directoriesToSetAside.contains(data.name)
  }

  /// Stops the packages that run by themselves in these directories. One that stopped later would overwrite the restored files.
  func stopPackages(writingTo data: [BundleManifest.RestorableData], of release: InstalledRelease)
    throws(Refusal)
  {
    // If the task needs a running database, the new release is active already, but its other units are still the host's.
    let active = try current()
    let serving = active?.id == release.id ? [] : active?.units.names ?? []
    let spared = serving + [BundleManifest.HostChanges.sshUnit]
    let writers = release.units.filter { unit in
      guard unit.row.isExisting, !spared.contains(unit.name) else { return false }
      let dropIn = release.text(of: Places.units + BundleManifest.Unit.dropIn(of: unit.name), in: tree) ?? []
      return UnitText.writablePaths(in: dropIn).contains { path in data.contains { $0.name == path } }
    }
    guard options.root == "/", !writers.isEmpty else { return }
    for name in manager.active(among: writers.names) {
      console.say("WARN", "stops \(name) until its data is restored", about: name)
      do throws(Activation.Failure) {
        try manager.run(["stop", name], seconds: writers.stopSeconds)
      } catch {
        throw Refusal(.manager, error.message, subject: name)
      }
    }
  }

  private func isOccupied(_ data: BundleManifest.RestorableData, keptMounts: [String]) throws(NodeFailure)
    -> Bool
  {
    if let unit = data.unit {
      return options.root == "/" && !activation.hostUnits.contains(unit)
        && !manager.active(among: [unit]).isEmpty
    }
    let path = data.directories[0]
    guard let place = try tree.dataPlace(path), try tree.hasFile(at: place),
      !options.adopted.contains(data.name),
      !keptMounts.contains(where: { ("/" + place).isPath(within: $0) })
    else { return false }
    return try !UsedDirectories(tree: tree).contains(path)
  }
}

extension Refusal {
  init(occupied data: BundleManifest.RestorableData) {
    let cause = data.unit == nil ? "it has files that no restore has put there" : "this database runs already"
    let remedy =
      data.unit == nil ? "add --set-aside \(data.name) to move the files aside" : "stop it if it is empty"
    self.init(
      rule: .occupiedData, "\(cause), so its backup would not be restored", subject: data.name,
      help: "\(remedy), or add --skip ND066 to keep what is there")
  }
}
