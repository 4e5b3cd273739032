internal import BundleReading
internal import Bundles
internal import InstallerCalls

/// Has systemd run what changed, in the order that the units state.
struct Activation {
  let tree: NodeTree
  let root: String
  let console: Console
  let manager: ServiceManager
  /// The operator's limit on the wait for services, in seconds.
  var timeout: Int?
  /// How long the operator wants services to stay ready, in seconds.
  var steady: Int?
  /// Units that are given up early if they keep answering 500.
  var failingFast: [String] = []
  var moving: MovingUnits = MovingUnits()

  /// The units that start now, if not all. The others stay unsettled, for `recover`.
  var only: [String] = []
  /// Only for a new release: a way back is never refused.
  var dropped: DroppedPorts?

  /// For a service that moves to or from a node that also calls it.
  struct MovingUnits {
    /// New units, which are ready before their callers turn to them.
    var starting: [String] = []
    /// Callers, which turn away from a unit before it stops.
    var reloading: [String] = []
  }

  /// Why a release is not to stay.
  struct Failure: Error {
    var code: ExitCode
    var message: String
    /// The unit that is the cause.
    var unit: String?
    /// The same with its rule and its help, if it has these.
    var refusal: Refusal?
  }

  private var unsettled: UnsettledUnits { UnsettledUnits(tree: tree, console: console) }

  // MARK: Forwards

  /// Stops what is gone, starts what is new or changed, and waits until all of it lives. `idle`: units to start in any case.
  func run(from old: InstalledRelease?, to new: InstalledRelease, idle: [String] = []) throws(Failure) {
    try replace(old, by: new, changed: new.change(from: old, in: tree), idle: idle, isWayBack: false)
  }

  /// Has the units of the active release run that do not; says whether there were any.
  func complete(_ release: InstalledRelease?) throws(Failure) -> Bool {
    let idle = idle(release).map { $0.name }
    guard !idle.isEmpty || !isSettled else { return false }
    if let release {
      try run(from: release, to: release, idle: idle)
    } else {
      try reload(without: unsettled.names, of: nil)
      try reloadSystem(unsettled.reloads, from: nil, to: nil, isWayBack: true)
      settle()
    }
    return true
  }

  // MARK: Backwards

  /// Has the release from before run again. It is back once its services run: they were ready before, and to be ready again
  /// they may need nodes that are down.
  /// `changed`: what differs between the two, found while both were on the disk.
  func goBack(from new: InstalledRelease, to old: InstalledRelease?, changed: ReleaseChange?) throws(Failure)
  {
    if let old { return try replace(new, by: old, changed: changed, idle: [], isWayBack: true) }
    releaseHolds()
    try reloadConfinement(from: new, to: nil, isWayBack: true)
    try reload(without: (new.manifest.units.flatMap { $0.startedNames } + new.otherUnits).sorted(), of: new)
    try reloadSystem(unsettled.reloads, from: new, to: nil, isWayBack: true)
    // What is still enabled without the release is the host's own, which the release had set aside.
    let own = new.enabled.keys.filter { path in
      (lenient { () throws(NodeFailure) in try tree.link(path) } ?? nil) != nil
    }.map { Places.name($0) }.sorted()
    if !own.isEmpty {
      manager.attempt(["reset-failed"] + own)
      try manager.run(["start", "--no-block"] + own)
    }
    settle()
  }

  /// Has the units of the active release started that do not run, and waits for none: whatever else is wrong, services that
  /// an interrupted run has stopped are not to wait for it.
  func startIdle(among chosen: [String]? = nil) {
    do throws(NodeFailure) {
      let release = try InstalledRelease.at(tree, Places.current)
      let names = idle(release).map { $0.name }.filter { chosen?.contains($0) != false }
      guard !names.isEmpty, manager.attempt(["daemon-reload"]) == 0 else { return }
      manager.attempt(["start", "--no-block"] + names)
    } catch {
      console.say("WARN", error.message)
    }
  }

