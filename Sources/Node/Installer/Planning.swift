internal import BundleReading
internal import Bundles
internal import Digests
internal import Encodings
internal import InstallerCalls

/// `plan`: what `install` would change.
extension Session {
  func plan(_ bundle: OpenBundle) throws(Refusal) -> ExitCode {
    let old = try current()
    try warnOfData(abandonedBy: bundle, after: old)
    var plan = ReleasePlan()
    var before: [String: SHA256Digest] = [:]
    if let old { for file in old.manifest.files { before[old.manifest.place(of: file)] = file.digest } }
    var edited: [String] = try waivedEdits(of: old)
    if let old, edited.isEmpty, old.id.hasPrefix(bundle.digest.description) { edited = try edits(of: old) }
    let overwritten: [String] = OverwrittenLines.files(of: bundle.manifest, with: options.overwritten).map {
      $0.path
    }
    for file in bundle.manifest.files {
      let path: String = bundle.manifest.place(of: file)
      let digest = before.removeValue(forKey: path)
      if digest == nil {
        plan.added.append(path)
      } else if digest != file.digest || edited.contains(path) || overwritten.contains(path) {
        plan.changed.append(path)
      }
    }
    plan.removed = before.keys.sorted()
    // A directory that becomes a tree, or ceases to be one, has neither come nor gone.
    for row in bundle.manifest.trees + (old?.manifest.trees ?? [])
    where plan.added.contains(row.path) && plan.removed.contains(where: row.encloses)
      || plan.removed.contains(row.path) && plan.added.contains(where: row.encloses)
    {
      let isOutside = { (path: String) -> Bool in path != row.path && !row.encloses(path) }
      (plan.added, plan.removed) = (plan.added.filter(isOutside), plan.removed.filter(isOutside))
      plan.changed = (plan.changed + [row.path]).sorted()
    }
    plan.bytes = bundle.manifest.files.reduce(0) { $0 + ($1.tree?.bytes ?? $1.size) }
    let change = try change(to: bundle, from: old, edited: edited)
    describe(change, from: old, to: bundle.manifest, in: &plan)
    plan.restarts = Set(plan.restarts + OverwrittenLines.restarts(for: overwritten, in: bundle.manifest))
      .sorted()
    plan.reloads = plan.reloads.filter { [restarts = plan.restarts] in !restarts.contains($0) }
    plan.containerHosts = old?.containerHosts(among: plan.stops + plan.restarts, in: tree) ?? []
    plan.lackingData = try lackingData(for: bundle).map { $0.name }
    plan.heldLines = try heldLines(of: bundle.manifest.host.keptLines, since: old)
    let inspection = Inspection(self, bundle, current: old, brought: [:], isStaged: false)
    plan.packages = try inspection.missingPackages()
    if let forecast = packages?.forecast(plan.packages) {
      (plan.dependencies, plan.removedPackages) = (forecast.dependencies, forecast.removals)
      plan.aptObstacle = forecast.obstacle
    }
    // The active release may come again with other secrets.
    plan.isChanged =
      old?.id.hasPrefix(bundle.digest.description) != true || !plan.restarts.isEmpty
      || !edited.isEmpty || !overwritten.isEmpty
    guard !options.isJSON else {
      plan.missing = try missingBlobs(of: bundle.manifest)
      console.result(plan.json)
      return .done
    }
    if let obstacle = plan.aptObstacle {
      console.say("WARN", "apt cannot tell yet what it would do: " + obstacle)
    }
    if !plan.isChanged { console.result("nothing to change: the release is already active") }
    for (verb, names) in [
      ("install package ", plan.packages + plan.dependencies), ("keep package ", plan.stayingPackages),
      ("remove package ", plan.removedPackages), ("override ", plan.overriddenSettings),
      ("set ", plan.returningSettings), ("admit ", plan.granted), ("revoke ", plan.revoked),
      ("add /", plan.added), ("change /", plan.changed),
      ("remove /", plan.removed), ("stop ", plan.stops),
      ("reload ", plan.reloads), ("restart ", plan.restarts),
      ("leave running the containers of ", plan.containerHosts),
    ] {
      for name in names { console.result(verb + name) }
    }
    for held in plan.heldLines {
      console.result("\(held.stays ? "keep in" : "leave out of") /\(held.path): \(held.line)")
    }
    console.result("\(plan.bytes) bytes in \(Places.releases)")
    return .done
  }

  /// What `keep` holds back of the next release's changes.
  func heldLines(of files: [KeptLines], since old: InstalledRelease?) throws(Refusal) -> [KeptLines.Held] {
    try asRefusal { () throws(NodeFailure) in
      var held: [KeptLines.Held] = []
      for file in files {
        guard let recipe = try old?.recipe(of: file.path, in: tree), try tree.find(file.path)?.kind == .file,
          let content = try tree.read(file.path, limit: FileRecipe.limit)
        else { continue }
        held += file.held(since: recipe, by: content).filter { !options.overwritten.contains($0.beginning) }
      }
      return held
    }
  }

  private func change(to bundle: OpenBundle, from old: InstalledRelease?, edited: [String]) throws(Refusal)
    -> ReleaseChange
  {
    let manifest = bundle.manifest
    guard let old else { return ReleaseChange(from: nil, to: manifest, secrets: [], oldTexts: { _ in nil }) }
    let texts = { (path: String) -> [UInt8]? in
      guard !bundle.isHead, let file = manifest.files.first(where: { $0.path == path }) else { return nil }
      do throws(Refusal) { return try bundle.text(of: file, limit: UnitText.limit) } catch { return nil }
    }
    return old.change(
      to: manifest, brought: try brought(bundle, try staged(bundle)), edited: edited, texts: texts, in: tree)
  }
}

extension BundleManifest {
  /// The path that the profile gives a file: a recipe stands for the file that is made from it.
  fileprivate func place(of file: File) -> String {
    host.madeFiles.first { FileRecipe.path(of: $0) == file.path } ?? file.path
  }
}
