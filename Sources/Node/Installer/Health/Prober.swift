internal import Bundles
internal import InstallerCalls

/// Asks probes.
struct Prober {
  let calls: any InstallerCalls
  /// For HTTPS, tried one after the other until one holds.
  let clients: [WebClient]

  private static let redirectLimit: Int = 5
  private static let adviceOnName: String =
    "; if the app allows only certain names, give the probe one with `headers: {Host: NAME}`"

  /// Whether a probe holds, asked once; why not, otherwise.
  func refusal(_ probe: BundleManifest.Probe) -> String? {
    let host = Self.host(probe.address)
    switch probe.kind {
    case .tcp(let port):
      let result = calls.connect(host, port: port, milliseconds: 2000)
      return result == 0 ? nil : "port \(port): \(NodeErrno(-result).text)"
    case .dns(let port, let name, let answer):
      let found = DNSQuery(name, .address).ask(calls, host, port: port, milliseconds: 2000)
      guard let found else { return "port \(port) of \(name) does not answer" }
      guard let answer else { return found.isEmpty ? "\(name) has no address" : nil }
      return found.contains { $0.text == answer } ? nil : "\(name) is not \(answer)"
    case .command(let words):
      let status = calls.run(words, input: [], outputLimit: 0, milliseconds: 30_000).status
      if status == -NodeErrno.timedOut.number { return "\(words[0]) did not end within 30 s" }
      if status < 0 { return "cannot run \(words[0]): \(NodeErrno(-status).text)" }
      return status == 0 ? nil : "\(words[0]) ended with \(status)"
    case .http(let url, let fields, let body):
      var request = WebRequest(url: url, headers: probe.headers)
      let reason = refusal(&request, followsRedirects: probe.followsRedirects) { status, answer in
        guard (probe.statuses.isEmpty ? [200] : probe.statuses).contains(status) else {
          return "\(status)" + (status == 400 ? Self.adviceOnName : "")
        }
        return ByteMatcher.mismatch(in: answer, expectedFields: fields, expectedText: body).map {
          "\(status), but \($0)"
        }
      }
      // Without the query, which may have a token.
      let paths = (request.url == url ? [url] : [url, request.url]).map { WebAddress($0)?.path ?? "?" }
      return reason.map { "GET \(paths.joined(separator: " -> ")): \($0)" }
    }
  }

  /// Sends a request, and changes it to the last one that redirects have led to.
  private func send(_ request: inout WebRequest, with client: WebClient, followsRedirects: Bool)
    -> WebClient.Response
  {
    for _ in 0...Self.redirectLimit {
      let answer = client.send(request, timeoutSeconds: 5)
      guard followsRedirects, let next = request.redirected(by: answer) else { return answer }
      request = next
    }
    let advice = "let the app trust X-Forwarded-Proto, or name a page that needs no cookie in `path`"
    return .failure(.other("more than \(Self.redirectLimit) redirects; \(advice)"))
  }

  private func refusal(
    _ request: inout WebRequest, followsRedirects: Bool, judging: (Int, [UInt8]) -> String?
  ) -> String? {
    var unfit: String?
    var failure = WebError.untrusted
    let first = request
    for client in WebClient.distinct(clients, for: first.url) {
      request = first
      switch send(&request, with: client, followsRedirects: followsRedirects) {
      case .status(let status, let answer, _):
        guard let reason = judging(status, answer) else { return nil }
        unfit = unfit ?? reason
      case .failure(let found):
        if found == .unreachable(.refused), isOnLoopbackOnly(request, client) {
          return found.reason
            + "; the app listens only on a loopback address, so let it listen on 0.0.0.0, or give the probe `host: localhost`"
        }
        guard found.mayBeCertificateError else { return unfit ?? found.reason }
        // A client that a server does not trust says less than one that came further.
        if failure == .untrusted { failure = found }
      }
    }
    return unfit ?? failure.reason
  }

  /// The request is repeated, as the program may have begun to listen in between.
  private func isOnLoopbackOnly(_ request: WebRequest, _ client: WebClient) -> Bool {
    guard let port = WebAddress(request.url)?.effectivePort else { return false }
    return ["127.0.0.1", "::1"].contains { calls.connect($0, port: port, milliseconds: 500) == 0 }
      && client.send(request, timeoutSeconds: 5) == .failure(.unreachable(.refused))
  }

  /// Where something answers that is bound to an address: a wildcard is this node's loopback interface as well.
  private static func host(_ address: String?) -> String {
    switch address {
    case nil, "0.0.0.0": "127.0.0.1"
    case "::": "::1"
    case .some(let address): address
    }
  }
}
