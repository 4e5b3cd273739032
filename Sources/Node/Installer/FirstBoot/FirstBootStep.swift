internal import Bundles
internal import Encodings
internal import InstallerCalls

/// The steps of one service.
struct FirstBootStep {
  let run: FirstBootRun
  let plan: FirstBootPlan
  let facts: ClusterConfiguration?
  let service: FirstBootPlan.Service

  private var console: Console { run.console }
  private var calls: any InstallerCalls { run.calls }
  private var markers: Markers { Markers(tree: run.tree, folder: plan.state) }
  private var clients: [WebClient] { run.clients(plan, facts) }
  private var prober: Prober { Prober(calls: calls, clients: clients) }

  // MARK: Health

  /// Waits until the service can do its work; with `--live` until it lives, which a node alone does as well.
  func health() -> Bool {
    let probe = run.options.checksLivenessOnly ? service.live ?? service.ready : service.ready ?? service.live
    let request = service.join?.request ?? service.setup?.request
    let patience = run.options.timeout.map { $0 * 1000 } ?? request?.patience
    guard waitFor(probe, patience ?? plan.patience) else { return false }
    console.log(.info, "Service healthy")
    return true
  }

  private func waitFor(_ probe: BundleManifest.Probe?, _ patience: Int) -> Bool {
    guard let probe else { return true }
    let isHealthy = run.wait(milliseconds: patience, { prober.refusal(probe) }) { reason in
      var more = [JSONValue.Member("reason", .string(reason))]
      let missing = probe.quorum.map { absent($0) } ?? []
      if !missing.isEmpty { more.append(.init("waiting_for", .strings(missing))) }
      console.log(.info, missing.isEmpty ? "Waiting for health" : "Waiting for a quorum", fields: more)
    }
    if !isHealthy { console.log(.error, "Health check timeout") }
    return isHealthy
  }

  /// The voters of a cluster that take no connection.
  private func absent(_ group: String) -> [String] {
    Voters(tree: run.tree, plan: plan, facts: facts).absent(group)
  }

  // MARK: Forming and joining a cluster

  /// A node that forms the cluster asks nobody: it waits for the others, and leaves its marker. Its unit follows the
  /// service whenever a joining node would ask.
  func bootstrap() throws(ConfigurationFault) -> StepOutcome {
    guard let join = service.join else {
      throw ConfigurationFault("\(service.name) has no cluster to bootstrap")
    }
    if let outcome = try alreadyMember() { return outcome }
    try demand(isBootstrap: true)
    guard waitFor(service.ready ?? service.live, join.request.patience) else { return .gaveUp }
    return mark("initialized", "Cluster initialized")
  }

  /// Asks the leader to take this node in.
  func join() throws(ConfigurationFault) -> StepOutcome {
    guard let join = service.join else { throw ConfigurationFault("\(service.name) has no cluster to join") }
    if let outcome = try alreadyMember() { return outcome }
    try demand(isBootstrap: false)
    var discovered = leadersInDNS()
    var leaders = try leaders(discovered: discovered)
    let problems = Preflight(run: run, plan: plan, facts: facts).problems(leaders: leaders)
    for problem in problems { console.log(.error, "Preflight failed: \(problem)") }
    guard problems.isEmpty else { return .gaveUp }
    guard waitFor(probe(at: join.moment), join.request.patience) else { return .gaveUp }
    let sent = send(join.request, what: "Join request") { attempt in
      // When a rack is switched on, its name server may be later than this node.
      if attempt > 1, discovered.isEmpty {
        discovered = leadersInDNS()
        leaders += discovered.filter { !leaders.contains($0) }
      }
      return leaders[(attempt - 1) % leaders.count]
    }
    switch sent {
    case .accepted: return mark("joined", "Successfully joined cluster")
    case .already(let status):
      console.log(.warning, "Node already member of cluster (HTTP \(status))")
      let outcome = mark("joined", nil)
      return outcome == .done ? .already : outcome
    case .refused:
      console.log(.error, "Failed to join cluster after \(join.request.retry.attempts) attempts")
      return .gaveUp
    }
  }

  /// cluster-config.json decides: a node that joined the cluster which it is to form, or the other way round, would leave
  /// two of them.
  private func demand(isBootstrap: Bool) throws(ConfigurationFault) {
    guard let facts, facts.isBootstrap != isBootstrap else { return }
    throw ConfigurationFault(
      """
      cluster-config.json sets bootstrap to \(facts.isBootstrap); \
      run `imagegen-install \(isBootstrap ? "join" : "bootstrap") \(service.name)`, or change the file
      """)
  }

  private func probe(at moment: FirstBootPlan.Moment) -> BundleManifest.Probe? {
    switch moment {
    case .beforeStart: nil
    case .afterLive: service.live
    case .afterReady: service.ready ?? service.live
    }
  }

  private func alreadyMember() throws(ConfigurationFault) -> StepOutcome? {
    do throws(InstallerError) {
      for marker in ["joined", "initialized"] where try markers.isThere("\(service.name)-\(marker)") {
        console.log(.warning, "Node already member of cluster (marker .\(service.name)-\(marker))")
        return .already
      }
      return nil
    } catch {
      throw ConfigurationFault(error.message)
    }
  }

