internal import BundleReading
internal import Bundles
internal import Digests
internal import Encodings
internal import InstallerCalls

extension Session {
  // MARK: stage, install

  /// A release that this node can run, and what it takes to have it on the disk.
  private struct Prepared {
    /// `.done`, or `.waived` where rules were skipped.
    var checked: ExitCode
    var release: InstalledRelease
    var secrets: [Staging.StagedSecret]
    /// It is there already.
    var isStaged: Bool
  }

  /// Checks the bundle and the node; what refuses has been said where there is only a status.
  private func prepare(
    _ bundle: OpenBundle, _ old: InstalledRelease?
  ) throws(Refusal) -> (status: ExitCode, prepared: Prepared?) {
    try guardConfirmation()
    try guardUnitRecords(mayReset: options.skipped.contains(.edit))
    let staged = try staged(bundle)
    let brought = try brought(bundle, staged)
    if let status = try providePackages(for: bundle, brought, isStaged: staged != nil) {
      return (status, nil)
    }
    let (checked, waived) = try check(bundle, brought, isStaged: staged != nil)
    guard checked == .done || checked == .waived else { return (checked, nil) }
    let secrets = try secretsToStage(bundle, brought, old)
    try MadeFiles.rehearse(bundle.manifest, secrets, in: tree) { file throws(Refusal) in
      try bundle.text(of: file, limit: FileRecipe.limit)
    }
    try applyDataChoice(to: bundle)
    try noteHostUnits(of: bundle.manifest)
    try noteDirectories(of: bundle, old)
    if let packages { packages.forget(allBut: [bundle.manifest] + (try releases()).map { $0.manifest }) }
    if let staged, staged.waived == waived, try staged.wants == wants(of: bundle.manifest),
      try staged.additions == additions(to: bundle), try staged.treeLinks == treeLinks(of: bundle),
      try isWhole(staged, secrets)
    {
      return (checked, Prepared(checked: checked, release: staged, secrets: secrets, isStaged: true))
    }
    if staged != nil { try verify(bundle) }
    let new = try release(
      bundle, try freeName(bundle.digest.description), secrets.map { $0.secret.path }, waived)
    if options.root == "/" {
      try asRefusal { () throws(NodeFailure) in try MadeFolders(tree: tree).note(for: new) }
    }
    return (checked, Prepared(checked: checked, release: new, secrets: secrets, isStaged: false))
  }

  /// The contents that the manifest names, as far as the disk does not show them later: files are held against their digests
  /// once they are on the disk, before anything leads to them. Only accounts do not go away again with what was staged.
  private func verify(_ bundle: OpenBundle) throws(Refusal) {
    if bundle.manifest.files.contains(where: { Staging.makesAccounts($0) }) {
      try bundle.verifyContent()
    } else {
      try bundle.verifyAttestations()
    }
  }

  func stage(_ bundle: OpenBundle) throws(Refusal) -> ExitCode {
    // It may have come a long way, and is not worth an installation of packages if it was damaged.
    try bundle.verifyContent()
    let old = try current()
    if let old, try isSame(old, bundle, try brought(bundle, nil)) {
      try applyDataChoice(to: bundle)
      return staged(old.id, isChanged: false, .done)
    }
    let (status, found) = try prepare(bundle, old)
    guard let found else { return status }
    guard !found.isStaged else {
      if !options.adopted.isEmpty { try giveData(at: options.adopted, of: found.release) }
      return staged(found.release.id, isChanged: false, found.checked)
    }
    let switching = Switching(tree)
    do throws(Refusal) {
      try asRefusal { () throws(NodeFailure) in
        try switching.log.begin([.begin(old: old?.id ?? "-", new: found.release.id, stages: true)])
        try switching.dropStaged()
      }
      try write(found, bundle)
      try asRefusal { () throws(NodeFailure) in try switching.keepStaged(found.release.id) }
    } catch {
      throw undone(switching, old, error, activation.isSettled)
    }
    // A rollout shows the warnings of this step, and not those of a switch that succeeds.
    if options.skipped.contains(.edit) {
      try asRefusal { () throws(NodeFailure) in try saveUnlistedTrees(beside: found.release, onlyWarns: true)
      }
    }
    return staged(found.release.id, isChanged: true, found.checked)
  }

  private func staged(_ id: String, isChanged: Bool, _ status: ExitCode) -> ExitCode {
    console.result(
      options.isJSON
        ? JSONValue.object(["staged": .string(id), "changed": .bool(isChanged)]).compact
        : Array((isChanged ? "staged \(id)" : "nothing to stage: \(id) is on this node").utf8))
    return status
  }

