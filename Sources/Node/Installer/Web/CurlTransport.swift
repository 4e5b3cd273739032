internal import InstallerCalls

/// Sends an HTTPS request with the node's curl, which always verifies certificates.
///
/// The request is passed on standard input, so that its URL, headers and body never appear in the process list.
struct CurlTransport {
  /// The time beyond its own timeout after which curl is stopped.
  private static let graceSeconds: Int = 5

  let client: WebClient
  let address: WebAddress
  let timeoutSeconds: Int

  /// Runs curl and returns the response that it prints, or the error that its exit status stands for.
  func send(_ request: WebRequest) -> WebClient.Response {
    let result = client.calls.run(
      ["curl", "-q", "--config", "-"], input: Array(makeConfiguration(for: request).utf8),
      outputLimit: ResponseReader.headerSizeLimit + WebClient.bodySizeLimit,
      milliseconds: (timeoutSeconds + Self.graceSeconds) * 1000)
    guard result.status == 0 else { return .failure(diagnoseFailure(exitStatus: result.status)) }
    var reader = ResponseReader(isCurlOutput: true)
    return reader.consume(result.output[...]) ?? reader.responseAtEndOfStream
  }

  /// Returns the text of a curl configuration file that sends the request.
  private func makeConfiguration(for request: WebRequest) -> String {
    let connectTimeout = min(WebClient.connectTimeoutSeconds, timeoutSeconds)
    var text = "url = \(Self.quoted(request.url))\n"
    text += "silent\ngloboff\ninclude\nproto = \"=https\"\nnoproxy = \"*\"\n"
    text += "connect-timeout = \(connectTimeout)\nmax-time = \(timeoutSeconds)\n"
    if let authority = client.authority {
      // Without `capath`, Debian's curl would trust the system's authorities as well.
      text += "cacert = \(Self.quoted(authority))\ncapath = \"/nonexistent\"\n"
    }
    if let identity = client.identity {
      text += "cert = \(Self.quoted(identity.certificate))\nkey = \(Self.quoted(identity.key))\n"
    }
    for header in request.allHeaders(withDefaults: []) {
      // curl omits a header that is written as `Name:`, and sends an empty one for `Name;`.
      let isEmpty = header.value.utf8.allSatisfy { $0 <= ASCII.space }
      let line = isEmpty ? header.name + ";" : "\(header.name): \(header.value)"
      text += "header = \(Self.quoted(line))\n"
    }
    text += "request = \(Self.quoted(request.method))\n"
    if let body = request.body {
      text += "data-binary = \(Self.quoted(String(decoding: body, as: UTF8.self)))\n"
    }
    return text
  }

  /// Returns a value in double quotes and with backslash escapes, as a curl configuration file requires.
  private static func quoted(_ value: String) -> String {
    let quote = UInt8(ascii: "\"")
    let backslash = UInt8(ascii: "\\")
    var bytes = [quote]
    for byte in value.utf8 {
      switch byte {
      case quote, backslash: bytes += [backslash, byte]
      case UInt8(ascii: "\n"): bytes += [backslash, UInt8(ascii: "n")]
      case UInt8(ascii: "\r"): bytes += [backslash, UInt8(ascii: "r")]
      case UInt8(ascii: "\t"): bytes += [backslash, UInt8(ascii: "t")]
      default: bytes.append(byte)
      }
    }
    return String(decoding: bytes + [quote], as: UTF8.self)
  }

  /// Returns the error for an exit status of curl(1), or for a negated error number if curl did not run to its end.
  ///
  /// Only the statuses that an operator can act on are told apart.
  private func diagnoseFailure(exitStatus: Int32) -> WebError {
    switch exitStatus {
    case 1, 8: .notHTTP
    case 6: .unresolved(address.host)
    case 7: .unreachable(reproduceConnectionError())
    case 18, 52, 55, 56: .connectionClosed
    case 28, -NodeErrno.timedOut.number: .timedOut
    case 35, 51, 53, 54, 58, 59, 60, 66, 77, 82, 83, 90, 91: .untrusted
    case -NodeErrno.missing.number: .other("curl is not installed")
    case ..<0: .other("cannot run curl: \(NodeErrno(-exitStatus).text)")
    default: .other("curl exited with status \(exitStatus)")
    }
  }

  /// Connects to the server and returns the error number if it is unreachable, which curl's exit status does not reveal.
  private func reproduceConnectionError() -> NodeErrno? {
    switch client.connect(to: address, deadline: client.calls.milliseconds() + 1000) {
    case .success(let socket): _ = client.calls.close(socket)
    case .failure(.unreachable(let errno)): return errno
    case .failure: break
    }
    return nil
  }
}
