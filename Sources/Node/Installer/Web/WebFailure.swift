internal import Bundles
internal import InstallerCalls

/// Why a request got no answer.
enum WebError: Error, Equatable {
  /// The host has no address.
  case unresolved(String)
  /// No connection was made; why, where that is known.
  case unreachable(NodeErrno?)
  /// The connection ended before the answer did.
  case connectionClosed
  case timedOut
  /// One side does not accept the other's certificate: nothing was asked.
  case untrusted
  case notHTTP
  case other(String)

  /// For the messages of the first boot's steps, which other tools rely on.
  var summary: String {
    switch self {
    case .unresolved: "cannot resolve the name"
    case .unreachable, .connectionClosed: "connection error"
    case .timedOut: "timed out"
    case .untrusted: "certificate error"
    case .notHTTP: "not an HTTP response"
    case .other(let text): text
    }
  }

  /// For an operator who waits for a probe.
  var reason: String {
    switch self {
    case .unresolved(let host): "cannot resolve \(host)"
    case .unreachable(let cause): cause.map { BundleManifest.lowercased($0.text) } ?? "cannot connect"
    case .connectionClosed: "connection closed before the end of the answer"
    case .timedOut, .untrusted, .notHTTP, .other: summary
    }
  }

  /// Whether the server may answer who comes with other certificates. With TLS 1.3, a server refuses a client's only
  /// after the handshake, which looks like a connection that is cut.
  var mayBeCertificateError: Bool {
    switch self {
    case .untrusted, .connectionClosed, .other: true
    case .unresolved, .unreachable, .timedOut, .notHTTP: false
    }
  }
}