  /// Whom to ask: those of the command line, then the leader that an operator wrote into cluster-config.json, then those
  /// that the DNS names where the profile says so, then the profile's.
  private func leaders(discovered: [String]) throws(ConfigurationFault) -> [String] {
    let configured = try facts?.leader(of: service, in: plan)
    let isChanged =
      (service.join?.leader).map { built in
        configured.map { !ClusterConfiguration.isSame($0, built) } ?? false
      }
      ?? false
    if let built = service.join?.leader, let configured, isChanged, run.options.leaderRecords == nil {
      console.log(
        .warning, "asking \(configured), the leader in cluster-config.json; first-boot.json has \(built)")
    }
    let preferred: [String] =
      isChanged && run.options.leaderRecords == nil ? [configured].compactMap { $0 } : []
    if let leaderRecords, discovered.isEmpty {
      console.log(.warning, "no SRV records for \(leaderRecords); asking the configured leader instead")
    }
    let leaders = preferred + discovered
    if !leaders.isEmpty { return leaders }
    guard let leader = configured ?? service.join?.leader else {
      throw ConfigurationFault("no leader configured for \(service.name)")
    }
    return [leader]
  }

  private var leaderRecords: String? { run.options.leaderRecords ?? service.join?.leaderRecords }

  private func leadersInDNS() -> [String] {
    guard let leaderRecords else { return [] }
    let scheme = (service.join?.leader).flatMap { WebAddress($0)?.scheme } ?? "https"
    return NameResolver(tree: run.tree).leaders(leaderRecords, scheme: scheme)
  }

  // MARK: First accounts

  /// Asks the service on this node to make its first accounts and tokens, once.
  func setup() throws(ConfigurationFault) -> StepOutcome {
    guard let setup = service.setup else { throw ConfigurationFault("\(service.name) has no initial setup") }
    do throws(InstallerError) {
      if try markers.isThere("\(service.name)-initialized") {
        console.log(.info, "Initial setup was done before")
        return .done
      }
    } catch {
      throw ConfigurationFault(error.message)
    }
    guard waitFor(service.ready ?? service.live, setup.request.patience) else { return .gaveUp }
    switch send(setup.request, what: "Setup request", to: { _ in own(setup) }) {
    case .accepted(let answer): return mark("initialized", "Initial setup complete", answer: answer)
    case .already(let status): return mark("initialized", "Initial setup was done before (HTTP \(status))")
    case .refused:
      console.log(.error, "Initial setup failed after \(setup.request.retry.attempts) attempts")
      return .gaveUp
    }
  }

  /// The service on this node, under the name that its certificate has.
  private func own(_ setup: FirstBootPlan.Setup) -> String {
    if let server = setup.server { return server }
    if case .http(let url, _, _)? = service.ready?.kind, let address = WebAddress(url) {
      return "\(address.scheme)://\(address.bracketedHost):\(setup.port)"
    }
    return "\(facts?.certificates == nil ? "http" : "https")://127.0.0.1:\(setup.port)"
  }

  // MARK: Requests

  private enum Sent {
    /// With the body of the answer.
    case accepted([UInt8])
    case already(Int)
    case refused
  }

  /// Posts until somebody says yes, or it was so before, or the tries are used up. A request whose answer got lost is
  /// made again: who was taken in by it is told that they are a member.
  private func send(_ request: FirstBootPlan.Request, what: String, to serverOfAttempt: (Int) -> String)
    -> Sent
  {
    var delay = request.retry.first
    for attempt in 1...request.retry.attempts {
      let server = serverOfAttempt(attempt)
      let url = (server.utf8.last == 47 ? String(server.dropLast()) : server) + request.path
      var reason = ""
      var words: String?
      let message = WebRequest(
        url: url, method: request.method ?? "POST", headers: request.headers, body: request.body.compact)
      switch answer(to: message) {
      case .status(let status, let body, _):
        if request.accepted.contains(status) { return .accepted(body) }
        if request.already.contains(status) { return .already(status) }
        reason = "HTTP \(status)"
        words = WebClient.printableExcerpt(of: body)
      case .failure(let failure): reason = failure.summary
      }
      console.log(
        .error, "\(what) failed: \(reason)",
        fields: [
          .init("attempt", .integer(attempt)), .init("attempts", .integer(request.retry.attempts)),
          .init("url", .string(url)),
        ] + (words.map { [JSONValue.Member("response", .string($0))] } ?? []))
      if attempt < request.retry.attempts {
        calls.pause(milliseconds: run.jittered(delay))
        delay = min(request.retry.longest, delay * 2)
      }
    }
    return .refused
  }

  /// A server that one client does not trust has not been told anything: the next one asks.
  private func answer(to request: WebRequest) -> WebClient.Response {
    var answer = WebClient.Response.failure(.untrusted)
    for client in clients {
      answer = client.send(request, timeoutSeconds: 10)
      guard answer == .failure(.untrusted) else { break }
    }
    return answer
  }

  /// - Parameter answer: Of a setup. The service sends its first tokens only once, so they are kept, for root alone.
  private func mark(_ marker: String, _ message: String?, answer: [UInt8] = []) -> StepOutcome {
    do throws(InstallerError) {
      if !answer.isEmpty { try markers.keep(answer, as: "\(service.name)-admin.json", mode: 0o600) }
      try markers.write("\(service.name)-\(marker)")
    } catch {
      console.log(.error, error.message)
      return .gaveUp
    }
    if let message { console.log(.info, message) }
    return .done
  }
}
