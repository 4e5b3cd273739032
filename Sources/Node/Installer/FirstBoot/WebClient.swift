internal import Bundles
internal import Encodings
internal import InstallerCalls

/// HTTP by the node's curl. What is asked goes to its standard input: nothing of a request, neither address nor body,
/// is in anybody's list of processes. Certificates are checked, always.
struct WebClient {
  let calls: any InstallerCalls
  /// Of the authority that servers' certificates are held against; the system's own otherwise.
  var authority: String?
  /// What this node shows: paths of a certificate and its key.
  var identity: (certificate: String, key: String)?

  /// What came of a request.
  enum Answer {
    case status(Int, [UInt8])
    /// Why there is none, in words for people, and curl's exit status.
    case failure(String, Int32)
  }

  /// The reason of a failure before anything was asked.
  static let untrusted = "certificate error"

  /// Bytes of an answer that are read; what follows is left out.
  static let limit = 1 << 20

  /// What is sent beside the address.
  struct Message {
    var method = "POST"
    var headers: [(name: String, value: String)] = []
    var body: [UInt8]
  }

  /// Asks, or sends a message.
  func send(_ url: String, _ message: Message? = nil, seconds: Int) -> Answer {
    guard WebAddress(url) != nil else { return .failure("not a URL", 3) }
    var text = "url = \(Self.quoted(Array(url.utf8)))\n"
    text += "silent\ngloboff\ninclude\nproto = \"=http,https\"\nnoproxy = \"*\"\n"
    text += "connect-timeout = \(max(1, min(5, seconds)))\nmax-time = \(max(1, seconds))\n"
    if let authority {
      // Debian's curl would trust the system's authorities as well.
      text += "cacert = \(Self.quoted(Array(authority.utf8)))\ncapath = \"/nonexistent\"\n"
    }
    if let identity {
      text += "cert = \(Self.quoted(Array(identity.certificate.utf8)))\n"
      text += "key = \(Self.quoted(Array(identity.key.utf8)))\n"
    }
    if let message {
      let standard = [(name: "Content-Type", value: "application/json")]
      let own = message.headers
      for header in standard.filter({ row in
        !own.contains { BundleManifest.lowercased($0.name) == BundleManifest.lowercased(row.name) }
      }
      ) + own {
        text += "header = \(Self.quoted(Array("\(header.name): \(header.value)".utf8)))\n"
      }
      text +=
        "request = \(Self.quoted(Array(message.method.utf8)))\ndata-binary = \(Self.quoted(message.body))\n"
    }
    let run = calls.run(
      ["curl", "-q", "--config", "-"], input: Array(text.utf8), outputLimit: Self.limit,
      milliseconds: (max(1, seconds) + 5) * 1000)
    guard run.status == 0 else { return .failure(Self.reason(run.status), run.status) }
    return Self.answer(run.output) ?? .failure("not an HTTP response", 1)
  }

  /// The status of the last header, and what follows it: interim answers come before it.
  static func answer(_ bytes: [UInt8]) -> Answer? {
    var rest = bytes[...]
    while true {
      let words = rest.prefix { $0 != 10 }.split { $0 == 32 || $0 == 13 }
      guard words.count > 1, words[0].starts(with: Array("HTTP/".utf8)),
        let status = Int(String(decoding: words[1], as: UTF8.self))
      else { return nil }
      // Headers end with an empty line. Without a line break there is no header, and nothing to go on with.
      guard rest.contains(10) else { return nil }
      while let end = rest.firstIndex(of: 10) {
        let line = rest[..<end]
        rest = rest[(end + 1)...]
        if line.isEmpty || line.elementsEqual([13]) { break }
      }
      if !(100..<200).contains(status) { return .status(status, Array(rest)) }
    }
  }

  /// What a server says of a failure, short enough for a line of a log.
  static func words(_ body: [UInt8]) -> String? {
    let text = body.prefix(200).map { (33...126).contains($0) ? $0 : 32 }.split(separator: 32)
    return text.isEmpty ? nil : String(decoding: Array(text.joined(separator: [32])), as: UTF8.self)
  }

  /// As curl(1), config file: in double quotes, with backslashes.
  private static func quoted(_ bytes: [UInt8]) -> String {
    var text: [UInt8] = [34]
    for byte in bytes {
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
  private static func reason(_ status: Int32) -> String {
    switch status {
    case 6: "cannot resolve the name"
    case 7, 18, 52, 55, 56: "connection error"
    case 28: "timed out"
    case 35, 51, 53, 54, 58, 59, 60, 66, 77, 82, 83, 90, 91: untrusted
    case -2: "curl is not installed"
    default: "curl exited with status \(status)"
    }
  }
}

/// Asks probes.
struct Prober {
  let calls: any InstallerCalls
  /// For HTTP, tried one after the other until one holds.
  let clients: [WebClient]

  /// Whether a probe holds, asked once; why not, otherwise.
  func refusal(_ probe: BundleManifest.Probe) -> String? {
    let host = Self.host(probe.address)
    switch probe.kind {
    case .tcp(let port):
      let result = calls.connect(host, port: port, milliseconds: 2000)
      return result == 0 ? nil : "port \(port): \(NodeErrno(-result).text)"
    case .dns(let port, let name, let answer):
      let found = NameQuestion(name, .address).ask(calls, host, port: port, milliseconds: 2000)
      guard let found else { return "port \(port) of \(name) does not answer" }
      guard let answer else { return found.isEmpty ? "\(name) has no address" : nil }
      return found.contains { $0.text == answer } ? nil : "\(name) is not \(answer)"
    case .command(let words):
      let status = calls.run(words, input: [], outputLimit: 0, milliseconds: 30_000).status
      return status == 0 ? nil : "\(words[0]) ended with \(status)"
    case .http(let url, let fields, let body):
      // One that a server does not trust says less than one that got an answer.
      var reason = "no host to ask"
      for client in clients {
        switch client.send(url, seconds: 5) {
        case .failure(let text, _):
          if reason == WebClient.untrusted || reason == "no host to ask" { reason = text }
        case .status(let status, let answer):
          guard (probe.statuses.isEmpty ? [200] : probe.statuses).contains(status) else {
            reason = "HTTP \(status)"
            continue
          }
          guard let difference = ProbeAnswer.difference(answer, fields, body) else { return nil }
          reason = "unexpected response: \(difference)"
        }
      }
      return reason
    }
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