  /// Has the unit run that goes back unless the release is confirmed.
  func startCountdown(isRewritten: Bool) throws(Failure) {
    if isRewritten { try manager.run(["daemon-reload"], .manager) }
    try manager.run(["restart", ConfirmationUnit.name], .manager)
  }

  // MARK: Both ways

  /// Before a switch, stops what only the active release runs, while that still has the programs and files to stop with.
  /// Not if callers have to turn away first, for which they need the files of the next release.
  func stopUnits(of active: InstalledRelease, notOf next: InstalledRelease?) {
    let staying: [String] = hostUnits + (next?.stayingUnits ?? [])
    let ending: [ReleaseUnit] = active.units.filter { $0.keepsRunning && !staying.contains($0.name) }
    guard !ending.isEmpty, moving.reloading.isEmpty else { return }
    manager.look(at: ending.names)
    let running: [ReleaseUnit] = ending.filter { manager.state($0.name) != "inactive" }
    if !running.isEmpty { manager.stopRemoved(running.names, seconds: running.stopSeconds) }
  }

  private func replace(
    _ old: InstalledRelease?, by new: InstalledRelease, changed: ReleaseChange?, idle: [String],
    isWayBack: Bool
  ) throws(Failure) {
    if isWayBack,
      let restarts = lenient({ () throws(NodeFailure) in try OverwrittenLines(tree: tree).takeBack(for: new) }
      ),
      !restarts.isEmpty
    {
      unsettled.add(restarts)
    }
    let interrupted = unsettled.names
    let staying = Set(new.stayingUnits)
    let former = (old?.manifest.units ?? []).flatMap { $0.startedNames } + (old?.otherUnits ?? [])
    let removed = tree.words(in: Places.removedUnits).flatMap { $0 }
    let gone = Set(former + interrupted + new.manifest.host.masks + removed).subtracting(staying)
    let rereading = Set((changed?.reloads ?? []) + unsettled.reloads)
    var stale = Set((changed?.restarts ?? []) + interrupted)
    manager.know(new.units.names)
    // What does not run cannot reload.
    let reloading = new.units.filter {
      $0.role == .daemon && rereading.contains($0.name) && !stale.contains($0.name)
        && manager.state($0.name) == "active"
    }
    stale.formUnion(rereading.subtracting(reloading.names))
    var all = new.units.filter { stale.contains($0.name) || idle.contains($0.name) }
    let isDeferred = { (unit: ReleaseUnit) in
      !isWayBack && !only.isEmpty && unit.role != .firewall && !only.contains(unit.name)
    }
    let deferred = all.filter(isDeferred)
    all.removeAll(where: isDeferred)
    let (firewall, units) = (all.filter { $0.role == .firewall }, all.filter { $0.role != .firewall })
    // What waits for other nodes is gone before it starts again, or the old process would be taken for the new one.
    let ordered =
      isWayBack || new.manifest.formsQuorum
      ? units : units.filter { unit in units.contains { unit.follows($0) || $0.follows(unit) } }
    let others = units.filter { unit in !ordered.contains { $0 === unit } }

    if let old, !gone.isEmpty { try reloadEarly(among: reloading, from: old, to: new) }
    var areHoldsNew: Bool = false
    do throws(Refusal) {
      if isWayBack { releaseHolds() } else { areHoldsNew = try hold(deferred.names, of: new) }
    } catch {
      throw Failure(code: .rolledBack, message: error.message, refusal: error)
    }
    let anchor = try writeAnchor(of: ordered)
    let loaded: LoadedUnits = LoadedUnits(tree: tree)
    if isWayBack || areHoldsNew || anchor.isNew || !gone.isEmpty || old === new || !loaded.areThose(of: new) {
      try reload(without: gone.sorted(), of: old, masks: new.manifest.host.masks + removed)
      if root == "/" { loaded.note(new) }
    }
    if !removed.isEmpty { _ = lenient { () throws(NodeFailure) in try tree.remove(Places.removedUnits) } }
    try reloadConfinement(from: old, to: new, isWayBack: isWayBack)
    try makeState(new)
    try handOverData(to: new, isWayBack: isWayBack)
    try makeFiles(of: new, for: all + reloading)
    try reloadSystem(rereading.subtracting(staying).sorted(), from: old, to: new, isWayBack: isWayBack)
    if !firewall.isEmpty {
      // The new rules do not close a port that only the old process listens on.
      let moving = units.filter { leavesPort($0, from: old, to: new) }
      try manage(["stop"], moving, seconds: moving.stopSeconds)
      let changing: [String] = (units + deferred).names + new.packageUnits.filter(interrupted.contains)
      let lingering: [String] =
        try dropped?.demandSilence(but: changing + reloading.names).filter(changing.contains) ?? []
      if !lingering.isEmpty { try manager.run(["stop"] + lingering, seconds: new.units.stopSeconds) }
      try manage(["reload-or-restart"], firewall)
      try dropped?.close()
    }
    stale.subtract(try startEarly(among: units, before: reloading, of: new, isWayBack: isWayBack))
    // systemd would restart them with what they require, before their turn.
    let held: [ReleaseUnit] = deferred.filter { later in
      units.contains { stale.contains($0.name) && later.follows($0) && manager.state($0.name) == "active" }
    }
    let stopping = held + ordered.filter { stale.contains($0.name) }
    try manage(["stop"], stopping, seconds: stopping.stopSeconds)
    let watch = UnitWatch(
      activation: self, release: new, units: units.filter { !isWayBack || $0.role != .step },
      reloading: reloading, former: isWayBack ? [] : former,
      isWayBack: isWayBack)
    // systemd keeps the number of restarts until the next start: crashes of the other release would count for this one.
    let isClean = { (unit: ReleaseUnit) -> Bool in
      let history: ServiceManager.History = manager.history(of: unit.name)
      return unit.role == .daemon && !unit.row.isExisting && history.state == "active"
        && history.restarts == 0
    }
    if !units.allSatisfy(isClean) { manager.attempt(["reset-failed"] + units.names) }
    if let old, !reloading.isEmpty { redate(new, after: old) }
    for unit in reloading {
      let isSSH: Bool = unit.name == BundleManifest.HostChanges.sshUnit
      if isSSH { try manager.reloadSSH() } else { try manage(["reload"], [unit]) }
    }
    try manage(["start", "--no-block"] + anchor.names, ordered)
    try manage(["restart", "--no-block"], others.filter { stale.contains($0.name) })
    try manage(["start", "--no-block"], others.filter { !stale.contains($0.name) })
    let added = new.packageUnits.filter { interrupted.contains($0) || !former.contains($0) }
    let released = added.filter { old?.units.names.contains($0) == true }
    if !released.isEmpty { manager.attempt(["try-restart", "--no-block"] + released) }
    let booting: [String] = added.filter(new.startsAtBoot)
    if !booting.isEmpty { manager.attempt(["start", "--no-block"] + booting) }
    try watch.wait()
    if let dropped {
      try dropped.demandSilence()
      try manage(["reload"], firewall)
    }
    settle()
    if !deferred.isEmpty { unsettled.add(deferred.names) }
  }

