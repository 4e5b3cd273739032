internal import BundleReading
internal import Bundles
internal import InstallerCalls

/// Waits until units of a release live.
struct UnitWatch {
  private struct Unit {
    var name: String
    var probes: [BundleManifest.Probe]
    /// It may crash until other nodes are there.
    var needsOthers: Bool
    /// When it was first seen to live, and to do so ever since.
    var since: Int?
  }

  private let activation: Activation
  private let release: InstalledRelease
  /// Nothing waits for nodes that are down: a service that is starting counts as one that lives.
  private let isAlone: Bool
  private let units: [Unit]
  private var calls: any InstallerCalls { activation.tree.calls }

  init(activation: Activation, release: InstalledRelease, names: [String], isWayBack: Bool = false) {
    self.activation = activation
    self.release = release
    let forms = release.manifest.formsQuorum
    isAlone = isWayBack || forms
    units = names.compactMap { name in
      guard let unit = release.manifest.units.first(where: { UnitText.names($0).contains(name) }) else {
        return nil
      }
      // What tells that it lives; never a quorum.
      var probes = [unit.live].compactMap { $0 }
      if let ready = unit.ready, ready.quorum == nil { probes.append(ready) }
      probes = isWayBack ? [] : probes.filter { $0.quorum == nil || !forms }
      return Unit(name: name, probes: probes, needsOthers: forms && unit.live == nil)
    }
  }

  func wait() throws(Activation.Failure) {
    var units = units
    let patience = activation.startLimits(of: units.map { $0.name }, release).reduce(Activation.patience, max)
    var deadline = calls.milliseconds() + patience
    var pause = 100
    while true {
      var waiting: [Unit] = []
      for unit in units {
        if let unit = try look(at: unit) { waiting.append(unit) }
      }
      if waiting.isEmpty { return }
      // A unit that is ordered after another one begins to start only now.
      if waiting.count < units.count { deadline = calls.milliseconds() + patience }
      units = waiting
      guard calls.milliseconds() < deadline else {
        // An inactive one only waits for its turn.
        let slow = units.first { activation.state($0.name) != "inactive" } ?? units[0]
        throw activation.crash(among: units.map { $0.name })
          ?? Activation.Failure(
            code: .rolledBack, message: "\(slow.name) is not running after \(patience / 1000) s")
      }
      // A process that dies at once was active for a moment: it is asked again a second later.
      calls.pause(milliseconds: units.contains { $0.since != nil } ? 1000 : pause)
      pause = min(2000, pause * 2)
    }
  }

  /// The unit as it is to be looked at again; `nil` if it lives.
  private func look(at unit: Unit) throws(Activation.Failure) -> Unit? {
    var unit = unit
    let state = activation.state(unit.name)
    let names = units.map { $0.name }
    if state == "failed" {
      throw activation.crash(among: names)
        ?? Activation.Failure(code: .rolledBack, message: "\(unit.name) failed")
    }
    // A oneshot that is done is inactive again.
    if state == "inactive", unit.probes.isEmpty { return nil }
    let isActive = state == "active" || state == "reloading"
    var isUp = isActive
    if !isActive {
      let restarts = activation.restarts(of: unit.name)
      if restarts.isLoop, !unit.needsOthers { throw restarts.failure }
      isUp = isAlone && state == "activating" && !restarts.isDown
    }
    guard isUp, unit.probes.allSatisfy({ holds($0) }) else {
      unit.since = nil
      return unit
    }
    let now = calls.milliseconds()
    let since = unit.since ?? now
    unit.since = since
    guard now - since >= (isActive ? 1000 : 5000) else { return unit }
    if !isActive {
      activation.console.say("INFO", "\(unit.name) is starting; it may be waiting for other nodes")
    }
    return nil
  }

  private func holds(_ probe: BundleManifest.Probe) -> Bool {
    ReleaseProbes(calls: calls, manifest: release.manifest).refusal(probe) == nil
  }
}
