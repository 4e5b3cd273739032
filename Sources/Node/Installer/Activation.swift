internal import BundleReading
internal import Bundles
internal import InstallerCalls

/// Has the system's manager run what changed, and watches whether it lives.
struct Activation {
  let tree: NodeTree
  let root: String
  let console: Console

  /// How long a unit may take to become active, and to live, unless it asks for more.
  static let patience = 120_000
  private static let day = 86_400_000

  /// Why a release is not to stay.
  struct Failure: Error {
    var code: ExitCode
    var message: String
  }

  // MARK: Forwards

  /// Stops what is gone, starts what is new or changed, and waits until all of it lives. `also`: units to start in any case.
  func run(from old: InstalledRelease?, to new: InstalledRelease, also: [String] = []) throws(Failure) {
    let changed = try prepare(from: old, to: new, self.changed(from: old, to: new) + also)
    if !changed.isEmpty {
      let daemons = changed.filter { !isStep($0, new) }
      if new.manifest.formsQuorum {
        // A member of a cluster that forms lives and waits for the others: nobody may wait for it to be ready. What ran
        // before is gone first, or it would be taken for what comes.
        try startAnew(changed)
      } else if !daemons.isEmpty {
        do throws(Failure) {
          // They may start one after another.
          let total = startLimits(of: daemons, new).reduce(0, +)
          try systemctl(["restart"] + daemons, patience: min(max(Self.patience, total), Self.day))
        } catch {
          throw crash(among: daemons) ?? error
        }
      }
      // A step may wait for a service, which is watched meanwhile.
      let steps = changed.filter { isStep($0, new) }
      if !new.manifest.formsQuorum, !steps.isEmpty { try systemctl(["restart", "--no-block"] + steps) }
      try UnitWatch(activation: self, release: new, names: daemons + steps).wait()
    }
    settle()
  }

  /// Has the units of the active release run that do not; says whether there were any.
  func complete(_ release: InstalledRelease?) throws(Failure) -> Bool {
    let idle = idle(release).map { $0.name }
    guard !idle.isEmpty || !unsettled.isEmpty else { return false }
    if let release {
      try run(from: release, to: release, also: idle)
    } else {
      try reload(without: unsettled)
      settle()
    }
    return true
  }

  // MARK: Backwards

  /// Has the release from before run again. It is back once its services run: they were ready before, and to be ready again
  /// they may need nodes that are down.
  /// `changed`: what differs between the two, found while both were on the disk.
  func goBack(from new: InstalledRelease, to old: InstalledRelease?, changed: [String]) throws(Failure) {
    if let old {
      let changed = try prepare(from: new, to: old, changed)
      if !changed.isEmpty {
        try startAnew(changed)
        let daemons = changed.filter { !isStep($0, old) }
        try UnitWatch(activation: self, release: old, names: daemons, isWayBack: true).wait()
      }
    } else {
      try reload(without: new.manifest.units.flatMap { UnitText.names($0) }.sorted())
    }
    settle()
  }

  /// Has the units of the active release started that do not run, and waits for none: whatever else is wrong, services that
  /// an interrupted run has stopped are not to wait for it.
  func startIdle() {
    do throws(NodeFailure) {
      let release = try InstalledRelease.at(tree, Places.current)
      let names = idle(release).map { $0.name }
      guard !names.isEmpty, manage(["daemon-reload"]) == 0 else { return }
      _ = manage(["start", "--no-block"] + names)
    } catch {
      console.say("WARN", error.message)
    }
  }

  /// Has the unit run that goes back unless the release is confirmed.
  func startCountdown() throws(Failure) {
    try reload()
    try systemctl(["restart", ConfirmationUnit.name], .manager)
  }

  /// Stops units and starts them, without waiting for them to be ready.
  private func startAnew(_ names: [String]) throws(Failure) {
    try systemctl(["stop"] + names)
    // systemd keeps the number of restarts until the next start: crashes of the other release would count for this one.
    _ = manage(["reset-failed"] + names)
    try systemctl(["start", "--no-block"] + names)
  }

  // MARK: What both begin with

