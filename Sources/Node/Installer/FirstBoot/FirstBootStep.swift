internal import Bundles
internal import Encodings
internal import InstallerCalls

/// The steps of one service.
struct FirstBootStep {
  let run: FirstBootRun
  let plan: FirstBootPlan
  let facts: ClusterFacts?
  let service: FirstBootPlan.Service

  private var console: Console { run.console }
  private var calls: any InstallerCalls { run.calls }
  private var markers: Markers { Markers(tree: run.tree, folder: plan.state) }
  private var clients: [WebClient] { run.clients(plan, facts) }
  private var prober: Prober { Prober(calls: calls, clients: clients) }

  // MARK: Health

  /// Waits until the service can do its work; with `--live` until it lives, which a node alone does as well.
  func health() -> Bool {
    let probe = run.options.isLive ? service.live ?? service.ready : service.ready ?? service.live
    let patience = run.options.timeout.map { $0 * 1000 } ?? service.join?.patience ?? service.setup?.patience
    guard waitFor(probe, patience ?? plan.patience) else { return false }
    console.say("INFO", "Service healthy")
    return true
  }

  private func waitFor(_ probe: BundleManifest.Probe?, _ patience: Int) -> Bool {
    guard let probe else { return true }
    let isHealthy = run.wait(milliseconds: patience, { prober.refusal(probe) }) { reason in
      var more = [JSONValue.Member("reason", .string(reason))]
      let missing = probe.quorum.map { absent($0) } ?? []
      if !missing.isEmpty { more.append(.init("waiting_for", .strings(missing))) }
      console.say("INFO", missing.isEmpty ? "Waiting for health" : "Waiting for a quorum", more)
    }
    if !isHealthy { console.say("ERROR", "Health check timeout") }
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
    guard waitFor(service.ready ?? service.live, join.patience) else { return .gaveUp }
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
    for problem in problems { console.say("ERROR", "Preflight failed: \(problem)") }
    guard problems.isEmpty else { return .gaveUp }
    guard waitFor(probeBeforeJoining, join.patience) else { return .gaveUp }
    let sent = send(join, what: "Join request") { attempt in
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
      console.say("WARN", "Node already member of cluster (HTTP \(status))")
      let outcome = mark("joined", nil)
      return outcome == .done ? .already : outcome
    case .refused:
      console.say("ERROR", "Failed to join cluster after \(join.retry.attempts) attempts")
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

  private var probeBeforeJoining: BundleManifest.Probe? {
    switch service.joined {
    case .beforeStart: nil
    case .afterLive: service.live
    case .afterReady: service.ready ?? service.live
    }
  }

  private func alreadyMember() throws(ConfigurationFault) -> StepOutcome? {
    do throws(NodeFailure) {
      for marker in ["joined", "initialized"] where try markers.isThere("\(service.name)-\(marker)") {
        console.say("WARN", "Node already member of cluster (marker .\(service.name)-\(marker))")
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
      service.leader.map { built in configured.map { !ClusterFacts.isSame($0, built) } ?? false } ?? false
    if let built = service.leader, let configured, isChanged, run.options.leaderRecords == nil {
      console.say(
        "WARN", "asking \(configured), the leader in cluster-config.json; first-boot.json has \(built)")
    }
    let preferred: [String] =
      isChanged && run.options.leaderRecords == nil ? [configured].compactMap { $0 } : []
    if let leaderRecords, discovered.isEmpty {
      console.say("WARN", "no SRV records for \(leaderRecords); asking the configured leader instead")
    }
    let leaders = preferred + discovered
    if !leaders.isEmpty { return leaders }
    guard let leader = configured ?? service.leader else {
      throw ConfigurationFault("no leader configured for \(service.name)")
    }
    return [leader]
  }

  private var leaderRecords: String? { run.options.leaderRecords ?? service.leaderRecords }

  private func leadersInDNS() -> [String] {
    guard let leaderRecords else { return [] }
    let scheme = service.leader.flatMap { WebAddress($0)?.scheme } ?? "https"
    return NameTable(tree: run.tree).leaders(leaderRecords, scheme: scheme)
  }

  // MARK: First accounts

  /// Asks the service on this node to make its first accounts and tokens, once.
  func setup() throws(ConfigurationFault) -> StepOutcome {
    guard let setup = service.setup else { throw ConfigurationFault("\(service.name) has no initial setup") }
    do throws(NodeFailure) {
      if try markers.isThere("\(service.name)-initialized") {
        console.say("INFO", "Initial setup was done before")
        return .done
      }
    } catch {
      throw ConfigurationFault(error.message)
    }
    guard waitFor(service.ready ?? service.live, setup.patience) else { return .gaveUp }
    switch send(setup, what: "Setup request", to: { _ in own(setup) }) {
    case .accepted(let answer): return mark("initialized", "Initial setup complete", answer: answer)
    case .already(let status): return mark("initialized", "Initial setup was done before (HTTP \(status))")
    case .refused:
      console.say("ERROR", "Initial setup failed after \(setup.retry.attempts) attempts")
      return .gaveUp
    }
  }

  /// The service on this node, under the name that its certificate has.
  private func own(_ setup: FirstBootPlan.Request) -> String {
    if let server = service.setupServer { return server }
    if case .http(let url, _, _)? = service.ready?.kind, let address = WebAddress(url) {
      let host = address.host.utf8.contains(58) ? "[\(address.host)]" : address.host
      return "\(address.scheme)://\(host):\(service.setupPort)"
    }
    return "\(facts?.certificates == nil ? "http" : "https")://127.0.0.1:\(service.setupPort)"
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
      switch answer(url, request.message) {
      case .status(let status, let body):
        if request.accepted.contains(status) { return .accepted(body) }
        if request.already.contains(status) { return .already(status) }
        reason = "HTTP \(status)"
        words = WebClient.words(body)
      case .failure(let text, _): reason = text
      }
      console.say(
        "ERROR", "\(what) failed: \(reason)",
        [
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
  private func answer(_ url: String, _ message: WebClient.Message) -> WebClient.Answer {
    var answer = WebClient.Answer.failure("no host to ask", 0)
    for client in clients {
      answer = client.send(url, message, seconds: 10)
      guard case .failure(WebClient.untrusted, _) = answer else { break }
    }
    return answer
  }

  /// - Parameter answer: Of a setup. The service sends its first tokens only once, so they are kept, for root alone.
  private func mark(_ marker: String, _ message: String?, answer: [UInt8] = []) -> StepOutcome {
    do throws(NodeFailure) {
      if !answer.isEmpty { try markers.keep(answer, as: "\(service.name)-admin.json", mode: 0o600) }
      try markers.write("\(service.name)-\(marker)")
    } catch {
      console.say("ERROR", error.message)
      return .gaveUp
    }
    if let message { console.say("INFO", message) }
    return .done
  }
}

/// What must hold before anybody is asked anything.
struct Preflight {
  let run: FirstBootRun
  let plan: FirstBootPlan
  let facts: ClusterFacts?

  /// Bytes that the disk and the memory must have left.
  private static let (leastDisk, leastMemory) = (1 << 20, 16 << 20)

  /// What does not.
  func problems(leaders: [String]) -> [String] {
    network(leaders) + certificates() + machine()
  }

  private func network(_ leaders: [String]) -> [String] {
    let names = NameTable(tree: run.tree)
    let hosts = leaders.compactMap { WebAddress($0)?.host }
    if hosts.contains(where: { !names.addresses($0).isEmpty }) { return [] }
    return ["\(hosts.joined(separator: ", ")) cannot be resolved"]
  }

  private func certificates() -> [String] {
    guard let tls = facts?.certificates else { return [] }
    var problems: [String] = []
    for path in [tls.authority, tls.certificate, tls.key] {
      guard let (bytes, mode) = file(path) else {
        problems.append("\(path) is missing")
        continue
      }
      if path == tls.key {
        if mode & 0o077 != 0 { problems.append("\(path) is readable by other users") }
        continue
      }
      guard let window = PEM.firstCertificate(bytes).flatMap({ CertificateWindow(der: $0) }) else {
        problems.append("\(path) is not a certificate")
        continue
      }
      let now = run.calls.seconds()
      if now < window.start {
        problems.append("\(path) is not valid before \(Timestamp(secondsSince1970: window.start).text)")
      }
      if now > window.end {
        problems.append("\(path) expired \(Timestamp(secondsSince1970: window.end).text)")
      }
    }
    return problems
  }

  private func machine() -> [String] {
    var problems: [String] = []
    let machine = run.calls.name(.machine)
    if machine != "x86_64" { problems.append("the processor is \(machine), not x86_64") }
    if let left = memory(), left < Self.leastMemory {
      problems.append("only \(left) bytes of memory are free")
    }
    do throws(NodeFailure) {
      let folder = try run.tree.status(plan.state) == nil ? "var" : plan.state
      let space = try run.tree.inFolder(folder) { folder throws(NodeFailure) in
        switch run.calls.space(folder) {
        case .success(let space): return space
        case .failure(let reason): throw NodeFailure("measure", plan.state, reason)
        }
      }
      if space.isReadOnly { problems.append("/\(plan.state) is read-only") }
      if space.bytes < Self.leastDisk || space.inodes < 16 {
        problems.append("/\(plan.state) has only \(space.bytes) bytes and \(space.inodes) inodes free")
      }
    } catch {
      problems.append(error.message)
    }
    return problems
  }

  private func file(_ path: String) -> ([UInt8], UInt32)? {
    do throws(NodeFailure) {
      guard let place = try run.tree.resolved(String(path.dropFirst())),
        let status = try run.tree.status(place),
        let bytes = try run.tree.read(place, limit: 1 << 16)
      else { return nil }
      return (bytes, status.mode)
    } catch {
      return nil
    }
  }

  /// What is free, and what the kernel would give back of its cache: as sysfs has it for each memory node, since the
  /// unit's sandbox hides /proc/meminfo.
  private func memory() -> Int? {
    var left: Int?
    do throws(NodeFailure) {
      for number in 0..<64 {
        guard let text = try run.tree.read("sys/devices/system/node/node\(number)/meminfo", limit: 1 << 16)
        else {
          break
        }
        for line in text.split(separator: 10) {
          // `Node 0 MemFree: 18743492 kB`
          let words = line.split(separator: 32).map { String(decoding: $0, as: UTF8.self) }
          guard words.count > 3, ["MemFree:", "FilePages:"].contains(words[2]), let size = Int(words[3])
          else {
            continue
          }
          left = (left ?? 0) + size * 1024
        }
      }
      return left
    } catch {
      return nil
    }
  }
}
