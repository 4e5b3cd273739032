internal import Bundles
internal import Encodings
internal import InstallerCalls

/// The first-boot steps of one service: waiting for its health, forming or joining its cluster, and its initial setup.
struct FirstBootStep {
  let run: FirstBootRun
  let plan: FirstBootPlan
  let configuration: ClusterConfiguration?
  let service: FirstBootPlan.Service

  private var console: Console { run.console }
  private var markers: StepMarkers { .init(tree: run.tree, directory: plan.state) }
  private var clients: [WebClient] { run.makeClients(plan: plan, configuration: configuration) }
  private var sender: StepRequestSender { .init(run: run, clients: clients) }
  /// The service's readiness probe, or its liveness probe if it has none.
  private var readinessProbe: BundleManifest.Probe? { service.ready ?? service.live }
  /// The name of the SRV records that list the leaders, from the command line or else from the plan.
  private var leaderRecordName: String? { run.options.leaderRecords ?? service.join?.leaderRecords }

  // MARK: Health

  /// Waits until the service is ready, and returns `false` on a timeout.
  ///
  /// With `--live` it only waits for liveness, which a node reaches without its cluster.
  func waitUntilHealthy() -> Bool {
    let probe = run.options.checksLivenessOnly ? service.live ?? service.ready : readinessProbe
    let request = service.join?.request ?? service.setup?.request
    let timeout = run.options.timeout.map { $0 * 1000 } ?? request?.patience
    guard wait(for: probe, timeoutMilliseconds: timeout ?? plan.patience) else { return false }
    console.log(.info, "Service healthy")
    return true
  }

  /// Polls a probe, logs the progress, and returns whether it passed in time. A `nil` probe passes at once.
  private func wait(for probe: BundleManifest.Probe?, timeoutMilliseconds: Int) -> Bool {
    guard let probe else { return true }
    // If the plan does not list the node's secrets, nothing that a service prints can be redacted.
    let prober = Prober(calls: run.calls, clients: clients, console: plan.secretPaths == nil ? nil : console)
    let isHealthy = run.poll(timeoutMilliseconds: timeoutMilliseconds) {
      prober.failureReason(of: probe)
    } onNewReason: { reason in
      logWaiting(reason: reason, quorum: probe.quorum)
    }
    if !isHealthy { console.log(.error, "Health check timeout") }
    return isHealthy
  }

  /// Logs why a probe still fails. If it needs a quorum, this contacts the voters and lists the unreachable ones.
  private func logWaiting(reason: String, quorum: String?) {
    var fields = [JSONValue.Member("reason", .string(reason))]
    var absentVoters: [String] = []
    if let quorum {
      let voters = Voters(tree: run.tree, plan: plan, configuration: configuration)
      absentVoters = voters.findAbsentVoters(inClusterNamed: quorum)
    }
    if !absentVoters.isEmpty { fields.append(.init("waiting_for", .strings(absentVoters))) }
    console.log(.info, absentVoters.isEmpty ? "Waiting for health" : "Waiting for a quorum", fields: fields)
  }

  // MARK: Forming and joining a cluster

  /// Waits until the cluster that this node forms is ready, and records that in a file. It sends no join request.
  ///
  /// Its unit runs after the service, regardless of when a joining node would send its request.
  func bootstrapCluster() throws(ConfigurationFault) -> StepOutcome {
    guard let join = service.join else {
      throw ConfigurationFault("\(service.name) has no cluster to bootstrap")
    }
    if try warnIfAlreadyMember() { return .alreadyMember }
    try requireConfiguredMode(isBootstrap: true)
    guard wait(for: readinessProbe, timeoutMilliseconds: join.request.patience) else { return .failed }
    return recordCompletion(marker: "initialized", logging: "Cluster initialized")
  }

  /// Asks a leader to admit this node to the cluster, and records the success in the file `.SERVICE-joined`.
  func joinCluster() throws(ConfigurationFault) -> StepOutcome {
    guard let join = service.join else { throw ConfigurationFault("\(service.name) has no cluster to join") }
    if try warnIfAlreadyMember() { return .alreadyMember }
    try requireConfiguredMode(isBootstrap: false)
    var discovered = discoverLeaders()
    var leaders = try selectLeaders(discovered: discovered)
    guard runPreflightChecks(leaders: leaders),
      wait(for: requiredProbe(forJoiningAt: join.moment), timeoutMilliseconds: join.request.patience)
    else { return .failed }
    let requestOutcome = sender.send(join.request, named: "Join request") { attempt in
      // When a rack is switched on, its name server may start later than this node.
      if attempt > 1, discovered.isEmpty {
        discovered = discoverLeaders()
        leaders += discovered.filter { !leaders.contains($0) }
      }
      return leaders[(attempt - 1) % leaders.count]
    }
    switch requestOutcome {
    case .accepted:
      return recordCompletion(marker: "joined", logging: "Successfully joined cluster")
    case .alreadyDone(let status):
      console.log(.warning, "Node already member of cluster (HTTP \(status))")
      return recordCompletion(marker: "joined", logging: nil) == .succeeded ? .alreadyMember : .failed
    case .attemptsExhausted:
      console.log(.error, "Failed to join cluster after \(join.request.retry.attempts) attempts")
      return .failed
    }
  }

  /// Checks the leaders' names, the TLS files, memory and disk, logs each problem, and returns whether all passed.
  private func runPreflightChecks(leaders: [String]) -> Bool {
    let preflight = Preflight(
      tree: run.tree, stateDirectory: plan.state, certificates: configuration?.certificates)
    let problems = preflight.findProblems(leaders: leaders)
    for problem in problems { console.log(.error, "Preflight failed: \(problem)") }
    return problems.isEmpty
  }