  private func write(_ found: Prepared, _ bundle: OpenBundle) throws(Refusal) {
    try Staging(
      tree: tree, source: .bundle(bundle), release: found.release, kept: try keptBlobs(),
      secrets: found.secrets,
      makeAccounts: makeAccounts, confinement: confinement
    ).run()
    try images.unpack(found.release)
    if !options.adopted.isEmpty { try giveData(at: options.adopted, of: found.release) }
  }

  func install(_ bundle: OpenBundle) throws(Refusal) -> ExitCode {
    if try staged(bundle) == nil { try verify(bundle) }
    let old = try current()
    if let old, try isSame(old, bundle, try brought(bundle, nil)) {
      try applyDataChoice(to: bundle)
      return complete(old, .done)
    }
    let (status, found) = try prepare(bundle, old)
    guard let found else { return status }
    let (adopt, hidden) = (try inTheWay(of: found.release), try hiddenFiles(from: old, to: found.release))
    let wasSettled = activation.isSettled
    var switching = Switching(tree)
    do throws(Refusal) {
      try awaitConfirmation(of: found.release)
      try asRefusal { () throws(NodeFailure) in
        try switching.begin(
          old: old, new: found.release, stages: true, adopt: adopt, hidden: hidden, leaves: old?.id)
      }
      if !found.isStaged { try write(found, bundle) }
      try asRefusal { () throws(NodeFailure) in
        var record: RestoreRecord = try RestoreRecord(tree)
        try record.noteDatabases(of: bundle.manifest)
      }
      // From the switch on, a boot would start them.
      if options.data == .restore {
        try activation.hold(found.release.change(from: old, in: tree).restarts, of: found.release)
      }
      try change(switching, from: old, to: found.release, edited: try waivedEdits(of: old))
      try asRefusal { () throws(NodeFailure) in
        try OwnKeyFiles.revoke(old?.manifest.logins(notIn: bundle.manifest) ?? [], in: tree)
      }
    } catch {
      throw undone(switching, old, error, wasSettled)
    }
    fillReserve()
    let dropped: DroppedPorts? =
      options.root == "/" ? DroppedPorts(from: old, to: found.release, in: tree) : nil
    let result = try activate(switching, from: old, to: found.release, leaves: old?.id, dropped: dropped)
    return result == .done ? found.checked : result
  }

  /// The release that `stage` has written of this bundle.
  func staged(_ bundle: OpenBundle) throws(Refusal) -> InstalledRelease? {
    try asRefusal { () throws(NodeFailure) in
      guard let id = try InstalledRelease.name(tree, Places.staged), id.hasPrefix(bundle.digest.description)
      else { return nil }
      return try InstalledRelease(tree, id: id)
    }
  }

  /// Secrets for the bundle, by path: those of `--secrets`, and otherwise those that it was staged with.
  func brought(_ bundle: OpenBundle, _ staged: InstalledRelease?) throws(Refusal) -> [String: [UInt8]] {
    var found: [String: [UInt8]] = [:]
    if let staged {
      for path in staged.secrets { found[path] = try secret(path, of: staged) }
    }
    guard let folder = options.secrets else { return found }
    for (path, bytes) in try SecretFolder.read(tree.calls, folder, bundle.manifest)
    where try !isThere(path, bytes) { found[path] = bytes }
    return found
  }

  /// Whether a file that nobody's release brought has this very content: it stays where it is.
  private func isThere(_ path: String, _ bytes: [UInt8]) throws(Refusal) -> Bool {
    try asRefusal { () throws(NodeFailure) in
      for folder in Places.parents(path) where try tree.status(folder)?.kind != .directory { return false }
      guard try tree.status(path)?.kind == .file else { return false }
      return try tree.read(path, limit: SecretFolder.fileLimit) == bytes
    }
  }

  /// A secret that a release holds.
  func secret(_ path: String, of release: InstalledRelease) throws(Refusal) -> [UInt8]? {
    try asRefusal { () throws(NodeFailure) in
      try tree.read(Places.stored(path, in: release.id), limit: SecretFolder.fileLimit)
    }
  }

