internal import BundleReading
internal import Bundles
internal import Encodings
internal import InstallerCalls

/// What a node says of itself: `status` and `attest`.
extension Session {
  func status() throws(Refusal) -> ExitCode {
    let release = try current()
    let (previous, staged, run, floor) = try asRefusal { () throws(NodeFailure) in
      (
        try InstalledRelease.name(tree, Places.previous), try InstalledRelease.name(tree, Places.staged),
        try InstallerLock(tree: tree).run(), try Switching.floor(tree)
      )
    }
    let waiting = lenient { () throws(NodeFailure) in try Confirmation.pending(tree) } ?? nil
    let lease = lenient { () throws(NodeFailure) in try Lease.current(tree) } ?? nil
    let isLive = options.root == "/"
    let idle = isLive ? activation.idle(release) : []
    let keys = keys(areNeeded: release != nil)
    var lost: [InstallerStatus.LostSetting] = []
    if isLive, tree.calls.user() == 0, let release {
      lost = try asRefusal { () throws(NodeFailure) in try KernelSettings(tree: tree).lost(of: release) }
    }
    if options.isJSON {
      var status = InstallerStatus()
      if let release { describe(release, in: &status) }
      (status.previous, status.staged, status.floor) = (previous, staged, floor)
      if run != .unknown { (status.isInterrupted, status.isRunning) = (run == .interrupted, run == .running) }
      status.idle = idle.map { $0.name }
      status.unconfirmed = waiting.map { .init(release: $0.release, seconds: secondsLeft($0)) }
      status.lease = lease?.status(tree.calls)
      status.bootID = line("proc/sys/kernel/random/boot_id")
      status.clock = .init(
        time: Timestamp(secondsSince1970: tree.calls.seconds()).text,
        isSynchronised: tree.calls.isClockSet() > 0)
      if isLive, tree.calls.user() == 0 { status.services = release.map { services(of: $0) } }
      (status.keys, status.lostSettings) = (keys, lost)
      status.lastRun = LastRun.read(tree)
      console.result(status.json)
    } else if let release {
      let manifest = release.manifest
      console.result(
        "active: \(manifest.target.node) \(manifest.version), sequence \(manifest.sequence), \(release.id)")
      if !release.waived.isEmpty { console.result("waived: \(release.waived.joined(separator: " "))") }
      if let previous { console.result("before: \(previous)") }
      if let staged { console.result("staged: \(staged)") }
    } else {
      console.result("no release is installed")
    }
    if let keys { tell(keys) }
    for unit in idle { console.say("WARN", "\(unit.name) is \(unit.state)") }
    for setting in lost { console.say("WARN", setting.text) }
    if let waiting, run != .running {
      console.say(
        "WARN",
        """
        the release is not confirmed: in \(secondsLeft(waiting)) s this node rolls back, \
        unless you run `imagegen-install confirm \(waiting.release.prefix(12))`
        """)
    }
    if let lease { console.say("INFO", lease.refusal(tree.calls).message) }
    switch run {
    case .ended: break
    case .interrupted: console.say("WARN", "a run was interrupted; run `imagegen-install recover`")
    case .running: console.say("INFO", "another imagegen-install is changing this node")
    case .unknown:
      console.say("WARN", "another run is in progress or was interrupted; run `status` as root to see which")
    }
    return .done
  }

  /// `nil` on a node that has no directory of keys and needs none: it has never had a bundle.
  private func keys(areNeeded: Bool) -> InstallerStatus.Keys? {
    let folder = lenient { () throws(NodeFailure) in try tree.status(TrustStore.folder) } ?? nil
    guard areNeeded || folder != nil || options.keys != nil else { return nil }
    do throws(Refusal) {
      let store = try trust()
      return .init(trusted: store.trustedIDs, revoked: store.revokedIDs, threshold: store.threshold)
    } catch {
      return .init(trusted: [], revoked: [], threshold: 0, problem: error.message)
    }
  }

  private func tell(_ keys: InstallerStatus.Keys) {
    if let problem = keys.problem { return console.say("WARN", "cannot read the trusted keys: \(problem)") }
    guard !options.isJSON else { return }
    let needed = keys.threshold > 1 ? "; \(keys.threshold) must sign" : ""
    console.result(
      "trusted keys: \(keys.trusted.isEmpty ? "none" : keys.trusted.joined(separator: " "))\(needed)")
    console.result("revoked keys: \(keys.revoked.isEmpty ? "none" : keys.revoked.joined(separator: " "))")
  }

