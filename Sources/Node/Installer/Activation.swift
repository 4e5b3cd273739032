internal import BundleReading
internal import Bundles
internal import InstallerCalls

/// Has systemd run what changed, in the order that the units state.
struct Activation {
  let tree: NodeTree
  let root: String
  let console: Console
  /// The operator's limit on the wait for services, in seconds.
  var timeout: Int?
  /// How long the operator wants services to stay ready, in seconds.
  var steady: Int?

  /// Why a release is not to stay.
  struct Failure: Error {
    var code: ExitCode
    var message: String
    /// The unit that is the cause.
    var unit: String?
  }

  var manager: ServiceManager { ServiceManager(calls: tree.calls, root: root) }
  private var unsettled: UnsettledUnits { UnsettledUnits(tree: tree, console: console) }

  // MARK: Forwards

  /// Stops what is gone, starts what is new or changed, and waits until all of it lives. `idle`: units to start in any case.
  func run(from old: InstalledRelease?, to new: InstalledRelease, idle: [String] = []) throws(Failure) {
    try replace(old, by: new, changed: changed(from: old, to: new), idle: idle, isWayBack: false)
  }

  /// Has the units of the active release run that do not; says whether there were any.
  func complete(_ release: InstalledRelease?) throws(Failure) -> Bool {
    let idle = idle(release).map { $0.name }
    guard !idle.isEmpty || !isSettled else { return false }
    if let release {
      try run(from: release, to: release, idle: idle)
    } else {
      try reload(without: unsettled.names, of: nil)
      settle()
    }
    return true
  }

  // MARK: Backwards