  /// Whether a staged release is on the disk as it was signed, with these secrets.
  private func isWhole(_ release: InstalledRelease, _ secrets: [Staging.StagedSecret]) throws(Refusal) -> Bool
  {
    guard release.secrets.sorted() == secrets.map({ $0.secret.path }).sorted() else { return false }
    for staged in secrets where try secret(staged.secret.path, of: release) != staged.bytes { return false }
    return try damage(to: release).isEmpty
  }

  /// What differs in a release's own files, wherever links lead.
  func damage(to release: InstalledRelease) throws(Refusal) -> [Attestation.Difference] {
    try asRefusal { () throws(NodeFailure) in
      try Attestation(tree: tree, release: release, digests: digests).differences().filter {
        $0.path.hasPrefix(Places.set(release.id) + "/") || $0.path.hasPrefix(Places.release(release.id) + "/")
      }
    }
  }

  /// Whether the active release is this bundle's, with these secrets, and nobody has changed it.
  private func isSame(
    _ old: InstalledRelease, _ bundle: OpenBundle, _ brought: [String: [UInt8]]
  ) throws(Refusal) -> Bool {
    guard old.id.hasPrefix(bundle.digest.description), options.overwritten.isEmpty else { return false }
    for (path, bytes) in brought.sorted(by: { $0.key < $1.key }) {
      guard old.secrets.contains(path), try secret(path, of: old) == bytes else { return false }
    }
    return try asRefusal { () throws(NodeFailure) in
      try Attestation(tree: tree, release: old, digests: digests).differences().isEmpty
    }
  }

  /// Where somebody has changed a release on the node.
  func edits(of release: InstalledRelease) throws(Refusal) -> [String] {
    try asRefusal { () throws(NodeFailure) in
      try Attestation(tree: tree, release: release, digests: digests).editedPaths()
    }
  }

  /// The same for an installation, which a rule refuses unless there are none or the operator has skipped it.
  func waivedEdits(of release: InstalledRelease?) throws(Refusal) -> [String] {
    guard let release, options.skipped.contains(.edit) else { return [] }
    return try edits(of: release)
  }

  /// What the release keeps of its secrets: those that were brought, and those that the active one has.
  private func secretsToStage(
    _ bundle: OpenBundle, _ brought: [String: [UInt8]], _ old: InstalledRelease?
  ) throws(Refusal) -> [Staging.StagedSecret] {
    var staged: [Staging.StagedSecret] = []
    for secret in bundle.manifest.secrets {
      if let bytes = brought[secret.path] {
        staged.append(Staging.StagedSecret(secret: secret, bytes: bytes))
      } else if let old, old.secrets.contains(secret.path), let bytes = try self.secret(secret.path, of: old)
      {
        staged.append(Staging.StagedSecret(secret: secret, bytes: bytes))
      }
    }
    return staged
  }

  /// The digest; with a number behind it where that release is active or kept, and so is not to be touched.
  func freeName(_ digest: String, besides other: String? = nil) throws(Refusal) -> String {
    let taken = try asRefusal { () throws(NodeFailure) in
      var names = [try InstalledRelease.name(tree, Places.previous), other].compactMap { $0 }
      if let active = try InstalledRelease.name(tree, Places.current) {
        names += [active] + (try InstalledRelease.earlier(tree, than: active))
      }
      // One that no list names any more may still have written files.
      let staged: String? = try InstalledRelease.name(tree, Places.staged)
      return try names + WrittenFiles.holders(in: tree).filter { $0 != staged }
    }
    var name = digest
    var number = 2
    while taken.contains(name) {
      name = "\(digest).\(number)"
      number += 1
    }
    return name
  }

  /// What the bundle will be on the node.
  private func release(
    _ bundle: OpenBundle, _ id: String, _ secrets: [String], _ waived: [String]
  ) throws(Refusal) -> InstalledRelease {
    var texts: [String: [UInt8]] = [:]
    for file in bundle.manifest.files where UnitText.isUnit(file.path) {
      guard let text = try bundle.text(of: file, limit: UnitText.limit) else {
        throw Refusal(.limit, "a unit file exceeds \(UnitText.limit) bytes", subject: file.path)
      }
      texts[file.path] = text
    }
    return InstalledRelease(
      id: id, manifest: bundle.manifest, secrets: secrets, texts: texts, waived: waived,
      earlier: try releases().kept(beside: bundle.manifest).map { $0.id },
      wants: try wants(of: bundle.manifest), additions: try additions(to: bundle),
      treeLinks: try treeLinks(of: bundle))
  }

