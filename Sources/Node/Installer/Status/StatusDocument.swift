internal import Bundles
internal import Encodings
internal import InstallerCalls

/// Builds the answer of `status --json`, which adds services, certificates and the clock to the `NodeState`.
struct StatusDocument {
  let context: InstallerContext

  private var tree: NodeTree { context.tree }

  /// Returns the full status. As root on the running system, it probes each service once.
  func make(from state: NodeState) -> InstallerStatus {
    var status = InstallerStatus()
    if let active = state.active { addActiveRelease(active, to: &status) }
    status.previous = state.previousID
    status.staged = state.stagedID
    status.floor = state.sequenceFloor
    if state.otherRun != .unknown {
      status.isInterrupted = state.otherRun == .interrupted
      status.isRunning = state.otherRun == .running
    }
    status.idle = state.idleUnits.map { $0.name }
    status.unconfirmed = state.confirmation.map {
      .init(release: $0.releaseID, seconds: $0.remainingSeconds(in: tree))
    }
    status.lease = state.lease?.status(calls: tree.calls)
    status.bootID =
      ignoringIOErrors { () throws(InstallerError) in
        try tree.readFirstLine(in: "proc/sys/kernel/random/boot_id")
      } ?? nil
    status.clock = .init(
      time: Timestamp(secondsSince1970: tree.calls.seconds()).text,
      isSynchronised: tree.calls.isClockSet() > 0)
    if context.isRunningSystem, tree.calls.user() == 0 {
      status.services = state.active.map { probeServices(of: $0) }
      status.undeclaredListeners = state.active.map { findUndeclaredListeners(beside: $0) } ?? []
    }
    status.keys = state.keys
    status.lostSettings = state.lostSettings
    status.lastRun = LastRun.load(from: tree)
    return status
  }

  /// Adds the release's identity, data directories, skipped rules, certificates and quorum groups to the status.
  private func addActiveRelease(_ release: InstalledRelease, to status: inout InstallerStatus) {
    let manifest = release.manifest
    status.active = InstallerStatus.Release(
      id: release.id, fleet: manifest.target.fleet, node: manifest.target.node, version: manifest.version,
      sequence: manifest.sequence, builder: manifest.toolVersion)
    status.active?.content = manifest.content
    status.directories = release.dataDirectoryPaths(in: tree)
    status.waived = release.skippedRules
    status.certificates = readCertificateExpiries(of: release)
    status.groups = manifest.quorums.map { quorum in
      InstallerStatus.Group(name: quorum.group, voters: quorum.size, unit: quorum.unit, votes: quorum.votes)
    }
  }

  /// Returns the health of each service, whether it leads its cluster, and since when it has been active.
  private func probeServices(of release: InstalledRelease) -> [InstallerStatus.Service] {
    let health = ReleaseHealth(tree: tree, manager: context.serviceManager, console: context.console)
    let states = health.fetchUnitStates(of: release)
    let probes = ReleaseProbes(manifest: release.manifest, calls: tree.calls, console: context.console)
    return health.checkServices(in: states, using: probes).map { service in
      var service = service
      if let probe = release.units.first(where: { $0.name == service.unit })?.definition.leader {
        service.leads = service.isLive && probes.failureReason(of: probe) == nil
      }
      service.since = timestamp(microsecondsSinceBoot: states.first { $0.unit.name == service.unit }?.entered)
      return service
    }
  }

  /// Returns the programs, other than sshd, that a firewall which is not `closed` leaves open to everyone.
  private func findUndeclaredListeners(beside release: InstalledRelease) -> [InstallerStatus.Listener] {
    guard release.units.contains(where: { $0.role == .firewall }), !release.manifest.baseline.closesOtherPorts
    else { return [] }
    do throws(InstallerError) {
      return try UndeclaredListeners(tree: tree, manifest: release.manifest)
        .find(exceptUnits: [BundleManifest.HostChanges.sshUnit])
    } catch {
      context.console.log(.warning, "cannot list the open ports: " + error.message)
      return []
    }
  }

  /// Converts a time of the monotonic clock to a date. Returns `nil` for 0, which means never.
  private func timestamp(microsecondsSinceBoot time: Int?) -> String? {
    guard let time, time > 0 else { return nil }
    let now = tree.calls.seconds()
    let elapsedSeconds = (tree.calls.milliseconds() - time / 1000) / 1000
    return Timestamp(secondsSince1970: now - elapsedSeconds).text
  }

  /// Returns when each certificate file expires. Of several in one file, as while a CA is replaced, the earliest counts.
  private func readCertificateExpiries(of release: InstalledRelease) -> [InstallerStatus.Certificate] {
    var certificates: [InstallerStatus.Certificate] = []
    for secret in release.manifest.secrets where !secret.isPrivate {
      let text = ignoringIOErrors { () throws(InstallerError) -> [UInt8] in
        if release.secrets.contains(secret.path) {
          return try release.readSecret(at: secret.path, in: tree) ?? []
        }
        guard let path = try tree.resolved(secret.path) else { return [] }
        return try tree.read(path, limit: SecretDirectory.fileSizeLimit) ?? []
      }
      let expiries = PEM.certificates(in: text ?? []).compactMap { CertificateValidity(der: $0)?.notAfter }
      guard let expiry = expiries.min() else { continue }
      certificates.append(.init(path: "/" + secret.path, notAfter: Timestamp(secondsSince1970: expiry).text))
    }
    return certificates
  }
}
