internal import Bundles
internal import InstallerCalls

/// Runs TCP, DNS, command and HTTP health probes.
struct Prober {
  private static let redirectLimit: Int = 5
  private static let socketTimeoutMilliseconds: Int = 2000
  private static let httpTimeoutSeconds: Int = 5
  private static let commandOutputLimit: Int = 64 << 10
  private static let hostHeaderAdvice: String =
    "; if the app allows only certain names, give the probe one with `headers: {Host: NAME}`"

  let calls: any InstallerCalls
  /// The clients that an HTTPS probe tries in turn until it passes.
  let clients: [WebClient]
  /// The console that redacts what a reason quotes from a response or a command, or `nil` to quote nothing.
  let console: Console?

  /// Runs a probe once and returns the reason why it fails, or `nil` if it passes.
  func failureReason(of probe: BundleManifest.Probe) -> String? {
    let host = Self.connectionAddress(forBindAddress: probe.address)
    switch probe.kind {
    case .tcp(let port):
      let result = calls.connect(host, port: port, milliseconds: Self.socketTimeoutMilliseconds)
      return result == 0 ? nil : "port \(port): \(NodeErrno(-result).text)"
    case .dns(let port, let name, let expectedAddress):
      return probeDNS(server: host, port: port, name: name, expectedAddress: expectedAddress)
    case .command(let arguments):
      return probeCommand(arguments)
    case .http(let url, let fields, let text):
      return probeHTTP(probe, url: url, expectedFields: fields, expectedText: text)
    }
  }

  /// Queries a DNS server for a name. Returns a failure reason unless it has the expected address, or any if that is `nil`.
  private func probeDNS(server: String, port: Int, name: String, expectedAddress: String?) -> String? {
    let records = DNSQuery(name: name, type: .address)
      .send(to: server, port: port, timeoutMilliseconds: Self.socketTimeoutMilliseconds, using: calls)
    guard let records else { return "port \(port) of \(name) does not answer" }
    guard let expectedAddress else { return records.isEmpty ? "\(name) has no address" : nil }
    return records.contains { $0.host == expectedAddress } ? nil : "\(name) is not \(expectedAddress)"
  }

  /// Runs a command. Unless it exits with status 0 within 30 seconds, returns a reason with its last line of output.
  private func probeCommand(_ arguments: [String]) -> String? {
    let result = calls.runKeepingLastOutput(
      arguments, outputLimit: Self.commandOutputLimit, milliseconds: 30_000)
    guard result.status != 0 else { return nil }
    let hasTimedOut = result.status == -NodeErrno.timedOut.number
    if result.status < 0, !hasTimedOut {
      return "cannot run \(arguments[0]): \(NodeErrno(-result.status).text)"
    }
    let reason = arguments[0] + (hasTimedOut ? " did not end within 30 s" : " ended with \(result.status)")
    guard !result.output.isEmpty, let line = console?.lastLine(of: result.output), !line.isEmpty else {
      return reason
    }
    return reason + ": " + line
  }

  /// Sends a GET request. Returns a failure reason unless the response has the expected status and body.
  private func probeHTTP(
    _ probe: BundleManifest.Probe, url: String, expectedFields: [(key: String, value: String)],
    expectedText: String?
  ) -> String? {
    let expectedStatuses = probe.statuses.isEmpty ? [200] : probe.statuses
    var request = WebRequest(url: url, headers: probe.headers)
    let reason = sendWithEachClient(&request, followingRedirects: probe.followsRedirects) { status, body in
      guard expectedStatuses.contains(status) else {
        return "\(status)" + (status == 400 ? Self.hostHeaderAdvice : "")
      }
      let mismatch = ByteMatcher.mismatch(
        in: body, expectedFields: expectedFields, expectedText: expectedText,
        quotingWith: { console?.excerpt(of: $0) })
      return mismatch.map { "\(status), but \($0)" }
    }
    guard let reason else { return nil }
    // The message omits the query, which may contain a token.
    let urls = request.url == url ? [url] : [url, request.url]
    let paths = urls.map { WebAddress($0)?.path ?? "?" }
    return "GET \(paths.joined(separator: " -> ")): \(reason)"
  }

  /// Tries the clients in turn. Returns `nil` once one gets a matching response, or else the most telling failure reason.
  ///
  /// It stops at an error that other certificates cannot fix. `request` ends as the last one that redirects led to.
  private func sendWithEachClient(
    _ request: inout WebRequest, followingRedirects: Bool,
    findMismatch: (_ status: Int, _ body: [UInt8]) -> String?
  ) -> String? {
    let originalRequest = request
    var firstMismatch: String?
    var reportedError = WebError.untrusted
    for client in WebClient.candidates(among: clients, for: originalRequest.url) {
      request = originalRequest
      switch send(&request, with: client, followingRedirects: followingRedirects) {
      case .status(let status, let body, _):
        guard let mismatch = findMismatch(status, body) else { return nil }
        firstMismatch = firstMismatch ?? mismatch
      case .failure(let error):
        if error == .unreachable(.refused), isServedOnlyOnLoopback(request, client: client) {
          return error.reason
            + "; the app listens only on a loopback address, so let it listen on 0.0.0.0, or give the probe `host: localhost`"
        }
        guard error.mayBeCertificateError else { return firstMismatch ?? error.reason }
        // A certificate error is less informative than the error of a client that got further.
        if reportedError == .untrusted { reportedError = error }
      }
    }
    return firstMismatch ?? reportedError.reason
  }

  /// Sends a request and returns the final response. `request` ends as the last one that redirects led to.
  private func send(
    _ request: inout WebRequest, with client: WebClient, followingRedirects: Bool
  ) -> WebClient.Response {
    for _ in 0...Self.redirectLimit {
      let response = client.send(request, timeoutSeconds: Self.httpTimeoutSeconds)
      guard followingRedirects, let nextRequest = request.redirected(by: response) else { return response }
      request = nextRequest
    }
    let advice = "let the app trust X-Forwarded-Proto, or name a page that needs no cookie in `path`"
    return .failure(.other("more than \(Self.redirectLimit) redirects; \(advice)"))
  }

  /// Returns whether a request's port accepts connections on a loopback address while the request itself is refused.
  ///
  /// It sends the request again, because the service may have begun to listen in the meantime.
  private func isServedOnlyOnLoopback(_ request: WebRequest, client: WebClient) -> Bool {
    guard let port = WebAddress(request.url)?.effectivePort,
      ["127.0.0.1", "::1"].contains(where: { calls.connect($0, port: port, milliseconds: 500) == 0 })
    else { return false }
    return client.send(request, timeoutSeconds: Self.httpTimeoutSeconds) == .failure(.unreachable(.refused))
  }

  /// Returns the address at which to reach a local service: its bind address, or loopback for a wildcard or `nil`.
  private static func connectionAddress(forBindAddress address: String?) -> String {
    switch address {
    case nil, "0.0.0.0": "127.0.0.1"
    case "::": "::1"
    case .some(let address): address
    }
  }
}
