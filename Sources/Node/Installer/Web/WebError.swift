internal import Bundles
internal import InstallerCalls

/// The reason why a request got no response.
enum WebError: Error, Equatable {
  /// The named host has no address.
  case unresolved(String)
  /// Connecting failed, with the error number if it is known.
  case unreachable(NodeErrno?)
  /// The connection ended before the response was complete.
  case connectionClosed
  case timedOut
  /// One side rejected the other's certificate, so the request was not sent.
  case untrusted
  case notHTTP
  case other(String)

  /// A general description for the logs of first-boot steps. Other tools rely on its wording.
  var summary: String {
    switch self {
    case .unresolved: "cannot resolve the name"
    case .unreachable, .connectionClosed: "connection error"
    case .timedOut: "timed out"
    case .untrusted: "certificate error"
    case .notHTTP: "not an HTTP response"
    case .other(let message): message
    }
  }

  /// A detailed description for an operator who is waiting for a probe.
  var reason: String {
    switch self {
    case .unresolved(let host): "cannot resolve \(host)"
    case .unreachable(let errno): errno.map { BundleManifest.lowercased($0.text) } ?? "cannot connect"
    case .connectionClosed: "connection closed before the end of the answer"
    case .timedOut, .untrusted, .notHTTP, .other: summary
    }
  }

  /// Whether the request might succeed with other certificates.
  ///
  /// With TLS 1.3, a server rejects a client certificate only after the handshake, which looks like a closed connection.
  var mayBeCertificateError: Bool {
    switch self {
    case .untrusted, .connectionClosed, .other: true
    case .unresolved, .unreachable, .timedOut, .notHTTP: false
    }
  }
}