  private func treeLinks(of bundle: OpenBundle) throws(Refusal) -> [String] {
    guard !bundle.manifest.trees.isEmpty else { return [] }
    let texts: [String: [UInt8]] = try directoryTexts(of: bundle)
    return try TreeLinks.all(of: bundle, in: tree, after: try current()) { texts[$0] }
  }

  /// Foreign files where the release has links, once the rule about them was skipped.
  func inTheWay(of new: InstalledRelease) throws(Refusal) -> Set<String> {
    guard options.skipped.contains(.foreignFile) || options.skipped.contains(.edit) else { return [] }
    return try asRefusal { () throws(NodeFailure) in
      var found = Set<String>()
      // What only the release before had goes with it.
      let former = try InstalledRelease.at(tree, Places.current)?.links ?? [:]
      found.formUnion(try Attestation.dropIns(tree, of: new.manifest).filter { former[$0] == nil })
      for (path, target) in new.links.sorted(by: { $0.key < $1.key }) {
        guard let status = try tree.find(path) else { continue }
        let isOurs = try status.kind == .link ? tree.link(path) == target : false
        if !isOurs { found.insert(path) }
      }
      let made = try InstalledRelease.at(tree, Places.current)?.manifest.host.madeFiles ?? []
      for path in new.manifest.host.madeFiles where former[path] == nil && !made.contains(path) {
        if try tree.find(path) != nil { found.insert(path) }
      }
      if HostsFile.isBrought(by: new.manifest), try HostsFile(tree: tree).isForeignLink() {
        found.insert(HostsFile.path)
      }
      // A link that enables a foreign unit looks like the release's own, and has to return with that unit.
      for (path, unit) in new.enabled where former[path] == nil && found.contains(String(unit.dropFirst())) {
        if try tree.status(Places.parent(path)) != nil, try tree.status(path) != nil { found.insert(path) }
      }
      return found
    }
  }

  private func makeAccounts(_ files: [String]) throws(Refusal) {
    guard !files.isEmpty else { return }
    // Without the root in front, systemd-sysusers(8) looks for a file of this name among the system's own.
    let root = options.root == "/" ? "/" : options.root + "/"
    let run = tree.calls.run(
      ["systemd-sysusers"] + (options.root == "/" ? [] : ["--root=" + options.root])
        + files.map { root + $0 }, input: [],
      outputLimit: 4096, milliseconds: 60_000)
    guard run.status == 0 else {
      throw Refusal(rule: .account, "systemd-sysusers exited with status \(run.status)")
    }
  }

  /// Undoes what was begun; the reason stays the reason, whatever else goes wrong on the way back. The status tells
  /// which release is active.
  func undone(
    _ switching: Switching, _ old: InstalledRelease?, _ reason: Refusal, _ wasSettled: Bool
  ) -> Refusal {
    do throws(NodeFailure) {
      try switching.goBack(to: old?.id)
      _ = try Recovery.run(tree)
      try tree.removeTree(Places.overwritten)
      if options.data == .restore { activation.releaseHolds() }
      if wasSettled { activation.callOff() }
      return reason
    } catch {
      var reason = reason
      reason.message += "; the rollback failed too (\(error.message)): run `imagegen-install recover`"
      if isActive(old) == false { reason.code = .recoveredNew }
      return reason
    }
  }

  /// Whether a release, or none, is the active one; `nil` where that cannot be told.
  private func isActive(_ release: InstalledRelease?) -> Bool? {
    do throws(NodeFailure) {
      return try InstalledRelease.name(tree, Places.current) == release?.id
    } catch {
      return nil
    }
  }

  // MARK: switch and watch

  /// Switches; whoever cuts the run off from here on leaves word of the units that have to be started again.
  func change(
    _ switching: Switching, from old: InstalledRelease?, to new: InstalledRelease, edited: [String] = [],
    isWayBack: Bool = false
  ) throws(Refusal) {
    do throws(NodeFailure) {
      if old == nil || !edited.isEmpty { try saveUnlistedTrees(beside: new) }
    } catch {
      guard isWayBack else { throw error.refusal }
      console.say(
        "WARN", "files that were added to a damaged tree will go with its release: " + error.message,
        about: "/" + error.path)
    }
    if isWayBack { warnOfData(abandonedBy: new.manifest, after: old) { new.text(of: $0, in: tree) } }
    let restarts: [String] = try asRefusal { () throws(NodeFailure) in
      try OverwrittenLines(tree: tree).order(options.overwritten, for: new)
    }
    if options.noStart || switching.changesLinks || !edited.isEmpty {
      try asRefusal { () throws(NodeFailure) in try LoadedUnits(tree: tree).forget() }
    }
    if !options.noStart { activation.announce(from: old, to: new, edited: edited) }
    if !options.noStart, !restarts.isEmpty { activation.announce(restarts: restarts) }
    if !options.noStart, let old { activation.stopUnits(of: old, notOf: new) }
    if let failure = try asRefusal({ () throws(NodeFailure) in try switching.run(from: old, to: new) }) {
      let message: String = "a file that was written beside a program cannot follow it: " + failure.message
      guard isWayBack else {
        throw Refusal(failure.refusal.code, message, help: "move or rename that file on the node")
      }
      console.say("WARN", message)
    }
    if options.noStart {
      try MadeFiles(tree: tree, release: new).make(new.manifest.host.madeFiles, isFinal: true)
    }
  }

