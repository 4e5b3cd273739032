internal import Bundles
internal import InstallerCalls

/// Sends plain HTTP requests itself, and HTTPS requests with the node's curl. docs/decisions.md explains why.
///
/// It uses no proxy and follows no redirects.
struct WebClient {
  /// The paths of a client certificate and its key.
  typealias Identity = (certificate: String, key: String)

  /// The result of a request.
  enum Response: Equatable {
    /// The server responded with this status code, body and `Location` header.
    case status(Int, [UInt8], location: String? = nil)
    case failure(WebError)
  }

  /// The number of bytes of a response body that are kept. The rest is discarded.
  static let bodySizeLimit: Int = 1 << 20
  /// The part of a request's timeout that connecting may take.
  static let connectTimeoutSeconds: Int = 5

  let calls: any InstallerCalls
  /// The path of the CA certificate that servers are verified against, or `nil` for the system's authorities.
  var authority: String?
  /// The certificate that this node presents to servers.
  var identity: Identity?
  /// The root directory whose /etc/hosts resolves the servers of plain HTTP requests.
  var root: String = "/"

  /// Validates a request and sends it once, with a timeout of at least one second.
  func send(_ request: WebRequest, timeoutSeconds: Int) -> Response {
    guard let address = WebAddress(request.url) else { return .failure(.other("not a URL")) }
    if let message = request.validationError { return .failure(.other(message)) }
    let timeoutSeconds = max(1, timeoutSeconds)
    guard address.isSecure else {
      return PlainHTTPTransport(client: self, address: address, timeoutSeconds: timeoutSeconds).send(request)
    }
    return CurlTransport(client: self, address: address, timeoutSeconds: timeoutSeconds).send(request)
  }

  /// Tries the clients in turn until one has no certificate error, and returns its response.
  ///
  /// After a certificate error the server has received nothing, so the request is delivered at most once.
  static func send(
    _ request: WebRequest, withFirstTrustedOf clients: [WebClient], timeoutSeconds: Int
  ) -> Response {
    for client in clients {
      let response = client.send(request, timeoutSeconds: timeoutSeconds)
      guard response == .failure(.untrusted) else { return response }
    }
    return .failure(.untrusted)
  }

  /// Returns a socket that is connected to the first of a host's addresses that accepts. The caller must close it.
  ///
  /// The deadline is a time of `calls.milliseconds()`.
  func connect(to address: WebAddress, deadline: Int) -> Result<Int32, WebError> {
    let rootDescriptor = calls.openNamed(root, isFolder: true)
    let ipAddresses = NameResolver(tree: NodeTree(calls: calls, root: rootDescriptor))
      .resolve(address.host, timeoutMilliseconds: deadline - calls.milliseconds())
    if rootDescriptor >= 0 { _ = calls.close(rootDescriptor) }
    var firstError: WebError?
    for (index, ipAddress) in ipAddresses.enumerated() {
      // The remaining time is shared, so that an address that does not respond leaves time for the others.
      let timeout = (deadline - calls.milliseconds()) / (ipAddresses.count - index)
      let socket = calls.openStream(ipAddress, port: address.effectivePort, milliseconds: timeout)
      if socket >= 0 { return .success(socket) }
      // The error of the first address is reported, because the node prefers that address.
      if firstError == nil {
        let errno = NodeErrno(-socket)
        firstError = errno == .timedOut ? .timedOut : .unreachable(errno)
      }
    }
    return .failure(firstError ?? .unresolved(address.host))
  }

  /// Returns the clients that are worth trying for a URL: all for HTTPS, and otherwise the first, as only TLS tells them apart.
  static func candidates(among clients: [WebClient], for url: String) -> [WebClient] {
    WebAddress(url)?.isSecure == true ? clients : Array(clients.prefix(1))
  }
}
