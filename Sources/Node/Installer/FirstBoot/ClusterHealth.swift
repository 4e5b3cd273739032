internal import Bundles
internal import Encodings
internal import InstallerCalls

/// Asks every endpoint of this node and every voter of its clusters, until all is well or time is up, and tells the
/// journal, a file of metrics, and whoever the fleet names.
struct ClusterHealth {
  let run: FirstBootRun
  let plan: FirstBootPlan
  let facts: ClusterConfiguration?

  private struct State {
    var services: [(name: String, isLive: Bool, isReady: Bool, reason: String?)] = []
    var clusters: [Voters.Attendance] = []

    var isHealthy: Bool { services.allSatisfy { $0.isReady } && clusters.allSatisfy { $0.hasMajority } }
  }

  /// Whether all is well in the end.
  func isWell() -> Bool {
    var state = look()
    let patience = run.options.timeout.map { $0 * 1000 } ?? plan.patience
    let isHealthy = run.wait(
      milliseconds: patience,
      {
        state = look()
        return state.isHealthy ? nil : summary(state)
      }
    ) { run.console.log(.info, "Waiting for the cluster", fields: [.init("reason", .string($0))]) }
    let report = report(state)
    run.console.log(
      isHealthy ? .info : .error, isHealthy ? "Cluster healthy" : "Cluster not healthy: \(summary(state))",
      fields: [.init("report", report)])
    run.console.printResult(
      run.context.options.isJSON ? report.compact : Array((isHealthy ? "healthy" : "not healthy").utf8))
    write(metrics(state))
    post(report)
    return isHealthy
  }

  private func look() -> State {
    let prober = Prober(calls: run.calls, clients: run.clients(plan, facts))
    var state = State()
    for service in plan.services.sorted(by: { $0.name < $1.name }) {
      let live = service.live.flatMap { prober.refusal($0) }
      // What does not live need not be asked whether it is ready.
      let ready = live == nil ? service.ready.flatMap { prober.refusal($0) } : live
      state.services.append((service.name, live == nil, ready == nil, ready))
    }
    state.clusters = Voters(tree: run.tree, plan: plan, facts: facts).attendance()
    return state
  }

  private func summary(_ state: State) -> String {
    let ill = state.services.filter { !$0.isReady }.map { "\($0.name) (\($0.reason ?? ""))" }
    let small = state.clusters.filter { !$0.hasMajority }.map {
      "\($0.name) has \($0.present) of \($0.voters) voters; missing: \($0.absent.joined(separator: ", "))"
    }
    return (ill + small).joined(separator: "; ")
  }

  // MARK: Reports

  private func joined(_ name: String) -> String? {
    let markers = Markers(tree: run.tree, folder: plan.state)
    do throws(InstallerError) {
      if let time = try markers.time("\(name)-joined") { return time }
      return try markers.time("\(name)-initialized")
    } catch {
      return nil
    }
  }

  private func report(_ state: State) -> JSONValue {
    let services = state.services.map { service in
      JSONValue.object([
        "service": .string(service.name), "live": .bool(service.isLive), "ready": .bool(service.isReady),
        "reason": service.reason.map { .string($0) }, "joined": joined(service.name).map { .string($0) },
      ])
    }
    let clusters = state.clusters.map { cluster in
      JSONValue.object([
        "service": .string(cluster.name), "voters": .integer(cluster.voters),
        "present": .integer(cluster.present),
        "needed": .integer(cluster.needed), "absent": .strings(cluster.absent),
      ])
    }
    return .object([
      "node": .string(plan.node), "cluster": facts.map { .string($0.cluster) },
      "timestamp": .string(Timestamp(secondsSince1970: run.calls.seconds()).text),
      "healthy": .bool(state.isHealthy),
      "services": .array(services), "clusters": .array(clusters),
    ])
  }

  /// The text format of Prometheus, for its collector of text files.
  private func metrics(_ state: State) -> String {
    var text = "# HELP imagegen_node_healthy Whether all endpoints and quorums of the node are healthy.\n"
    text += "# TYPE imagegen_node_healthy gauge\n"
    text += "imagegen_node_healthy{node=\"\(plan.node)\"} \(state.isHealthy ? 1 : 0)\n"
    text += "# HELP imagegen_service_ready Whether the service passes its health check.\n"
    text += "# TYPE imagegen_service_ready gauge\n"
    for service in state.services {
      text +=
        "imagegen_service_ready{node=\"\(plan.node)\",service=\"\(service.name)\"} \(service.isReady ? 1 : 0)\n"
    }
    text += "# HELP imagegen_cluster_voters_present Number of voters that accept connections.\n"
    text += "# TYPE imagegen_cluster_voters_present gauge\n"
    for cluster in state.clusters {
      text +=
        "imagegen_cluster_voters_present{node=\"\(plan.node)\",cluster=\"\(cluster.name)\"} \(cluster.present)\n"
    }
    return text + "# HELP imagegen_health_timestamp_seconds Time of this check.\n"
      + "# TYPE imagegen_health_timestamp_seconds gauge\n"
      + "imagegen_health_timestamp_seconds{node=\"\(plan.node)\"} \(run.calls.seconds())\n"
  }

  /// Beside the markers: a step writes nowhere else.
  private func write(_ text: String) {
    do throws(InstallerError) {
      try run.tree.makeDirectories(plan.state)
      try run.tree.writeAtomically(
        Array(text.utf8), to: "\(plan.state)/cluster-health.prom", isDurable: false)
    } catch {
      run.console.log(.warning, error.message)
    }
  }

  private func post(_ report: JSONValue) {
    guard let webhook = facts?.webhook else { return }
    // A receiver may be somebody else's: this node's certificate is not shown, and the system's authorities count too.
    var reason = ""
    for var client in WebClient.distinct(run.clients(plan, facts) + [run.client()], for: webhook) {
      client.identity = nil
      switch client.send(WebRequest(url: webhook, method: "POST", body: report.compact), timeoutSeconds: 10) {
      case .status(200...299, _, _): return
      case .status(let status, _, _): reason = "HTTP \(status)"
      case .failure(let failure): reason = failure.summary
      }
    }
    run.console.log(.warning, "cannot send the report: \(reason)")
  }
}