  /// The reload at the usual time follows, and says whether the unit takes its files.
  private func reloadEarly(among units: [ReleaseUnit], from old: InstalledRelease, to new: InstalledRelease)
    throws(Failure)
  {
    let callers: [ReleaseUnit] = units.filter { moving.reloading.contains($0.name) }
    guard !callers.isEmpty else { return }
    try makeFiles(of: new, for: callers)
    redate(new, after: old)
    manager.attempt(["reload"] + callers.names)
    // A reload is often only a signal, and requests are still on their way.
    tree.calls.pause(milliseconds: 3000)
  }

  /// Returns the units that it has started. None do if one has to wait for another unit that changes.
  private func startEarly(
    among units: [ReleaseUnit], before reloading: [ReleaseUnit], of release: InstalledRelease, isWayBack: Bool
  ) throws(Failure) -> [String] {
    let first: [ReleaseUnit] = units.filter {
      moving.starting.contains($0.name) && manager.state($0.name) == "inactive"
    }
    let later: [ReleaseUnit] = (units + reloading).filter { !first.names.contains($0.name) }
    guard !first.isEmpty, !first.contains(where: { later.contains(where: $0.follows) }) else { return [] }
    let watch: UnitWatch = UnitWatch(
      activation: self, release: release, units: first, reloading: [], former: [], isWayBack: false)
    try manage(["start", "--no-block"], first)
    do throws(Failure) { try watch.wait() } catch {
      guard isWayBack else { throw error }
      console.say("WARN", error.message)
    }
    return first.names
  }

