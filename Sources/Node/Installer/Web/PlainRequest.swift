internal import InstallerCalls

/// One request of HTTP/1.1 on a connection of its own, with one time limit for all of it.
///
/// Our own code, because the installer is one static program and a node need not have curl or any library.
struct PlainRequest {
  let client: WebClient
  let address: WebAddress
  let seconds: Int

  private var calls: any InstallerCalls { client.calls }

  func send(_ request: WebRequest) -> WebClient.Response {
    let start = calls.milliseconds()
    switch client.connect(to: address, deadline: start + min(seconds, WebClient.connectTimeoutSeconds) * 1000)
    {
    case .failure(let failure): return .failure(failure)
    case .success(let stream):
      defer { _ = calls.close(stream) }
      let deadline = start + seconds * 1000
      write(bytes(of: request), to: stream, by: deadline)
      return answer(from: stream, by: deadline)
    }
  }

  private func bytes(of request: WebRequest) -> [UInt8] {
    let port = address.effectivePort == 80 ? "" : ":\(address.effectivePort)"
    var standard: [WebRequest.Header] = [
      ("Host", address.bracketedHost + port), ("User-Agent", "imagegen-install"), ("Accept", "*/*"),
      ("Connection", "close"),
    ]
    if let body = request.body { standard.append(("Content-Length", "\(body.count)")) }
    var head = "\(request.method) \(address.path)\(address.query) HTTP/1.1\r\n"
    for header in request.allHeaders(withDefaults: standard) { head += "\(header.name): \(header.value)\r\n" }
    return Array((head + "\r\n").utf8) + (request.body ?? [])
  }

  /// A server may answer and close before it has read everything, so a failure shows only in what is received.
  private func write(_ bytes: [UInt8], to stream: Int32, by deadline: Int) {
    var rest = bytes[...]
    while !rest.isEmpty {
      let count = calls.send(stream, rest, milliseconds: deadline - calls.milliseconds())
      guard count > 0 || count == -Int(NodeErrno.wouldBlock.number) else { return }
      rest = rest.dropFirst(max(0, count))
    }
  }

  private func answer(from stream: Int32, by deadline: Int) -> WebClient.Response {
    var reader = ResponseReader()
    var buffer = [UInt8](repeating: 0, count: 16 << 10)
    while true {
      let count = calls.receive(stream, &buffer, milliseconds: deadline - calls.milliseconds())
      if count == 0 { return reader.responseAtEndOfStream }
      if count == -Int(NodeErrno.wouldBlock.number) { continue }
      if count < 0 {
        return .failure(count == -Int(NodeErrno.timedOut.number) ? .timedOut : .connectionClosed)
      }
      if let answer = reader.consume(buffer[..<count]) { return answer }
    }
  }
}
