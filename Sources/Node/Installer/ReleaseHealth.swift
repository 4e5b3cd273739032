internal import Bundles
internal import Encodings
internal import InstallerCalls

/// How the services of the active release are.
struct ReleaseHealth {
  let tree: NodeTree
  let root: String
  let console: Console

  typealias Service = InstallerStatus.Service

  /// Every unit that should run, each asked once. Steps that are done say nothing, and the last one of a boot only repeats
  /// what is asked here.
  func services(of release: InstalledRelease, isLive: Bool = false) -> [Service] {
    let probes = ReleaseProbes(tree, manifest: release.manifest)
    let manager = ServiceManager(calls: tree.calls, root: root)
    return release.units.filter { $0.name != BundleManifest.Unit.clusterHealth }.compactMap { unit in
      let state = manager.state(of: unit)
      if unit.role != .daemon,
        state == "active" || state == "inactive" && (unit.role == .job || unit.role == .step)
      {
        return nil
      }
      guard state == "active" || state == "reloading" else {
        return Service(unit: unit.name, isLive: false, isReady: false, reason: "the unit is \(state)")
      }
      let notLive = unit.row.live.flatMap { probes.refusal($0) }
      let notReady = isLive || notLive != nil ? notLive : unit.row.ready.flatMap { probes.refusal($0) }
      return Service(unit: unit.name, isLive: notLive == nil, isReady: notReady == nil, reason: notReady)
    }
  }

  /// As often may a service fail while it is watched.
  private static let patience = 3

  /// Waits until all of them are ready, and stay so for a while: the exit status of `health`.
  func wait(_ options: InstallOptions) -> Int32 {
    guard
      let release = lenient({ () throws(NodeFailure) in try InstalledRelease.at(tree, Places.current) })
        ?? nil
    else {
      console.say("ERROR", "no release is installed")
      return 3
    }
    let calls = tree.calls
    let began = calls.milliseconds()
    let deadline = began + (options.timeout.map { $0 * 1000 } ?? UnitWatch.patience * 1000)
    let steady = (options.steady ?? 0) * 1000
    var since: Int?
    var breaks = 0
    var told = ""
    while true {
      let services = services(of: release, isLive: options.isLive)
      let failed = services.filter { !$0.isReady }
      let now = calls.milliseconds()
      if failed.isEmpty {
        since = since ?? now
        if now - (since ?? now) >= steady { return end(services, nil) }
      } else {
        let reason = failed.map { "\($0.unit) (\($0.reason ?? ""))" }.joined(separator: "; ")
        if since != nil { breaks += 1 }
        since = nil
        if breaks == Self.patience { return end(services, "not steady: \(reason)") }
        for service in failed where reason != told {
          console.waiting(for: service.unit, service.reason ?? "")
        }
        told = reason
        if now >= deadline { return end(services, "not ready: \(reason)") }
      }
      // Whoever was ready when time was up may show that it stays so.
      calls.pause(
        milliseconds: since.map { min(1000, $0 + steady - now) }
          ?? min(500, UnitWatch.pause(after: now - began)))
    }
  }

  private func end(_ services: [Service], _ problem: String?) -> Int32 {
    if let problem { console.say("ERROR", problem, about: services.first { !$0.isReady }?.unit) }
    console.result(
      console.isJSON
        ? JSONValue.object([
          "ready": .bool(problem == nil), "services": .array(services.map { $0.json }),
        ]).compact : Array((problem == nil ? "ready" : "not ready").utf8))
    return problem == nil ? 0 : 1
  }
}