  private func manage(_ words: [String], _ units: [ReleaseUnit], seconds: Int = 0) throws(Failure) {
    guard let first = units.first else { return }
    do throws(Failure) {
      try manager.run(words + units.names, seconds: seconds)
    } catch {
      throw Failure(code: error.code, message: error.message, unit: units.count == 1 ? first.name : nil)
    }
  }

  /// systemctl(1) asks for one unit after the other, and the first one would not wait for the second. Starting a target that
  /// wants them all is one transaction, which systemd orders as it does a boot.
  private func writeAnchor(of units: [ReleaseUnit]) throws(Failure) -> (names: [String], isNew: Bool) {
    guard units.count > 1 else { return ([], false) }
    let text = """
      # Written by imagegen-install.
      [Unit]
      Description=Changed services of the active release
      DefaultDependencies=no
      StopWhenUnneeded=yes
      \(units.map { "Wants=\($0.name)\n" }.joined())
      """
    do throws(NodeFailure) {
      let names: [String] = [Places.name(Places.anchor)]
      if try tree.find(Places.anchor) != nil,
        try tree.read(Places.anchor, limit: UnitText.limit) == Array(text.utf8)
      {
        return (names, false)
      }
      try LoadedUnits(tree: tree).forget()
      return try tree.writeVolatile(text, to: Places.anchor) ? (names, true) : ([], false)
    } catch {
      throw Failure(code: .rolledBack, message: error.message)
    }
  }

  private func leavesPort(_ unit: ReleaseUnit, from old: InstalledRelease?, to new: InstalledRelease) -> Bool
  {
    (old?.manifest.ports ?? []).contains { port in
      (UnitText.runs(unit.row, as: port.unit) || unit.name == port.socket)
        && !new.manifest.ports.contains {
          $0.number == port.number && $0.transport == port.transport && $0.unit == port.unit
        }
    }
  }

  /// Has the folders made that the services write to, as a boot would (tmpfiles.d(5)): a unit whose `ReadWritePaths=`
  /// are not there does not start.
  private func makeState(_ release: InstalledRelease) throws(Failure) {
    let files = release.manifest.temporaryFiles
    guard !files.isEmpty else { return }
    let words = ["systemd-tmpfiles", "--create"] + (root == "/" ? [] : ["--root=" + root])
    let run = tree.calls.run(
      words + files.map { "/" + $0 }, input: [], outputLimit: 0, milliseconds: 60_000)
    if run.status != 0 {
      throw Failure(code: .rolledBack, message: "systemd-tmpfiles exited with status \(run.status)")
    }
  }

  private func handOverData(to release: InstalledRelease, isWayBack: Bool) throws(Failure) {
    guard root == "/" else { return }
    var directories: DataDirectories
    do throws(NodeFailure) { directories = try DataDirectories(tree, active: nil) } catch {
      throw Failure(code: .rolledBack, message: error.message)
    }
    try directories.follow(release, manager, isWayBack: isWayBack)
  }

