internal import Bundles
internal import Encodings
internal import InstallerCalls

/// The `cluster-health` command, which checks every service of this node and every voter of its clusters.
struct ClusterHealth {
  private struct ServiceHealth {
    var name: String
    var isLive: Bool
    /// The reason why the service is not ready, or `nil` if it is.
    var failureReason: String?

    var isReady: Bool { failureReason == nil }
  }

  /// The results of one round of checks.
  private struct Snapshot {
    var services: [ServiceHealth] = []
    var clusters: [Voters.Attendance] = []

    var isHealthy: Bool { services.allSatisfy { $0.isReady } && clusters.allSatisfy { $0.hasMajority } }

    /// A line that lists the services that are not ready and the clusters without a majority.
    var problemSummary: String {
      let serviceProblems = services.filter { !$0.isReady }.map { "\($0.name) (\($0.failureReason ?? ""))" }
      let clusterProblems = clusters.filter { !$0.hasMajority }.map { cluster in
        let absent = cluster.absentVoters.joined(separator: ", ")
        return
          "\(cluster.name) has \(cluster.presentCount) of \(cluster.voterCount) voters; missing: \(absent)"
      }
      return (serviceProblems + clusterProblems).joined(separator: "; ")
    }
  }

  private static let webhookTimeoutSeconds: Int = 10

  let run: FirstBootRun
  let plan: FirstBootPlan
  let configuration: ClusterConfiguration?

  /// Waits until every service is ready and every cluster has a majority. Returns `false` on a timeout.
  ///
  /// The result goes to the log, the standard output, a metrics file, and the fleet's webhook if it has one.
  func waitAndReport() -> Bool {
    var snapshot = takeSnapshot()
    let timeout = run.options.timeout.map { $0 * 1000 } ?? plan.patience
    let isHealthy = run.poll(timeoutMilliseconds: timeout) {
      snapshot = takeSnapshot()
      return snapshot.isHealthy ? nil : snapshot.problemSummary
    } onNewReason: { reason in
      run.console.log(.info, "Waiting for the cluster", fields: [.init("reason", .string(reason))])
    }
    let report = makeReport(from: snapshot)
    let message = isHealthy ? "Cluster healthy" : "Cluster not healthy: \(snapshot.problemSummary)"
    run.console.log(isHealthy ? .info : .error, message, fields: [.init("report", report)])
    let verdict = isHealthy ? "healthy" : "not healthy"
    run.console.printResult(run.context.options.isJSON ? report.compact : Array(verdict.utf8))
    writeMetrics(makeMetrics(from: snapshot))
    postToWebhook(report)
    return isHealthy
  }

  /// Probes every service and contacts every voter once.
  private func takeSnapshot() -> Snapshot {
    // The report may go to a third party, so it quotes nothing that a service has printed.
    let prober = Prober(
      calls: run.calls, clients: run.makeClients(plan: plan, configuration: configuration), console: nil)
    var snapshot = Snapshot()
    for service in plan.services.sorted(by: { $0.name < $1.name }) {
      let livenessFailure = service.live.flatMap { prober.failureReason(of: $0) }
      // A service that is not live need not be probed for readiness.
      let failureReason = livenessFailure ?? service.ready.flatMap { prober.failureReason(of: $0) }
      snapshot.services.append(
        ServiceHealth(name: service.name, isLive: livenessFailure == nil, failureReason: failureReason))
    }
    snapshot.clusters = Voters(tree: run.tree, plan: plan, configuration: configuration).checkAttendance()
    return snapshot
  }

  // MARK: Reports

  /// Returns the recorded time at which a service joined its cluster or was initialized, or `nil` if it is unknown.
  private func readJoinTime(ofService name: String) -> String? {
    let markers = StepMarkers(tree: run.tree, directory: plan.state)
    do throws(InstallerError) {
      if let time = try markers.readTimestamp(of: "\(name)-joined") { return time }
      return try markers.readTimestamp(of: "\(name)-initialized")
    } catch {
      return nil
    }
  }

