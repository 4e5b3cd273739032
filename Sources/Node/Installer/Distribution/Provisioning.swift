internal import BundleReading
internal import Bundles
internal import InstallerCalls

/// What a release needs of the node's distribution before it is staged: packages, their units, and room for its files.
extension Session {
  var packages: NodePackages? { NodePackages(tree, root: options.root) }

  /// Installs what the node lacks, unless a rule refuses the release anyway. Returns the status of such a refusal.
  func providePackages(for bundle: OpenBundle, _ brought: [String: [UInt8]], isStaged: Bool) throws(Refusal)
    -> ExitCode?
  {
    guard let packages else { return nil }
    let active: InstalledRelease? = try current()
    var inspection: Inspection = Inspection(
      self, bundle, current: active, brought: brought, isStaged: isStaged)
    let missing: [String] = try inspection.missingPackages()
    let files: [BundleManifest.File] = bundle.manifest.files.filter { $0.fileClass == .repository }
    let hasNewSource: Bool =
      !isStaged
      && files.contains { file in
        active?.manifest.files.contains { $0.digest == file.digest } != true
      }
    var sources: NodePackages.Sources = []
    for file in files {
      sources.append((Places.name(file.path), try bundle.text(of: file, limit: UnitText.limit) ?? []))
    }
    try packages.check(sources)
    guard !missing.isEmpty || hasNewSource || packages.isUnsettled else { return nil }
    try inspection.run(keptBlobs: try blobsForPartialBundle())
    inspection.findings += try dataFindings(for: bundle)
    let skipped: [String] = options.skipped.map { $0.rawValue }
    guard inspection.findings.allSatisfy({ skipped.contains($0.rule ?? "") }) else {
      return tell(inspection.findings).code
    }
    try applyDataChoice(to: bundle)
    if !missing.isEmpty { console.say("INFO", "installing " + missing.joined(separator: ", ")) }
    try packages.install(missing, for: bundle.manifest, sources: sources)
    for unit in packages.unstopped {
      console.say(
        "WARN",
        "\(unit) of a new package refuses to stop; if the release does not need it, reboot the node",
        about: unit)
    }
    try packages.check(sources)
    guard let name = try packages.missing(missing).first else { return nil }
    throw Refusal(
      rule: .package, "apt has not installed \(name)",
      help: "name the package itself, not one that it provides")
  }

  /// The files that a release gets from what the node knows, by path: which of its sysctl files come last, and which packages
  /// have the existing units.
  func additions(to bundle: OpenBundle) throws(Refusal) -> [String: [UInt8]] {
    typealias Host = BundleManifest.HostChanges
    var files: [String: [UInt8]] = [:]
    if let file = bundle.manifest.files.first(where: { $0.path == Host.kernelSettings }) {
      let path: String = try asRefusal { () throws(NodeFailure) in
        try KernelSettings(tree: tree).lastPath(for: bundle.manifest.kernelSettings)
      }
      files[path] = try bundle.text(of: file, limit: UnitText.limit)
    }
    let units: [String] = bundle.manifest.units.filter { $0.isExisting && Host.awaitsUpgrade($0.name) }.map {
      $0.name
    }
    guard let packages, !units.isEmpty else { return files }
    let former: [String: String] = try current()?.links ?? [:]
    let index: UnitIndex = try asRefusal { () throws(NodeFailure) in
      try UnitIndex(tree, texts: [:], links: [:], gone: Set(former.keys))
    }
    // systemd makes a unit of an init script.
    let paths: [String] =
      units.compactMap { index.path(of: $0) } + units.map { "etc/init.d/" + $0.dropLast(8) }
    let lines: [String] = try packages.restarters(of: paths).map { Host.exemption(of: $0) + "\n" }
    if !lines.isEmpty { files[Host.unitHolds] = Array(lines.joined().utf8) }
    return files
  }

  /// The links that enable units of the distribution for a release: its existing units, and what its packages had enabled.
  /// A link that the host has made itself stays the host's.
  func wants(of manifest: BundleManifest) throws(Refusal) -> [String: String] {
    var links: [String: String] = packages?.enabling(of: manifest.host.packages) ?? [:]
    let existing: [String] = manifest.units.filter { $0.isExisting }.map { $0.name }
    guard !links.isEmpty || !existing.isEmpty else { return [:] }
    let former: [String: String] = try current()?.links ?? [:]
    return try asRefusal { () throws(NodeFailure) in
      let index: UnitIndex = try UnitIndex(tree, texts: [:], links: [:], gone: Set(former.keys))
      for name in existing {
        let link: String = Places.units + "multi-user.target.wants/" + name
        if manifest.host.quadletUnits.contains(name) { links[link] = "/run/systemd/generator/" + name }
        if links[link] == nil { links[link] = index.path(of: name).map { "/" + $0 } }
      }
      for link in links.keys.sorted() {
        let isHosts: Bool = former[link] == nil ? try tree.find(link) != nil : false
        links[link] =
          isHosts || manifest.host.masks.contains(Places.name(link)) ? nil : former[link] ?? links[link]
      }
      return links
    }
  }

  /// Refuses a node that cannot read which units have to go on running: the host's own, and those of packages.
  func guardUnitRecords(mayReset: Bool) throws(Refusal) {
    guard options.root == "/" else { return }
    for path in [Places.hostUnits, NodePackages.enabledUnits] {
      do throws(NodeFailure) { _ = try tree.lines(in: path) } catch {
        guard mayReset else {
          throw Refusal(
            rule: .edit, "cannot read which units have to go on running: " + error.reason.text,
            subject: "/" + path, help: "restore that file, or install a new release with --skip ND041")
        }
        let known: [String] = path == Places.hostUnits ? activation.hostUnits : []
        try asRefusal { () throws(NodeFailure) in try tree.record(known, in: path) }
      }
    }
  }

