internal import Bundles
internal import Encodings
internal import InstallerCalls

/// Sends the join or setup request of a first-boot step, with retries.
struct StepRequestSender {
  enum Outcome {
    case accepted(responseBody: [UInt8])
    /// The server replied that the request had taken effect earlier.
    case alreadyDone(status: Int)
    case attemptsExhausted
  }

  private static let timeoutSeconds: Int = 10

  let run: FirstBootRun
  let clients: [WebClient]

  /// Sends a request with exponential backoff until a server accepts it, replies that it is done already, or no
  /// attempts are left. Each failure is logged under `name`.
  ///
  /// Repeating a request whose response was lost is safe, because a node that it admitted is told that it is a member.
  /// `serverForAttempt` returns the base URL for an attempt, counted from 1.
  func send(_ request: FirstBootPlan.Request, named name: String, serverForAttempt: (Int) -> String)
    -> Outcome
  {
    var delay = request.retry.first
    for attempt in 1...request.retry.attempts {
      let url = WebAddress.removingTrailingSlash(from: serverForAttempt(attempt)) + request.path
      let webRequest = WebRequest(
        url: url, method: request.method ?? "POST", headers: request.headers, body: request.body.compact)
      var logFields: [JSONValue.Member] = [
        .init("attempt", .integer(attempt)), .init("attempts", .integer(request.retry.attempts)),
        .init("url", .string(url)),
      ]
      let reason: String
      switch WebClient.send(webRequest, withFirstTrustedOf: clients, timeoutSeconds: Self.timeoutSeconds) {
      case .status(let status, let body, _):
        if request.accepted.contains(status) { return .accepted(responseBody: body) }
        if request.already.contains(status) { return .alreadyDone(status: status) }
        reason = "HTTP \(status)"
        let excerpt = run.console.excerpt(of: body) ?? "[withheld: it may contain a secret]"
        if !excerpt.isEmpty { logFields.append(.init("response", .string(excerpt))) }
      case .failure(let error):
        reason = error.summary
      }
      run.console.log(.error, "\(name) failed: \(reason)", fields: logFields)
      if attempt < request.retry.attempts {
        run.calls.pause(milliseconds: run.jitteredDelay(upTo: delay))
        delay = min(request.retry.longest, delay * 2)
      }
    }
    return .attemptsExhausted
  }
}
