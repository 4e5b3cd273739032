internal import Bundles
internal import Encodings
internal import InstallerCalls

/// Asks the services of a release, which the manifest describes.
struct ReleaseProbes {
  private let manifest: BundleManifest
  private let prober: Prober

  init(calls: any InstallerCalls, manifest: BundleManifest) {
    self.manifest = manifest
    prober = Prober(calls: calls, clients: Self.clients(calls, manifest))
  }

  /// Why a probe does not hold; `nil` if it does.
  func refusal(_ probe: BundleManifest.Probe) -> String? {
    var probe = probe
    if let port = probe.port {
      probe.address =
        manifest.ports.first { $0.number == port.number && $0.transport == port.transport }?.address
    }
    return prober.refusal(probe)
  }

  /// What this node shows to servers, and whom it trusts: each of its certificates with the authority that signed it, then
  /// the authorities alone, then the system's own.
  private static func clients(_ calls: any InstallerCalls, _ manifest: BundleManifest) -> [WebClient] {
    var clients: [WebClient] = []
    for secret in manifest.secrets {
      guard let certificate = secret.certificate, let key = certificate.key else { continue }
      clients.append(
        WebClient(
          calls: calls, authority: certificate.authority.map { "/" + $0 },
          identity: (certificate: "/" + secret.path, key: "/" + key)))
    }
    for secret in manifest.secrets where !secret.isPrivate && secret.certificate == nil {
      clients.append(WebClient(calls: calls, authority: "/" + secret.path))
    }
    return clients + [WebClient(calls: calls)]
  }
}

/// How the services of the active release are.
struct ReleaseHealth {
  let tree: NodeTree
  let root: String
  let console: Console

  typealias Service = InstallerStatus.Service

  private var activation: Activation { Activation(tree: tree, root: root, console: console) }

  /// Every unit that should run, each asked once. Steps that are done say nothing, and the last one of a boot only repeats
  /// what is asked here.
  func services(of release: InstalledRelease, isLive: Bool = false) -> [Service] {
    let probes = ReleaseProbes(calls: tree.calls, manifest: release.manifest)
    var found: [Service] = []
    for unit in release.manifest.units where unit.isEnabled && unit.name != BundleManifest.Unit.clusterHealth
    {
      for name in UnitText.names(unit) {
        let state = activation.state(name)
        let isStep = activation.isStep(name, release)
        if isStep, state == "inactive" || state == "active" { continue }
        guard state == "active" || state == "reloading" else {
          found.append(Service(unit: name, isLive: false, isReady: false, reason: "the unit is \(state)"))
          continue
        }
        let notLive = unit.live.flatMap { probes.refusal($0) }
        let notReady = isLive || notLive != nil ? notLive : unit.ready.flatMap { probes.refusal($0) }
        found.append(
          Service(unit: name, isLive: notLive == nil, isReady: notReady == nil, reason: notReady))
      }
    }
    return found.sorted { $0.unit < $1.unit }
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
    let deadline = calls.milliseconds() + (options.timeout.map { $0 * 1000 } ?? Activation.patience)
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
        if reason != told { console.say("INFO", "waiting for \(reason)", about: failed[0].unit) }
        told = reason
        if now >= deadline { return end(services, "not ready: \(reason)") }
      }
      // Whoever was ready when time was up may show that it stays so.
      calls.pause(milliseconds: since == nil ? 500 : min(1000, max(100, steady)))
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
