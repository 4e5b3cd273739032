internal import BundleReading
internal import Bundles
internal import Encodings
internal import InstallerCalls

/// The releases that a node keeps for a rollback.
extension Session {
  /// The active release, then those that the node keeps, the one that ran last first.
  func releases() throws(Refusal) -> [InstalledRelease] {
    guard let active = try current() else { return [] }
    let others = try asRefusal { () throws(NodeFailure) -> [InstalledRelease] in
      var names = active.earlier
      // Sets of earlier installers have no list, and a release that became active again does not list its successor.
      if let previous = try InstalledRelease.name(tree, Places.previous), !names.contains(previous) {
        names.insert(previous, at: 0)
      }
      var found: [InstalledRelease] = []
      for name in names {
        if let release = try InstalledRelease.readable(tree, id: name) { found.append(release) }
      }
      return found
    }
    return [active] + others.kept(beside: active.manifest)
  }

  /// Those that have run for any later release, even if the active one has dropped them.
  func oneWayTasks(since release: InstalledRelease, among all: [InstalledRelease]) -> [String] {
    let later: [InstalledRelease] = all.filter { $0.manifest.sequence > release.manifest.sequence }
    return Set(later.flatMap { $0.manifest.oneWayTasks(since: release.manifest) }).sorted()
  }

  /// The secrets of a release that were replaced since it ran, as the node last had them.
  func replacedSecrets(of release: InstalledRelease, among all: [InstalledRelease]) throws(Refusal)
    -> [String: [UInt8]]
  {
    var found: [String: [UInt8]] = [:]
    for path in release.manifest.secrets.map({ $0.path }) {
      guard let latest = all.first(where: { $0.secrets.contains(path) }) else { continue }
      let bytes = try secret(path, of: latest)
      if try bytes != secret(path, of: release) { found[path] = bytes }
    }
    return found
  }

  /// Refuses a release that was damaged on the disk, or that owes its trust to a key that is revoked by now.
  func guardReturn(to release: InstalledRelease) throws(Refusal) {
    if let first = try damage(to: release).first {
      throw Refusal(.digest, first.what, subject: "/" + first.path)
    }
    try checkRevocation(of: release)
  }

  /// Refuses a release that owes its trust to a key that is revoked by now.
  func checkRevocation(of release: InstalledRelease) throws(Refusal) {
    let (manifest, lines) = try asRefusal { () throws(NodeFailure) in
      (
        try tree.read(Places.set(release.id) + "/manifest.json", limit: BundleFormat.manifestLimit) ?? [],
        try tree.read(Places.set(release.id) + "/manifest.sig", limit: BundleFormat.manifestLimit) ?? []
      )
    }
    let signatures: [BundleSignature]
    do throws(BundleError) { signatures = try BundleSignature.read(lines) } catch {
      throw Refusal(.signature, "the signatures of \(release.title) are damaged")
    }
    // Releases that were installed with --keys leave the node without keys of its own.
    let hasKeys = try asRefusal { () throws(NodeFailure) in try tree.status(TrustStore.folder) != nil }
    guard hasKeys || options.keys != nil else { return }
    let keys = try trust()
    if signatures.contains(where: { keys.revoked.contains($0.keyID) }) {
      try keys.check(manifest, signatures: signatures)
    }
  }

  func listReleases() throws(Refusal) -> ExitCode {
    guard tree.calls.user() == 0 else { throw Refusal(.notPermitted, "run this as root") }
    let all = try releases()
    var rows: [KeptRelease] = []
    let edited: [String] = all.count > 1 ? try edits(of: all[0]) : []
    for release in all.dropFirst() { rows.append(try describe(release, among: all, edited: edited)) }
    guard !options.isJSON else {
      console.result(JSONValue.object(["releases": .array(rows.map { $0.json })]))
      return .done
    }
    if rows.isEmpty { console.result("no other release is kept") }
    for row in rows {
      let problem = row.problem.map { ": " + $0 } ?? ""
      console.result("\(row.version), sequence \(row.sequence), \(row.id)\(problem)")
    }
    return .done
  }

  private func describe(_ release: InstalledRelease, among all: [InstalledRelease], edited: [String])
    throws(Refusal)
    -> KeptRelease
  {
    var row = KeptRelease(id: release.id, release.manifest)
    let restored = release.secrets.filter { !all[0].secrets.contains($0) }
    row.restoredSecrets = restored.map { "/" + $0 }
    row.replacedSecrets = try replacedSecrets(of: release, among: all).keys.sorted().map { "/" + $0 }
    var brought: [String: [UInt8]] = [:]
    for path in restored { brought[path] = try secret(path, of: release) }
    let change = all[0].change(
      to: release.manifest, brought: brought, edited: edited, texts: { release.text(of: $0, in: tree) },
      in: tree)
    describe(change, from: all[0], to: release.manifest, in: &row.plan)
    var kept: [KeptLines] = []
    for path in release.manifest.host.madeFiles {
      // Manifests of earlier versions do not have them.
      let recipe = try asRefusal { () throws(NodeFailure) in try release.recipe(of: path, in: tree) }
      if let lines = recipe.flatMap({ KeptLines(of: $0, at: path) }) { kept.append(lines) }
    }
    row.plan.heldLines = try heldLines(of: kept, since: all[0])
    row.directories = DataDirectory.paths(of: release.manifest) { release.text(of: $0, in: tree) }
    row.oneWayTasks = oneWayTasks(since: release, among: all)
    do throws(Refusal) { try guardReturn(to: release) } catch {
      row.problem = (error.subject.map { $0 + ": " } ?? "") + error.message
    }
    return row
  }
}

extension [InstalledRelease] {
  /// Those that stay while a release is active. One that came again with other secrets or certificates counts once.
  func kept(beside active: BundleManifest) -> [InstalledRelease] {
    guard !isEmpty else { return [] }
    var seen = Set([active.content])
    return Array(filter { seen.insert($0.manifest.content).inserted }.prefix(KeptRelease.limit))
  }
}