  /// Stops what is gone and makes directories; the units to start.
  private func prepare(
    from old: InstalledRelease?, to new: InstalledRelease, _ changed: [String]
  ) throws(Failure) -> [String] {
    let interrupted = unsettled
    let names = Set(new.manifest.units.flatMap { UnitText.names($0) })
    let before = Set((old?.manifest.units ?? []).flatMap { UnitText.names($0) } + interrupted)
    try reload(without: before.filter { !names.contains($0) }.sorted())
    try makeState(new)
    let wanted = Set(changed + interrupted)
    return new.manifest.units.filter { $0.isEnabled }.flatMap { UnitText.names($0) }.filter {
      wanted.contains($0)
    }.sorted()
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

  /// Has the manager read its units again. Those whose files are gone stop first: afterwards it would not know their
  /// `ExecStop=`, and a firewall would stay closed.
  private func reload(without gone: [String] = []) throws(Failure) {
    stop(gone)
    try systemctl(["daemon-reload"], .manager)
  }

  /// Units that a boot would start and that run something else than they did: their own file, or one that they read, is not
  /// what it was.
  func changed(from old: InstalledRelease?, to new: InstalledRelease) -> [String] {
    if let old, old.id == new.id { return [] }
    let tree = tree
    var files = ServiceFiles(new.manifest) { path in
      lenient { () throws(NodeFailure) in
        try tree.read(Places.stored(path, in: new.id), limit: UnitText.limit)
      } ?? nil
    }
    let restarted = files.restarted(after: old?.manifest, secrets: changedSecrets(from: old, to: new))
    return new.manifest.units.filter { restarted.contains($0.name) }.flatMap { UnitText.names($0) }.sorted()
  }

  /// The same for the way back, where there may be nothing to go back to.
  func changed(back new: InstalledRelease, to old: InstalledRelease?) -> [String] {
    old.map { changed(from: new, to: $0) } ?? []
  }

  /// Secrets that one of two releases holds with another content than the other.
  private func changedSecrets(from old: InstalledRelease?, to new: InstalledRelease) -> Set<String> {
    guard let old else { return Set(new.secrets) }
    let content = { (path: String, release: InstalledRelease) in
      release.secrets.contains(path)
        ? lenient { () throws(NodeFailure) in
          try tree.read(Places.stored(path, in: release.id), limit: SecretFolder.fileLimit)
        } ?? nil : nil
    }
    return Set((old.secrets + new.secrets).filter { content($0, old) != content($0, new) })
  }

  /// Whether a unit does something once, and has ended when it is done.
  func isStep(_ name: String, _ release: InstalledRelease) -> Bool {
    values(of: "Type", in: name, release) == ["oneshot"]
  }

  /// How long each of these services may take to start, in milliseconds, up to a day.
  func startLimits(of names: [String], _ release: InstalledRelease) -> [Int] {
    names.filter { !isStep($0, release) }.flatMap { values(of: "TimeoutStartSec", in: $0, release) }
      .compactMap { $0.hasSuffix("s") ? UInt32($0.dropLast()) : nil }.map { min(Int($0) * 1000, Self.day) }
  }

  private func values(of key: String, in name: String, _ release: InstalledRelease) -> [String] {
    guard let unit = release.manifest.units.first(where: { UnitText.names($0).contains(name) }) else {
      return []
    }
    do throws(NodeFailure) {
      let path = Places.stored(Places.units + unit.name, in: release.id)
      return UnitText.values(of: key, in: try tree.read(path, limit: UnitText.limit) ?? [])
    } catch {
      return []
    }
  }

  // MARK: The manager

  private func systemctl(_ words: [String], _ code: ExitCode = .rolledBack, patience: Int = Self.patience)
    throws(Failure)
  {
    let status = manage(words, patience: patience)
    guard status != 0 else { return }
    let hint = root == "/" ? "" : "; use --no-start for a root that does not run"
    throw Failure(
      code: code, message: "systemctl \(words.joined(separator: " ")) exited with status \(status)\(hint)")
  }

  /// With the root, which systemctl(1) refuses for these verbs: units of the running system are not those of another root.
  private func manage(_ words: [String], patience: Int = Self.patience) -> Int32 {
    let command = ["systemctl"] + (root == "/" ? [] : ["--root=" + root]) + words
    // A unit may have to stop first.
    return tree.calls.run(command, input: [], outputLimit: 4096, milliseconds: 180_000 + patience).status
  }

  /// One that is not loaded has stopped, which systemctl(1) calls a failure.
  private func stop(_ names: [String]) {
    let names = names.filter { state($0) != "inactive" }
    if !names.isEmpty { _ = manage(["stop"] + names) }
  }

  /// `active`, `failed` or another word of systemctl(1), is-active; empty if there is no manager to ask.
  func state(_ name: String) -> String {
    let run = tree.calls.run(
      ["systemctl", "is-active", name], input: [], outputLimit: 64, milliseconds: 30_000)
    return String(decoding: run.output.filter { $0 > 32 }, as: UTF8.self)
  }

  /// Units of a release that a boot would start and that do not run.
  func idle(_ release: InstalledRelease?) -> [(name: String, state: String)] {
    guard let release else { return [] }
    return release.manifest.units.filter { $0.isEnabled }.flatMap { UnitText.names($0) }.sorted().map {
      (name: $0, state: state($0))
    }.filter { unit in
      unit.state == "failed" || unit.state == "inactive" && !isStep(unit.name, release)
    }
  }

  /// How a unit's process ended, and how often the manager has started it again.
  struct Restarts {
    var name: String
    var count: Int
    /// It failed, or is down until the manager starts it again.
    var isDown: Bool
    var end: String

    /// More than that and it is broken. A service that only waits for another one needs fewer.
    var isLoop: Bool { count >= 5 }

    var failure: Failure {
      Failure(
        code: .rolledBack,
        message: "\(name) fails with \(end) (restarts: \(count)); run `journalctl -u \(name)` to see why")
    }
  }

  /// When a unit became active, in seconds since 1970.
  func activeSince(_ name: String) -> Int? {
    let run = tree.calls.run(
      ["systemctl", "show", "--property=ActiveEnterTimestampMonotonic", name], input: [], outputLimit: 128,
      milliseconds: 30_000)
    guard let value = UnitText.assignments(run.output).first?.value, let moment = Int(value), moment > 0
    else {
      return nil
    }
    return tree.calls.seconds() - (tree.calls.milliseconds() - moment / 1000) / 1000
  }

  func restarts(of name: String) -> Restarts {
    let run = tree.calls.run(
      ["systemctl", "show", "--property=NRestarts,SubState,ExecMainCode,ExecMainStatus,Result", name],
      input: [],
      outputLimit: 256, milliseconds: 30_000)
    var values: [String: String] = [:]
    for (key, value) in UnitText.assignments(run.output) { values[key] = value }
    // 1 is CLD_EXITED of waitid(2); the others are signals.
    let how = values["ExecMainCode"] == "1" ? "exit status" : "signal"
    let status = values["ExecMainStatus"] ?? "0"
    // The main process is not the cause if it never ran, or if systemd ended it after a timeout.
    let result = values["Result"] ?? "unknown"
    return Restarts(
      name: name, count: values["NRestarts"].flatMap { Int($0) } ?? 0,
      isDown: ["auto-restart", "failed"].contains(values["SubState"] ?? ""),
      end: status == "0" || result == "timeout" ? "result \(result)" : "\(how) \(status)")
  }

  /// The unit that fails most often: others may only have failed because they need it.
  func crash(among names: [String]) -> Failure? {
    var worst: Restarts?
    for name in names {
      let found = restarts(of: name)
      if found.count > worst?.count ?? (found.isDown ? -1 : 0) { worst = found }
    }
    return worst?.failure
  }

  // MARK: Runs that are cut off

  /// Units that a run was about to stop and start when it was cut off.
  private var unsettled: [String] {
    do throws(NodeFailure) {
      let text = try tree.read(Places.unsettled, limit: 1 << 20) ?? []
      return text.split(separator: 10).map { String(decoding: $0, as: UTF8.self) }.filter {
        UnitText.isName($0)
      }
    } catch {
      return []
    }
  }

  /// Whether no run before this one was cut off while it changed units.
  var isSettled: Bool { unsettled.isEmpty }

  /// Keeps which units are about to change, before the switch: if the run ends here, the next one has them run what is
  /// active. A root without /run is not running.
  func announce(from old: InstalledRelease?, to new: InstalledRelease?) {
    let units = { (release: InstalledRelease?) in
      Set((release?.manifest.units ?? []).flatMap { UnitText.names($0) })
    }
    let staying = units(new)
    let names = Set(
      units(old).filter { !staying.contains($0) } + unsettled
        + (new.map { changed(from: old, to: $0) } ?? []))
    do throws(NodeFailure) {
      guard try tree.status("run")?.kind == .directory else { return }
      try tree.makeFolders(Places.parent(Places.unsettled))
      try tree.remove(Places.unsettled)
      try tree.create(Places.unsettled, mode: 0o644, isDurable: false) { file throws(NodeFailure) in
        try tree.write(names.sorted().flatMap { Array($0.utf8) + [10] }, to: file, Places.unsettled)
      }
    } catch {
      console.say("WARN", error.message)
    }
  }

  /// The units are as the active release has them.
  func settle() {
    do throws(NodeFailure) {
      if try tree.status(Places.unsettled) != nil { try tree.remove(Places.unsettled) }
    } catch {
      console.say("WARN", error.message)
    }
  }
}

/// What a question gives that may fail without consequence.
func lenient<Value>(_ body: () throws(NodeFailure) -> Value) -> Value? {
  do throws(NodeFailure) {
    return try body()
  } catch {
    return nil
  }
}