  /// Throws if the `bootstrap` setting of cluster-config.json differs from the given one.
  ///
  /// A node that joined the cluster which it should form, or the other way round, would leave two clusters.
  private func requireConfiguredMode(isBootstrap: Bool) throws(ConfigurationFault) {
    guard let configuration, configuration.isBootstrap != isBootstrap else { return }
    throw ConfigurationFault(
      """
      cluster-config.json sets bootstrap to \(configuration.isBootstrap); \
      run `imagegen-install \(isBootstrap ? "join" : "bootstrap") \(service.name)`, or change the file
      """)
  }

  /// Returns the probe that must pass before the join request is sent, if there is one.
  private func requiredProbe(forJoiningAt moment: FirstBootPlan.Moment) -> BundleManifest.Probe? {
    switch moment {
    case .beforeStart: nil
    case .afterLive: service.live
    case .afterReady: readinessProbe
    }
  }

  /// Logs a warning and returns `true` if an earlier run has recorded that this node joined or formed the cluster.
  private func warnIfAlreadyMember() throws(ConfigurationFault) -> Bool {
    for marker in ["joined", "initialized"] where try hasMarker(marker) {
      console.log(.warning, "Node already member of cluster (marker .\(service.name)-\(marker))")
      return true
    }
    return false
  }

  /// Returns the URLs to send the join request to, in order of preference. Throws if there is none.
  ///
  /// A leader that an operator wrote into cluster-config.json comes first, unless the command line names SRV records.
  /// The leaders discovered in the DNS follow. Without either, the configured leader or the profile's is used.
  private func selectLeaders(discovered: [String]) throws(ConfigurationFault) -> [String] {
    let configured = try configuration?.leader(of: service, in: plan)
    var leaders = discovered
    if let planned = service.join?.leader, let configured,
      !ClusterConfiguration.isSameURL(configured, as: planned), run.options.leaderRecords == nil
    {
      console.log(
        .warning, "asking \(configured), the leader in cluster-config.json; first-boot.json has \(planned)")
      leaders = [configured] + discovered
    }
    if let leaderRecordName, discovered.isEmpty {
      console.log(.warning, "no SRV records for \(leaderRecordName); asking the configured leader instead")
    }
    if !leaders.isEmpty { return leaders }
    guard let leader = configured ?? service.join?.leader else {
      throw ConfigurationFault("no leader configured for \(service.name)")
    }
    return [leader]
  }

  /// Looks up the leaders' URLs in the DNS. Returns none if no SRV records are configured or found.
  private func discoverLeaders() -> [String] {
    guard let leaderRecordName else { return [] }
    let scheme = (service.join?.leader).flatMap { WebAddress($0)?.scheme } ?? "https"
    return NameResolver(tree: run.tree).lookUpServiceURLs(named: leaderRecordName, scheme: scheme)
  }

  // MARK: Initial setup

  /// Asks the service on this node to create its first accounts and tokens, unless an earlier run has done so.
  func performInitialSetup() throws(ConfigurationFault) -> StepOutcome {
    guard let setup = service.setup else { throw ConfigurationFault("\(service.name) has no initial setup") }
    if try hasMarker("initialized") {
      console.log(.info, "Initial setup was done before")
      return .succeeded
    }
    guard wait(for: readinessProbe, timeoutMilliseconds: setup.request.patience) else { return .failed }
    let requestOutcome = sender.send(setup.request, named: "Setup request") { _ in localServerURL(for: setup)
    }
    switch requestOutcome {
    case .accepted(let body):
      return recordCompletion(marker: "initialized", logging: "Initial setup complete", setupResponse: body)
    case .alreadyDone(let status):
      return recordCompletion(
        marker: "initialized", logging: "Initial setup was done before (HTTP \(status))")
    case .attemptsExhausted:
      console.log(.error, "Initial setup failed after \(setup.request.retry.attempts) attempts")
      return .failed
    }
  }

  /// Returns the base URL of the service on this node, if possible with the host name that its certificate has.
  private func localServerURL(for setup: FirstBootPlan.Setup) -> String {
    if let server = setup.server { return server }
    if case .http(let url, _, _)? = service.ready?.kind, let address = WebAddress(url) {
      return "\(address.scheme)://\(address.bracketedHost):\(setup.port)"
    }
    return "\(configuration?.certificates == nil ? "http" : "https")://127.0.0.1:\(setup.port)"
  }

  // MARK: Markers

  /// Returns whether the file `.SERVICE-MARKER`, which records a completed step such as `joined`, exists.
  private func hasMarker(_ marker: String) throws(ConfigurationFault) -> Bool {
    do throws(InstallerError) {
      return try markers.contains("\(service.name)-\(marker)")
    } catch {
      throw ConfigurationFault(error.message)
    }
  }

  /// Creates the file `.SERVICE-MARKER` and logs the message. If a write fails, it logs that and returns `.failed`.
  ///
  /// A non-empty `setupResponse` is saved first, readable only by root, because a service sends its first tokens only once.
  private func recordCompletion(
    marker: String, logging message: String?, setupResponse: [UInt8] = []
  ) -> StepOutcome {
    do throws(InstallerError) {
      if !setupResponse.isEmpty {
        try markers.writeFile(named: "\(service.name)-admin.json", content: setupResponse, mode: 0o600)
      }
      try markers.create("\(service.name)-\(marker)")
    } catch {
      console.log(.error, error.message)
      return .failed
    }
    if let message { console.log(.info, message) }
    return .succeeded
  }
}
