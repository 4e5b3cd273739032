internal import BundleReading
internal import Bundles
internal import InstallerCalls

/// The verbs that work under the active release, and bring no other.
extension Session {
  /// Restarts nothing: `restart` does, when the rollout has made sure that the service can be spared.
  func upgrade() throws(Refusal) -> ExitCode {
    guard let packages else { throw Refusal(rule: .package, "upgrade needs a running system with apt") }
    try guardConfirmation()
    let result: UpgradeResult = try packages.upgrade()
    if options.isJSON {
      console.result(result.json)
    } else {
      if result.upgraded.isEmpty { console.result("no package was upgraded") }
      for package in result.upgraded { console.result("upgraded " + package.text) }
      for package in result.keptBack { console.result("kept back " + package.text) }
      for address in result.unread { console.result("could not reach " + address) }
    }
    guard let release = try current() else { return .done }
    try packages.check(
      release.manifest.files.filter { $0.fileClass == .repository }.map {
        (Places.name($0.path), release.text(of: $0.path, in: tree) ?? [])
      })
    return .done
  }

  /// With the units that require them.
  func restart(_ names: [String]) throws(Refusal) -> ExitCode {
    let release: InstalledRelease = try active()
    try guardConfirmation()
    if let name = names.first(where: { !release.units.names.contains($0) }) {
      throw Refusal(.units, "\(release.title) has no unit \(name)")
    }
    let files: [String] = release.units.filter { names.contains($0.name) }.map { $0.row.name }
    activation.announce(restarts: UnitTable(release.manifest.units).effect(on: files).restarts)
    return complete(release, .done)
  }

  /// Without the lock: a unit runs this while the installer waits for it.
  func fill(_ paths: [String]) throws(Refusal) -> ExitCode {
    let release: InstalledRelease = try active()
    let made: [String] = release.manifest.host.madeFiles.map { "/" + $0 }
    if let path = paths.first(where: { !made.contains($0) }) {
      throw Refusal(.layout, "\(release.title) does not make \(path)")
    }
    Reserve(tree: tree).open()
    try MadeFiles(tree: tree, release: release).make(paths.map { String($0.dropFirst()) }, isFinal: true)
    return .done
  }

  func view(_ name: String) throws(Refusal) -> ExitCode {
    guard options.root == "/" else { throw Refusal(.usage, "view works on the running system only") }
    // The staged release may be there to replace a damaged one.
    let (active, staged): (InstalledRelease?, InstalledRelease?) = try asRefusal { () throws(NodeFailure) in
      (try InstalledRelease.at(tree, Places.current), try InstalledRelease.at(tree, Places.staged))
    }
    if let staged, staged.id.hasPrefix(name) {
      try ReleaseView(
        tree: tree, active: active, staged: staged, kept: options.layers.map { String($0.dropFirst()) }
      )
      .enter()
    } else if active?.id.hasPrefix(name) != true {
      throw Refusal(
        .layout, "\(name) is neither staged nor active", help: "run `imagegen-install stage BUNDLE`")
    }
    return .done
  }

  private func active() throws(Refusal) -> InstalledRelease {
    guard let release = try current() else { throw Refusal(.layout, "no release is installed") }
    return release
  }
}