  /// A daemon that goes on running may be writing its file just now, so that one stays. Units make theirs once more after
  /// the old process has gone, but their conditions and checks come before that.
  private func makeFiles(of release: InstalledRelease, for units: [ReleaseUnit]) throws(Failure) {
    let table: UnitTable = UnitTable(release.manifest.units)
    do throws(Refusal) {
      for path in release.manifest.host.madeFiles {
        let readers: [String] = table.readers(of: FileRecipe.path(of: path))
        guard readers.isEmpty || units.contains(where: { readers.contains($0.row.name) }) else { continue }
        try MadeFiles(tree: tree, release: release).make([path], isFinal: readers.isEmpty)
      }
    } catch {
      throw Failure(code: .rolledBack, message: (error.subject.map { $0 + ": " } ?? "") + error.message)
    }
  }

  /// Gives the files that change today's date. Those of an earlier release are older than what a daemon has loaded, and one such
  /// as BIND would take them for unchanged.
  private func redate(_ release: InstalledRelease, after old: InstalledRelease) {
    let before: Set<String> = Set(old.manifest.files.map { "\($0.digest) \($0.path)" })
    let paths: [String] =
      release.manifest.files.filter { $0.tree == nil && !before.contains("\($0.digest) \($0.path)") }.map {
        $0.path
      }
      + (old.id == release.id ? [] : release.secrets)
    guard root == "/", !paths.isEmpty else { return }
    let words: [String] = ["touch", "-c"] + paths.map { "/" + Places.stored($0, in: release.id) }
    if tree.calls.run(words, input: [], outputLimit: 0, milliseconds: 60_000).status != 0 {
      console.say("WARN", "cannot renew the dates of the changed files, so a daemon may not read them again")
    }
  }

  /// Has the kernel, sshd and apt take the release's settings, and the host's again for those that it lacks.
  private func reloadSystem(
    _ names: [String], from old: InstalledRelease?, to release: InstalledRelease?, isWayBack: Bool
  ) throws(Failure) {
    typealias Host = BundleManifest.HostChanges
    guard root == "/" else { return }
    if names.contains(Host.sshUnit) { try manager.reloadSSH() }
    let kernel: KernelSettings = KernelSettings(tree: tree)
    let (former, keys): ([String], [String]) = (
      old?.manifest.kernelSettings ?? [], release?.manifest.kernelSettings ?? []
    )
    do throws(Refusal) {
      let refusal: String? = try asRefusal { () throws(NodeFailure) in
        try kernel.note(keys.filter { !former.contains($0) })
        return try kernel.restore(allBut: keys, former: former)
      }
      if let refusal { console.say("WARN", "the kernel refuses a former setting: \(refusal)") }
      try NodePackages(tree, root: root)?.claim(for: release?.manifest)
    } catch {
      // These take room, and a full disk must not prevent the way back.
      guard isWayBack else { throw Failure(code: .rolledBack, message: error.message) }
      console.say("WARN", error.message)
    }
    // Files of the host that were read after the release's may have set other values at the boot.
    let isDue: Bool = names.contains(Host.kernelUnit) || old?.additions != release?.additions
    guard isDue, release?.links[Host.kernelSettings] != nil, let cause = kernel.apply(Host.kernelSettings)
    else { return }
    throw Failure(code: .rolledBack, message: "the kernel refuses a setting: \(cause)")
  }

  /// Units that the host ran before any release had them. Without the record, sshd counts as one, so that a way back does
  /// not lock the operator out.
  var hostUnits: [String] {
    lenient { () throws(NodeFailure) in try tree.lines(in: Places.hostUnits) ?? [] }
      ?? [BundleManifest.HostChanges.sshUnit]
  }