  /// Returns a snapshot as a JSON report, together with the current time and the services' join times.
  private func makeReport(from snapshot: Snapshot) -> JSONValue {
    let services = snapshot.services.map { service in
      JSONValue.object([
        "service": .string(service.name),
        "live": .bool(service.isLive),
        "ready": .bool(service.isReady),
        "reason": service.failureReason.map { .string($0) },
        "joined": readJoinTime(ofService: service.name).map { .string($0) },
      ])
    }
    let clusters = snapshot.clusters.map { cluster in
      JSONValue.object([
        "service": .string(cluster.name),
        "voters": .integer(cluster.voterCount),
        "present": .integer(cluster.presentCount),
        "needed": .integer(cluster.majorityCount),
        "absent": .strings(cluster.absentVoters),
      ])
    }
    return .object([
      "node": .string(plan.node),
      "cluster": configuration.map { .string($0.clusterName) },
      "timestamp": .string(Timestamp(secondsSince1970: run.calls.seconds()).text),
      "healthy": .bool(snapshot.isHealthy),
      "services": .array(services),
      "clusters": .array(clusters),
    ])
  }

  /// Returns a snapshot in the text format of Prometheus, for its textfile collector.
  private func makeMetrics(from snapshot: Snapshot) -> String {
    var text = "# HELP imagegen_node_healthy Whether all endpoints and quorums of the node are healthy.\n"
    text += "# TYPE imagegen_node_healthy gauge\n"
    text += "imagegen_node_healthy{node=\"\(plan.node)\"} \(snapshot.isHealthy ? 1 : 0)\n"
    text += "# HELP imagegen_service_ready Whether the service passes its health check.\n"
    text += "# TYPE imagegen_service_ready gauge\n"
    for service in snapshot.services {
      text +=
        "imagegen_service_ready{node=\"\(plan.node)\",service=\"\(service.name)\"} \(service.isReady ? 1 : 0)\n"
    }
    text += "# HELP imagegen_cluster_voters_present Number of voters that accept connections.\n"
    text += "# TYPE imagegen_cluster_voters_present gauge\n"
    for cluster in snapshot.clusters {
      text +=
        "imagegen_cluster_voters_present{node=\"\(plan.node)\",cluster=\"\(cluster.name)\"} \(cluster.presentCount)\n"
    }
    text += "# HELP imagegen_health_timestamp_seconds Time of this check.\n"
    text += "# TYPE imagegen_health_timestamp_seconds gauge\n"
    text += "imagegen_health_timestamp_seconds{node=\"\(plan.node)\"} \(run.calls.seconds())\n"
    return text
  }

  /// Writes cluster-health.prom next to the first-boot records, as a step writes nowhere else. A failure only warns.
  private func writeMetrics(_ text: String) {
    do throws(InstallerError) {
      try run.tree.makeDirectories(plan.state)
      try run.tree.writeAtomically(
        Array(text.utf8), to: "\(plan.state)/cluster-health.prom", isDurable: false)
    } catch {
      run.console.log(.warning, error.message)
    }
  }

  /// Posts the report to the webhook, if one is configured. A failure is logged as a warning.
  ///
  /// The receiver may be a third party, so the node presents no certificate and also trusts the system's authorities.
  private func postToWebhook(_ report: JSONValue) {
    guard let url = configuration?.webhookURL else { return }
    var clients = run.makeClients(plan: plan, configuration: configuration) + [run.makeClient()]
    for index in clients.indices { clients[index].identity = nil }
    let request = WebRequest(url: url, method: "POST", body: report.compact)
    let reason: String
    switch WebClient.send(request, withFirstTrustedOf: clients, timeoutSeconds: Self.webhookTimeoutSeconds) {
    case .status(200...299, _, _): return
    case .status(let status, _, _): reason = "HTTP \(status)"
    case .failure(let error): reason = error.summary
    }
    run.console.log(.warning, "cannot send the report: \(reason)")
  }
}
