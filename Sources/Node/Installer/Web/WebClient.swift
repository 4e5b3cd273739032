internal import Bundles
internal import InstallerCalls

/// Asks servers: over plain HTTP by itself, over HTTPS through the node's curl. No proxy is used and no redirection
/// followed. docs/decisions.md says why there are two ways.
struct WebClient {
  let calls: any InstallerCalls
  /// Of the authority that servers' certificates are held against; the system's own otherwise.
  var authority: String?
  /// What this node shows: paths of a certificate and its key.
  var identity: (certificate: String, key: String)?
  /// The root whose /etc/hosts names the servers of plain HTTP.
  var root = "/"

  /// What came of a request.
  enum Response: Equatable {
    case status(Int, [UInt8], location: String? = nil)
    case failure(WebError)
  }

  /// Bytes of an answer that are kept; what follows is left out.
  static let bodySizeLimit = 1 << 20
  /// Of the time of a request, what making the connection may take.
  static let connectTimeoutSeconds = 5

  func send(_ request: WebRequest, timeoutSeconds seconds: Int) -> Response {
    guard let address = WebAddress(request.url) else { return .failure(.other("not a URL")) }
    if let problem = request.validationError { return .failure(.other(problem)) }
    let seconds = max(1, seconds)
    guard address.isSecure else {
      return PlainRequest(client: self, address: address, seconds: seconds).send(request)
    }
    return CurlRequest(client: self, address: address, seconds: seconds).send(request)
  }

  /// Those of the clients that make a difference to a server: without TLS they are all alike.
  static func distinct(_ clients: [WebClient], for url: String) -> [WebClient] {
    WebAddress(url)?.isSecure == true ? clients : Array(clients.prefix(1))
  }

  /// A connection to the first of a host's addresses that takes one. All times are of `calls.milliseconds`.
  func connect(to address: WebAddress, deadline: Int) -> Result<Int32, WebError> {
    let folder = calls.openNamed(root, isFolder: true)
    let addresses = NameResolver(tree: NodeTree(calls: calls, root: folder))
      .resolve(address.host, timeoutMilliseconds: deadline - calls.milliseconds())
    if folder >= 0 { _ = calls.close(folder) }
    var failure: WebError?
    for (index, candidate) in addresses.enumerated() {
      // An address that is silent leaves time for the others.
      let share = (deadline - calls.milliseconds()) / (addresses.count - index)
      let stream = calls.openStream(candidate, port: address.effectivePort, milliseconds: share)
      if stream >= 0 { return .success(stream) }
      // The first is the one that the node prefers.
      failure =
        failure ?? (-stream == NodeErrno.timedOut.number ? .timedOut : .unreachable(NodeErrno(-stream)))
    }
    return .failure(failure ?? .unresolved(address.host))
  }

  /// What a server says of a failure, short enough for a line of a log.
  static func printableExcerpt(of body: [UInt8]) -> String? {
    let text = body.prefix(200).map { (33...126).contains($0) ? $0 : 32 }.split(separator: 32)
    return text.isEmpty ? nil : String(decoding: Array(text.joined(separator: [32])), as: UTF8.self)
  }
}