  /// Has systemd read its units again. Those whose files are gone stop first: afterwards it would not know their `ExecStop=`,
  /// and a firewall would stay closed. That one stops last, when nothing listens behind it.
  /// The host's own units restart instead, with their own files: sshd may be one of them.
  private func reload(without gone: [String], of release: InstalledRelease?, masks: [String] = [])
    throws(Failure)
  {
    _ = lenient { () throws(NodeFailure) in try LoadedUnits(tree: tree).forget() }
    manager.know(gone)
    let returning = hostUnits.filter { gone.contains($0) && !masks.contains($0) }
    // One that is not loaded has stopped, which systemctl(1) calls a failure.
    let running = gone.filter { !returning.contains($0) && manager.state($0) != "inactive" }
    let seconds = (release?.units ?? []).filter { running.contains($0.name) }.stopSeconds
    for isFirewall in [false, true] {
      let names = running.filter { ($0 == BundleManifest.Unit.firewall) == isFirewall }
      if !names.isEmpty { manager.stopRemoved(names, seconds: seconds) }
    }
    // It has gone as it should, and would stay among the host's failed units.
    manager.know(running)
    for name in running.filter({ manager.state($0) == "failed" }) {
      console.say("WARN", "\(name), which the release no longer has, has failed; see `journalctl -u \(name)`")
      manager.attempt(["reset-failed", name])
    }
    try manager.run(["daemon-reload"], .manager)
    guard !returning.isEmpty else { return }
    manager.attempt(["reset-failed"] + returning)
    manager.attempt(["restart"] + returning)
  }

  /// What the way back changes; `nil` if there is nothing to go back to.
  func changed(back new: InstalledRelease, to old: InstalledRelease?) -> ReleaseChange? {
    old?.change(from: new, in: tree)
  }

  /// Units of a release that a boot would start and that do not run.
  func idle(_ release: InstalledRelease?) -> [(name: String, state: String)] {
    manager.know(release?.units.names ?? [])
    let histories: [ServiceManager.History] = (release?.units ?? []).map { manager.history(of: $0.name) }
    return zip(release?.units ?? [], histories).compactMap { unit, history in
      let state = manager.state(of: unit, history)
      let hasToRun = unit.role != .job && unit.role != .step
      let isDown = state == "failed" || state == ServiceManager.withoutRules
      return isDown || state == "inactive" && hasToRun ? (unit.name, state) : nil
    }
  }

  // MARK: Runs that are cut off

  /// Whether no run before this one was cut off while it changed units.
  var isSettled: Bool { unsettled.names.isEmpty && unsettled.reloads.isEmpty }

  /// Keeps which units are about to change, before the switch.
  ///
  /// - Parameter edited: Paths that somebody has changed on the node, and that the switch replaces.
  func announce(from old: InstalledRelease?, to new: InstalledRelease?, edited: [String] = []) {
    let (others, nextOthers) = (Set(old?.otherUnits ?? []), new?.otherUnits ?? [])
    guard let new else {
      let names = (old?.manifest.units ?? []).flatMap { $0.startedNames } + others
      return unsettled.add(names, reloads: old?.change(from: nil, in: tree).reloads ?? [])
    }
    let change = new.change(from: old, edited: edited, in: tree)
    unsettled.add(
      change.stops + change.restarts + others.symmetricDifference(nextOthers), reloads: change.reloads)
    guard let old else { return }
    do throws(NodeFailure) {
      try ReleasesInUse(tree: tree).note(leaving: old, ending: change.stops + change.restarts, manager)
    } catch {
      console.say("WARN", error.message)
    }
  }

  /// The same for a restart under the active release.
  func announce(restarts: [String]) { unsettled.add(restarts) }

  /// After a switch that has failed: what was stopped for it runs again.
  func callOff() {
    if !isSettled { startIdle(among: unsettled.names) }
    settle()
  }

  /// The units are as the active release has them.
  func settle() { unsettled.clear() }
}

extension Console {
  /// Says why a release is not to stay. The first unit to fail is the cause, whatever happens on the way back.
  func say(_ failure: Activation.Failure) {
    failedUnit = failedUnit ?? failure.unit
    if let refusal = failure.refusal { return refuse(refusal) }
    say("ERROR", failure.message, about: failure.unit)
  }
}