  /// Has the active release's services run, where a run was cut off or they have failed since. `status`: what the files of
  /// the release are worth.
  func complete(_ release: InstalledRelease?, _ status: ExitCode) -> ExitCode {
    let name = release?.title ?? "no release"
    do throws(Activation.Failure) {
      let isStarted = options.noStart ? false : try activation.complete(release)
      if isStarted {
        console.say("INFO", "started the services of \(name)")
      } else if status == .done {
        console.say("INFO", "\(name) is already \(options.noStart ? "installed" : "active")")
      }
      return status
    } catch {
      console.say(error)
      console.say("ERROR", "\(name) is installed, but its services do not run")
      return .unhealthy
    }
  }

  /// Has the new release run, and goes back when it does not live. `leaves`: what `previous` names then.
  func activate(
    _ switching: Switching, from old: InstalledRelease?, to new: InstalledRelease, leaves: String?,
    dropped: DroppedPorts? = nil
  ) throws(Refusal) -> ExitCode {
    if !options.noStart {
      do throws(Activation.Failure) {
        // A release is only confirmed if all its services run, also unchanged ones that were down before.
        let idle = options.confirmWithin == nil ? [] : activation.idle(new).map { $0.name }
        var forwards: Activation = activation
        forwards.dropped = dropped
        try forwards.run(from: old, to: new, idle: idle)
      } catch {
        console.say(error)
        return try goBack(switching, from: new, to: old, error.code)
      }
    }
    if let seconds = options.confirmWithin {
      _ = lenient { () throws(NodeFailure) in try Confirmation.count(tree) }
      console.say(
        "WARN",
        "\(new.title) is active; run `imagegen-install confirm \(new.id.prefix(12))` within \(seconds) s to keep it"
      )
      return .done
    }
    do throws(NodeFailure) {
      do throws(NodeFailure) {
        try switching.finish(from: old, to: new, leaves: leaves)
      } catch {
        _ = try Recovery.run(tree)
      }
    } catch {
      // It is on the disk and stays: what is left is to clear away.
      console.say("ERROR", "\(new.title) is active, but \(error.message): run `imagegen-install recover`")
      return .recoveredNew
    }
    console.say("INFO", "\(new.title) is \(options.noStart ? "installed" : "active")")
    return .done
  }

  private func goBack(
    _ switching: Switching, from new: InstalledRelease, to old: InstalledRelease?, _ code: ExitCode
  ) throws(Refusal) -> ExitCode {
    let changed = activation.changed(back: new, to: old)
    if code != .manager { activation.stopUnits(of: new, notOf: old) }
    do throws(NodeFailure) {
      try switching.goBack(to: old?.id)
      _ = try Recovery.run(tree)
    } catch {
      console.say("ERROR", error.message)
      return .rollbackFailed
    }
    do throws(Activation.Failure) {
      // A manager that did not answer has started nothing.
      if old != nil || code != .manager {
        try activation.goBack(from: new, to: old, changed: changed)
      } else {
        activation.settle()
      }
    } catch {
      console.say(error)
      let state = old.map { "\($0.title) is installed again, but its services do not run" }
      console.say("ERROR", state ?? "removed \(new.title), but its services may still run")
      return .rollbackFailed
    }
    tellBack(from: new, to: old)
    return code == .manager ? .manager : .rolledBack
  }

  func tellBack(from new: InstalledRelease, to old: InstalledRelease?) {
    let text =
      if let old { "rolled back to " + old.title } else {
        "removed " + new.title + "; no release was installed before"
      }
    console.say("WARN", text)
  }
}
