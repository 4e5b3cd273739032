internal import InstallerCalls

/// One request of HTTPS by the node's curl. What is asked goes to its standard input: nothing of a request, neither
/// address nor header nor body, is in anybody's list of processes. Certificates are checked, always.
struct CurlRequest {
  let client: WebClient
  let address: WebAddress
  let seconds: Int

  func send(_ request: WebRequest) -> WebClient.Response {
    let run = client.calls.run(
      ["curl", "-q", "--config", "-"], input: Array(configuration(request).utf8),
      outputLimit: ResponseReader.headerSizeLimit + WebClient.bodySizeLimit,
      milliseconds: (seconds + 5) * 1000)
    guard run.status == 0 else { return .failure(failure(run.status)) }
    var reader = ResponseReader(isDecoded: true)
    return reader.consume(run.output[...]) ?? reader.responseAtEndOfStream
  }

  private func configuration(_ request: WebRequest) -> String {
    var text = "url = \(Self.quoted(request.url))\n"
    text += "silent\ngloboff\ninclude\nproto = \"=https\"\nnoproxy = \"*\"\n"
    text += "connect-timeout = \(min(WebClient.connectTimeoutSeconds, seconds))\nmax-time = \(seconds)\n"
    if let authority = client.authority {
      // Debian's curl would trust the system's authorities as well.
      text += "cacert = \(Self.quoted(authority))\ncapath = \"/nonexistent\"\n"
    }
    if let identity = client.identity {
      text += "cert = \(Self.quoted(identity.certificate))\nkey = \(Self.quoted(identity.key))\n"
    }
    for header in request.allHeaders(withDefaults: []) {
      // To curl, `Name:` means that the header is left out.
      let isEmpty = header.value.utf8.allSatisfy { $0 <= 32 }
      text += "header = \(Self.quoted(isEmpty ? header.name + ";" : "\(header.name): \(header.value)"))\n"
    }
    text += "request = \(Self.quoted(request.method))\n"
    if let body = request.body {
      text += "data-binary = \(Self.quoted(String(decoding: body, as: UTF8.self)))\n"
    }
    return text
  }

  /// As curl(1), config file: in double quotes, with backslashes.
  private static func quoted(_ value: String) -> String {
    var text: [UInt8] = [34]
    for byte in value.utf8 {
      switch byte {
      case 34, 92: text += [92, byte]
      case 10: text += [92, 110]
      case 13: text += [92, 114]
      case 9: text += [92, 116]
      default: text.append(byte)
      }
    }
    return String(decoding: text + [34], as: UTF8.self)
  }

  /// The exit statuses of curl(1) that people can do something about.
  private func failure(_ status: Int32) -> WebError {
    switch status {
    case 1, 8: .notHTTP
    case 6: .unresolved(address.host)
    case 7: .unreachable(obstacle)
    case 18, 52, 55, 56: .connectionClosed
    case 28, -NodeErrno.timedOut.number: .timedOut
    case 35, 51, 53, 54, 58, 59, 60, 66, 77, 82, 83, 90, 91: .untrusted
    case -NodeErrno.missing.number: .other("curl is not installed")
    case ..<0: .other("cannot run curl: \(NodeErrno(-status).text)")
    default: .other("curl exited with status \(status)")
    }
  }

  /// curl's status does not say why it could not connect, so the kernel is asked.
  private var obstacle: NodeErrno? {
    switch client.connect(to: address, deadline: client.calls.milliseconds() + 1000) {
    case .success(let stream): _ = client.calls.close(stream)
    case .failure(.unreachable(let cause)): return cause
    case .failure: break
    }
    return nil
  }
}
