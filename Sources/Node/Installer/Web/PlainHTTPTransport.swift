internal import InstallerCalls

/// Sends an unencrypted HTTP/1.1 request on a connection of its own, with one timeout for the whole exchange.
///
/// The installer implements this itself because it is a static program, and a node need not have curl or any library.
struct PlainHTTPTransport {
  let client: WebClient
  let address: WebAddress
  let timeoutSeconds: Int

  private var calls: any InstallerCalls { client.calls }

  /// Connects, sends the request, and returns the response or the error that prevented it.
  func send(_ request: WebRequest) -> WebClient.Response {
    let startTime = calls.milliseconds()
    let connectDeadline = startTime + min(timeoutSeconds, WebClient.connectTimeoutSeconds) * 1000
    switch client.connect(to: address, deadline: connectDeadline) {
    case .failure(let error):
      return .failure(error)
    case .success(let socket):
      defer { _ = calls.close(socket) }
      let deadline = startTime + timeoutSeconds * 1000
      write(encode(request), to: socket, deadline: deadline)
      return readResponse(from: socket, deadline: deadline)
    }
  }

  /// Returns a request in wire format, including the default headers.
  private func encode(_ request: WebRequest) -> [UInt8] {
    let portSuffix = address.effectivePort == 80 ? "" : ":\(address.effectivePort)"
    var defaults: [WebRequest.Header] = [
      ("Host", address.bracketedHost + portSuffix), ("User-Agent", "imagegen-install"), ("Accept", "*/*"),
      ("Connection", "close"),
    ]
    if let body = request.body { defaults.append(("Content-Length", "\(body.count)")) }
    var head = "\(request.method) \(address.path)\(address.query) HTTP/1.1\r\n"
    for header in request.allHeaders(withDefaults: defaults) { head += "\(header.name): \(header.value)\r\n" }
    return Array((head + "\r\n").utf8) + (request.body ?? [])
  }

  /// Writes bytes to a socket, and stops silently at an error.
  ///
  /// A server may respond and close before it has read everything, so only the response shows whether a request failed.
  private func write(_ bytes: [UInt8], to socket: Int32, deadline: Int) {
    var remaining = bytes[...]
    while !remaining.isEmpty {
      let count = calls.send(socket, remaining, milliseconds: deadline - calls.milliseconds())
      guard count > 0 || count == -Int(NodeErrno.wouldBlock.number) else { return }
      remaining = remaining.dropFirst(max(0, count))
    }
  }

  /// Reads from a socket until the response is complete or invalid, the connection ends, or the deadline passes.
  private func readResponse(from socket: Int32, deadline: Int) -> WebClient.Response {
    var reader = ResponseReader()
    var buffer = [UInt8](repeating: 0, count: 16 << 10)
    while true {
      let count = calls.receive(socket, &buffer, milliseconds: deadline - calls.milliseconds())
      if count == 0 { return reader.responseAtEndOfStream }
      if count == -Int(NodeErrno.wouldBlock.number) { continue }
      if count == -Int(NodeErrno.timedOut.number) { return .failure(.timedOut) }
      if count < 0 { return .failure(.connectionClosed) }
      if let response = reader.consume(buffer[..<count]) { return response }
    }
  }
}