  /// Remembers which of the units that a release takes over or masks the host runs by itself.
  func noteHostUnits(of manifest: BundleManifest) throws(Refusal) {
    guard options.root == "/" else { return }
    let active: InstalledRelease? = try current()
    // What runs under a damaged release is not the host's for that.
    if active == nil, try asRefusal({ () throws(NodeFailure) in try tree.link(Places.current) }) != nil {
      return
    }
    let (known, ours): ([String], [String]) = (
      activation.hostUnits, (active?.units.names ?? []) + (active?.packageUnits ?? [])
    )
    var names: [String] = manifest.host.masks
    for unit in manifest.units where unit.isExisting || unit.role != .job && unit.role != .step {
      // Also one that a release would replace with its own, unless that is of a release which cannot be read.
      let path: String = Places.units + unit.name
      let link: String? = try asRefusal { () throws(NodeFailure) in try tree.link(path) }
      if link != Places.target(of: path) { names += unit.startedNames }
    }
    let found: [String] = manager.active(among: names.filter { !known.contains($0) && !ours.contains($0) })
    guard !found.isEmpty else { return }
    let text: String = (known + found).map { $0 + "\n" }.joined()
    try asRefusal { () throws(NodeFailure) in
      try tree.replace(Places.hostUnits, with: Array(text.utf8), mode: 0o644, owner: (0, 0))
    }
  }

  /// Remembers which data directories of a release are not the host's.
  func noteDirectories(of bundle: OpenBundle, _ active: InstalledRelease?) throws(Refusal) {
    guard options.root == "/" else { return }
    let texts: [String: [UInt8]] = try directoryTexts(of: bundle)
    try asRefusal { () throws(NodeFailure) in
      var known: DataDirectories = try DataDirectories(
        tree, active: active, adopted: options.adopted + options.directoriesToSetAside)
      try known.note(
        DataDirectory.all(of: bundle.manifest) { texts[$0] }, of: bundle.manifest, try Accounts(tree))
    }
  }

  /// The files that name data directories, by path.
  func directoryTexts(of bundle: OpenBundle) throws(Refusal) -> [String: [UInt8]] {
    var texts: [String: [UInt8]] = [:]
    let temporary: [String] = bundle.manifest.temporaryFiles
    for file in bundle.manifest.files where file.path.hasPrefix(Places.units) || temporary.contains(file.path)
    {
      texts[file.path] = try bundle.text(of: file, limit: UnitText.limit)
    }
    return texts
  }

  /// Files that get another name before a switch: those of packages in the release's way, made ones that it lacks, and
  /// `ReplacedFolders`.
  func hiddenFiles(from old: InstalledRelease?, to new: InstalledRelease) throws(Refusal) -> [String: String]
  {
    let (former, formerMade): ([String: String], [String]) = (
      old?.links ?? [:], old?.manifest.host.madeFiles ?? []
    )
    let made: [String] = new.manifest.host.madeFiles
    return try asRefusal { () throws(NodeFailure) in
      var names: [String: String] = [:]
      for path in formerMade where !made.contains(path) {
        if try tree.find(path)?.kind == .file { names[path] = FormerFiles.parked(path) }
      }
      for path in try ReplacedFolders(tree, of: old).parkable(for: new) {
        names[path] = FormerFiles.parked(path)
      }
      for path in new.manifest.host.masks.map({ Places.units + $0 }) where former[path] == nil {
        if try new.manifest.repeatsMask(at: path, in: tree) { names[path] = FormerFiles.original(path) }
      }
      guard let packages else { return names }
      var taken: [String] = []
      for path in new.linkedFiles + made
      where former[path] == nil && !formerMade.contains(path) && names[path] == nil {
        if try tree.find(path) != nil { taken.append(path) }
      }
      for path in packages.pristine(taken) { names[path] = FormerFiles.original(path) }
      return names
    }
  }

  /// Adds to a plan what a switch does to units, packages, the kernel and logins.
  func describe(
    _ change: ReleaseChange, from old: InstalledRelease?, to new: BundleManifest, in plan: inout ReleasePlan
  ) {
    // A unit that no service names any more goes on for as long as the release has its package.
    let packaged: [String] = (packages?.enabling(of: new.host.packages) ?? [:]).keys.map { Places.name($0) }
    let returning: [String] = Set(activation.hostUnits + packaged.filter(change.stops.contains)).sorted()
      .filter {
        (change.stops.contains($0) || old?.manifest.host.masks.contains($0) == true)
          && !new.host.masks.contains($0)
      }
    plan.returningUnits = returning
    let masked: [String] = options.root == "/" ? manager.active(among: new.host.masks) : []
    (plan.restarts, plan.reloads) = (Set(change.restarts + returning).sorted(), change.reloads)
    plan.stops = Set(change.stops + masked).subtracting(returning).sorted()
    plan.stayingPackages = (old?.manifest.host.packages ?? []).filter { !new.host.packages.contains($0) }
    KernelSettings(tree: tree).describe(
      from: old?.manifest.kernelSettings ?? [], to: new.kernelSettings, in: &plan)
    plan.granted = new.logins(notIn: old?.manifest).map { "\($0.user): \($0.label)" }
    plan.revoked = (old?.manifest.logins(notIn: new) ?? []).map { "\($0.user): \($0.label)" }
  }
}
