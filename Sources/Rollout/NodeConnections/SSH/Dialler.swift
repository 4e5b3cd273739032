internal import Host

/// Opens connections at a pace that sshd and firewalls accept, and finds out why one fails.
struct Dialler: Sendable {
  typealias Attempt = Result<Endpoint, ConnectionFailure>

  let files: ClientFiles
  private let recent: RecentConnections
  private let tell: @Sendable (String) -> Void
  /// sshd begins to drop connections when 10 have not logged in yet (MaxStartups).
  private let entrances = Turnstile(width: 8)

  init(_ files: ClientFiles, tell: @escaping @Sendable (String) -> Void) {
    (self.files, self.tell, recent) = (files, tell, RecentConnections(files))
  }

  /// Runs ssh with these options, and tells by which way it succeeded.
  ///
  /// - Parameter known: The way of an earlier connection of this run.
  func dial(_ host: RemoteHost, _ options: [String], known: Endpoint? = nil, isDone: @Sendable () -> Bool)
    async -> Attempt
  {
    let endpoint: Endpoint
    do throws(ConnectionFailure) {
      if let known, known.host == host {
        endpoint = known
      } else {
        endpoint = try await .first(to: host, files)
      }
    } catch {
      return .failure(error)
    }
    return await entrances.pass(endpoint.entrance) {
      var pauses = Pauses(
        accepted: recent.remaining(to: host.server).count, hasAnswered: known != nil,
        hasPassedJumpHost: !recent.remaining(to: endpoint.entrance).isEmpty)
      while true {
        let attempt = await tryEachWay(from: endpoint, options, isDone)
        guard case .failure(.silent(_, let cause)) = attempt else {
          recent.add(host.server)
          if endpoint.proxy != nil { recent.add(endpoint.entrance) }
          return attempt
        }
        guard let pause = pauses.next(after: cause) else { return attempt }
        if pause >= .seconds(RecentConnections.period) {
          tell(
            "\(host.node): connection refused; waiting \(RecentConnections.period) s, in case a firewall limits their rate"
          )
        }
        guard (try? await Task.sleep(for: pause)) != nil else { return attempt }
      }
    }
  }

  /// Waits until a firewall's limit would allow another connection.
  func waitForAllowance(of host: RemoteHost) async {
    let remaining = recent.remaining(to: host.server)
    guard remaining.count == RecentConnections.allowance else { return }
    tell(
      "\(host.node): waiting \(remaining[0] / 1000 + 1) s, in case a firewall limits the rate of connections")
    try? await Task.sleep(for: .milliseconds(remaining[0]))
  }

  private func tryEachWay(from first: Endpoint, _ options: [String], _ isDone: @Sendable () -> Bool) async
    -> Attempt
  {
    guard let failure = await failure(at: first, options, isDone) else { return .success(first) }
    if let next = await first.byAddress(after: failure) {
      return await tryEachWay(from: next, options, isDone)
    }
    if let next = first.byOtherKey(after: failure),
      case .success(let way) = await tryEachWay(from: next, options, isDone)
    {
      return .success(way)
    }
    guard case .silent(let text, let cause) = failure, let standard = await first.byStandardPort() else {
      return .failure(failure)
    }
    guard let other = await self.failure(at: standard, options, isDone) else { return .success(standard) }
    // That may be a router, so the node still counts as silent.
    return .failure(
      other.isSilence ? failure : .silent("\(text); the machine on port 22 \(other.message)", cause))
  }

  private func failure(at endpoint: Endpoint, _ options: [String], _ isDone: @Sendable () -> Bool) async
    -> ConnectionFailure?
  {
    let destination = ["--", endpoint.host.destination]
    do throws(ConnectionFailure) {
      let result = try await LocalProgram.run(
        ["ssh"] + options + endpoint.options(.shared) + destination, seconds: endpoint.loginSeconds)
      guard !isDone() else { return nil }
      let failure = ConnectionFailure(
        login: result.errors.textLines, proxy: endpoint.proxy, pins: endpoint.pins)
      guard endpoint.proxy != nil, failure.silence == .dropped || failure.silence == .notForwarded else {
        return failure
      }
      // ssh discards what a proxy says if the connection is to be shared.
      let plain = try await LocalProgram.run(
        ["ssh"] + endpoint.options(.batch) + destination + ["exit"], seconds: endpoint.loginSeconds)
      let cause = ConnectionFailure(login: plain.errors.textLines, proxy: endpoint.proxy, pins: endpoint.pins)
      switch cause {
      case .silent where plain.status == 255, .jumpHost: return cause
      default: return .silent("the connection was closed before the login", .dropped)
      }
    } catch {
      return error
    }
  }
}