  /// Has the release from before run again. It is back once its services run: they were ready before, and to be ready again
  /// they may need nodes that are down.
  /// `changed`: what differs between the two, found while both were on the disk.
  func goBack(from new: InstalledRelease, to old: InstalledRelease?, changed: [String]) throws(Failure) {
    if let old { return try replace(new, by: old, changed: changed, idle: [], isWayBack: true) }
    try reload(without: new.manifest.units.flatMap { $0.startedNames }.sorted(), of: new)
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
  func startIdle() {
    do throws(NodeFailure) {
      let release = try InstalledRelease.at(tree, Places.current)
      let names = idle(release).map { $0.name }
      guard !names.isEmpty, manager.attempt(["daemon-reload"]) == 0 else { return }
      manager.attempt(["start", "--no-block"] + names)
    } catch {
      console.say("WARN", error.message)
    }
  }

  /// Has the unit run that goes back unless the release is confirmed.
  func startCountdown() throws(Failure) {
    if !manager.isCurrent(ConfirmationUnit.name) { try manager.run(["daemon-reload"], .manager) }
    try manager.run(["restart", ConfirmationUnit.name], .manager)
  }

  // MARK: Both ways

  private func replace(
    _ old: InstalledRelease?, by new: InstalledRelease, changed: [String], idle: [String], isWayBack: Bool
  ) throws(Failure) {
    let interrupted = unsettled.names
    let staying = Set(new.manifest.units.flatMap { $0.startedNames })
    let gone = Set((old?.manifest.units ?? []).flatMap { $0.startedNames } + interrupted).subtracting(staying)
    let stale = Set(changed + interrupted)
    let all = new.units.filter { stale.contains($0.name) || idle.contains($0.name) }
    let (firewall, units) = (all.filter { $0.role == .firewall }, all.filter { $0.role != .firewall })
    // What waits for other nodes is gone before it starts again, or the old process would be taken for the new one.
    let ordered =
      isWayBack || new.manifest.formsQuorum
      ? units : units.filter { unit in units.contains { unit.follows($0) || $0.follows(unit) } }
    let others = units.filter { unit in !ordered.contains { $0 === unit } }

    let anchor = try writeAnchor(of: ordered)
    try reload(without: gone.sorted(), of: old)
    try makeState(new)
    if !firewall.isEmpty {
      // The new rules do not close a port that only the old process listens on.
      let moving = units.filter { leavesPort($0, from: old, to: new) }
      try manage(["stop"], moving, seconds: moving.stopSeconds)
      try manage(["reload-or-restart"], firewall)
    }
    let stopping = ordered.filter { stale.contains($0.name) }
    try manage(["stop"], stopping, seconds: stopping.stopSeconds)
    // systemd keeps the number of restarts until the next start: crashes of the other release would count for this one.
    if !units.isEmpty { manager.attempt(["reset-failed"] + units.names) }
    let watch = UnitWatch(
      activation: self, release: new, units: units.filter { !isWayBack || $0.role != .step },
      isWayBack: isWayBack)
    try manage(["start", "--no-block"] + anchor, ordered)
    try manage(["restart", "--no-block"], others.filter { stale.contains($0.name) })
    try manage(["start", "--no-block"], others.filter { !stale.contains($0.name) })
    try watch.wait()
    settle()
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
  private func writeAnchor(of units: [ReleaseUnit]) throws(Failure) -> [String] {
    guard units.count > 1 else { return [] }
    let text = """
      # Written by imagegen-install.
      [Unit]
      Description=Changed services of the active release
      DefaultDependencies=no
      StopWhenUnneeded=yes
      \(units.map { "Wants=\($0.name)\n" }.joined())
      """
    do throws(NodeFailure) {
      return try tree.writeVolatile(text, to: Places.anchor) ? [Places.name(Places.anchor)] : []
    } catch {
      throw Failure(code: .rolledBack, message: error.message)
    }
  }

  private func leavesPort(_ unit: ReleaseUnit, from old: InstalledRelease?, to new: InstalledRelease) -> Bool
  {
    (old?.manifest.ports ?? []).contains { port in
      UnitText.runs(unit.row, as: port.unit)
        && !new.manifest.ports.contains {
          $0.number == port.number && $0.transport == port.transport && $0.unit == port.unit
        }
    }
  }

  /// Has the folders made that the services write to, as a boot would (tmpfiles.d(5)): a unit whose `ReadWritePaths=`
  /// are not there does not start.
  private func makeState(_ release: InstalledRelease) throws(Failure) {
    let files = release.manifest.files.map { $0.path }.filter { path in
      path.hasSuffix(".conf") && (path.hasPrefix("etc/tmpfiles.d/") || path.hasPrefix("usr/lib/tmpfiles.d/"))
    }
    guard !files.isEmpty else { return }
    let words = ["systemd-tmpfiles", "--create"] + (root == "/" ? [] : ["--root=" + root])
    let run = tree.calls.run(
      words + files.map { "/" + $0 }.sorted(), input: [], outputLimit: 0, milliseconds: 60_000)
    if run.status != 0 {
      throw Failure(code: .rolledBack, message: "systemd-tmpfiles exited with status \(run.status)")
    }
  }

  /// Has systemd read its units again. Those whose files are gone stop first: afterwards it would not know their `ExecStop=`,
  /// and a firewall would stay closed. That one stops last, when nothing listens behind it.
  private func reload(without gone: [String], of release: InstalledRelease?) throws(Failure) {
    // One that is not loaded has stopped, which systemctl(1) calls a failure.
    let running = gone.filter { manager.state($0) != "inactive" }
    let seconds = (release?.units ?? []).filter { running.contains($0.name) }.stopSeconds
    for isFirewall in [false, true] {
      let names = running.filter { ($0 == BundleManifest.Unit.firewall) == isFirewall }
      if !names.isEmpty { manager.stopRemoved(names, seconds: seconds) }
    }
    try manager.run(["daemon-reload"], .manager)
  }

  /// Units that restart or reload, in order.
  func changed(from old: InstalledRelease?, to new: InstalledRelease) -> [String] {
    let change = new.change(from: old, in: tree)
    return (change.restarts + change.reloads).sorted()
  }

  /// The same for the way back, where there may be nothing to go back to.
  func changed(back new: InstalledRelease, to old: InstalledRelease?) -> [String] {
    old.map { changed(from: new, to: $0) } ?? []
  }

  /// Units of a release that a boot would start and that do not run.
  func idle(_ release: InstalledRelease?) -> [(name: String, state: String)] {
    (release?.units ?? []).compactMap { unit in
      let state = manager.state(unit.name)
      let hasToRun = unit.role == .daemon || unit.role == .firewall
      return state == "failed" || state == "inactive" && hasToRun ? (unit.name, state) : nil
    }
  }

  // MARK: Runs that are cut off

  /// Whether no run before this one was cut off while it changed units.
  var isSettled: Bool { unsettled.names.isEmpty }

  /// Keeps which units are about to change, before the switch.
  func announce(from old: InstalledRelease?, to new: InstalledRelease?) {
    guard let new else { return unsettled.add((old?.manifest.units ?? []).flatMap { $0.startedNames }) }
    let change = new.change(from: old, in: tree)
    unsettled.add(change.stops + change.restarts + change.reloads)
    guard let old else { return }
    do throws(NodeFailure) {
      try ReleasesInUse(tree: tree).note(leaving: old, ending: change.stops + change.restarts, manager)
    } catch {
      console.say("WARN", error.message)
    }
  }

  /// The units are as the active release has them.
  func settle() { unsettled.clear() }
}

extension Console {
  /// Says why a release is not to stay. The first unit to fail is the cause, whatever happens on the way back.
  func say(_ failure: Activation.Failure) {
    failedUnit = failedUnit ?? failure.unit
    say("ERROR", failure.message, about: failure.unit)
  }
}