  private func secondsLeft(_ waiting: Confirmation) -> Int {
    let left = lenient { () throws(NodeFailure) in try waiting.left(tree) } ?? nil
    return left.map { ($0 + 999) / 1000 } ?? waiting.seconds
  }

  private func line(_ path: String) -> String? {
    let bytes = lenient { () throws(NodeFailure) in try tree.read(path, limit: 4096) } ?? nil
    return bytes.map { String(decoding: Array($0.prefix { $0 != 10 }), as: UTF8.self) }
  }

  private func describe(_ release: InstalledRelease, in status: inout InstallerStatus) {
    let manifest = release.manifest
    status.active = InstallerStatus.Release(
      id: release.id, fleet: manifest.target.fleet, node: manifest.target.node, version: manifest.version,
      sequence: manifest.sequence, builder: manifest.toolVersion)
    status.active?.content = manifest.content
    status.directories = DataDirectory.paths(of: manifest) { release.text(of: $0, in: tree) }
    status.waived = release.waived
    status.certificates = certificates(of: release)
    status.groups = manifest.quorums.map {
      InstallerStatus.Group(name: $0.group, voters: $0.size, unit: $0.unit, votes: $0.votes)
    }
  }

  private func services(of release: InstalledRelease) -> [InstallerStatus.Service] {
    let health: ReleaseHealth = ReleaseHealth(tree: tree, manager: manager, console: console)
    let states: [ReleaseHealth.UnitState] = health.states(of: release)
    let probes: ReleaseProbes = ReleaseProbes(tree, manifest: release.manifest)
    return health.services(in: states, probes).map { service in
      var service = service
      if let probe = release.units.first(where: { $0.name == service.unit })?.row.leader {
        service.leads = service.isLive && probes.refusal(probe) == nil
      }
      service.since = manager.date(of: states.first { $0.unit.name == service.unit }?.entered).map {
        Timestamp(secondsSince1970: $0).text
      }
      return service
    }
  }

  /// A file may have several, as while an authority is replaced: the first to end counts.
  private func certificates(of release: InstalledRelease) -> [InstallerStatus.Certificate] {
    var rows: [InstallerStatus.Certificate] = []
    for secret in release.manifest.secrets where !secret.isPrivate {
      let bytes = lenient { () throws(NodeFailure) in
        let place =
          release.secrets.contains(secret.path)
          ? Places.stored(secret.path, in: release.id) : try tree.resolved(secret.path)
        return try place.flatMap { place throws(NodeFailure) in
          try tree.read(place, limit: SecretFolder.fileLimit)
        }
      }
      let ends = PEM.certificates((bytes ?? nil) ?? []).compactMap { CertificateWindow(der: $0)?.end }
      guard let end = ends.min() else { continue }
      rows.append(.init(path: "/" + secret.path, notAfter: Timestamp(secondsSince1970: end).text))
    }
    return rows
  }

  func attest() throws(Refusal) -> ExitCode {
    guard let release = try current() else { throw Refusal(.layout, "no release is installed") }
    let differences = try asRefusal { () throws(NodeFailure) in
      try Attestation(tree: tree, release: release, digests: digests).differences()
    }
    for difference in differences {
      console.refuse(Refusal(rule: .edit, difference.what, subject: "/" + difference.path))
    }
    do throws(Refusal) { try checkRevocation(of: release) } catch {
      console.say("WARN", "this node would no longer take the active release: \(error.message)")
    }
    let added: [String] = try asRefusal { () throws(NodeFailure) in
      try WrittenFiles(tree, of: release).paths.prefix(1000).map { "/" + $0 }
    }
    for path in added where !options.isJSON { console.result("added on this node, and kept: " + path) }
    if options.isJSON {
      let statement = DriftStatement(
        differences: differences.map { .init(path: "/" + $0.path, what: $0.what) }, added: added)
      console.result(
        statement.json(
          node: release.manifest.target.node, digest: String(release.id.prefix(64)),
          date: Timestamp(secondsSince1970: tree.calls.seconds()).text))
    } else if differences.isEmpty {
      console.result("all files match the signed release")
    }
    return differences.isEmpty ? .done : .layout
  }
}
