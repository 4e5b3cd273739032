internal import Diagnostics
internal import Encodings
internal import FleetModel
internal import Host
internal import SecretStore

/// Single requests to a BMC. Its certificate is usually its own, so only the pinned key says who answers.
struct Curl: Sendable {
  struct Request {
    var method: String = "GET"
    /// As the BMC has given it.
    var link: String
    var body: JSONValue?
    var entityTag: String?
    var logsIn: Bool = true
  }

  static let root: String = "/redfish/v1/"
  private static let otherKey: Int32 = 90

  let login: BMCLogin

  /// The key that the BMC shows. It gets no request, because no key has this digest.
  func shownKey() throws(BMCFailure) -> BMCKey {
    let nobody: String = "sha256//" + String(repeating: "A", count: 43) + "="
    let result: HostProgram.Result = try login.inTurn { () throws(BMCFailure) -> HostProgram.Result in
      try run(Self.root, pin: nobody, settings: Array("verbose\n".utf8))
    }
    guard result.status == Self.otherKey else { throw silence(result) }
    guard
      let word = result.errors.lines.last(where: { $0.contains("public key hash:") })?.split(separator: " ")
        .last,
      let key = BMCKey(String(word))
    else {
      throw BMCFailure(.noClient, "has a key that curl does not print", help: "install curl 7.88 or later")
    }
    return key
  }

  func send(_ request: Request, key: BMCKey) throws(BMCFailure) -> RedfishAnswer {
    // Compression makes an entity tag weak.
    var headers: [String] = ["Accept: application/json", "Accept-Encoding: identity", "OData-Version: 4.0"]
    var settings: [UInt8] = Self.setting("request", request.method.utf8)
    if request.logsIn { settings += Self.setting("user", login.credentials) }
    if let tag = request.entityTag { headers.append("If-Match: \(tag)") }
    if let body = request.body {
      headers.append("Content-Type: application/json")
      settings += Self.setting("data-raw", body.compact.filter { $0 != 10 })
    }
    for header in headers { settings += Self.setting("header", header.utf8) }
    return try login.inTurn { () throws(BMCFailure) -> RedfishAnswer in
      let result: HostProgram.Result = try run(request.link, pin: key.description, settings: settings)
      guard result.status != Self.otherKey else {
        throw BMCFailure(
          .key, "has changed its key", help: "run `\(imagegen: .powerStatus, login.node.identity)` to see it")
      }
      guard result.status == 0 else { throw silence(result) }
      guard let answer = RedfishAnswer(result.output) else { throw BMCFailure(.other, "does not speak HTTP") }
      if request.logsIn, answer.status == 401 || answer.status == 403 && !answer.asksToWait {
        throw login.refusal(summary(of: answer))
      }
      return answer
    }
  }

  func summary(of answer: RedfishAnswer) -> String {
    "status \(answer.status)" + (answer.messages.first.map { " (\(login.quoted($0)))" } ?? "")
  }

  private func run(_ link: String, pin: String, settings: [UInt8]) throws(BMCFailure) -> HostProgram.Result {
    let options: [String] = [
      "-q", "--config", "-", "--silent", "--show-error", "--include", "--http1.1", "--globoff", "--noproxy",
      "*",
      "--insecure", "--pinnedpubkey", pin, "--connect-timeout", "15", "--max-time", "30",
    ]
    let address: [UInt8] = Self.setting("url", try url(of: link).utf8)
    return try ClientProgram.curl.run(options, input: address + settings, for: login)
  }

  /// A link to any other host or port is refused: the password would go there.
  private func url(of link: String) throws(BMCFailure) -> String {
    let address: HostAndPort = login.power.endpoint.address
    let origin: String = "https://\(address)"
    let own: String? = [origin, address.port == nil ? origin + ":443" : origin].first {
      link.lowercased().hasPrefix($0 + "/")
    }
    let path: Substring = link.dropFirst(own?.count ?? 0)
    guard link.isPrintable, path.hasPrefix("/"), !path.hasPrefix("//") else {
      throw BMCFailure(
        .other, "refers to \(login.quoted(link)), which is not a path on \(origin)",
        help: "set `power.address` to the name or address that the BMC uses for itself")
    }
    return origin + String(path).replacing(" ", with: "%20")
  }

  private func silence(_ result: HostProgram.Result) -> BMCFailure {
    .silent(login.quoted(result.errors.lines.last ?? "curl has ended with status \(result.status)"))
  }

  /// A line of curl's configuration. The value has no line end.
  private static func setting(_ name: String, _ value: some Sequence<UInt8>) -> [UInt8] {
    var line: [UInt8] = Array("\(name) = \"".utf8)
    for byte in value { line += "\"\\".utf8.contains(byte) ? [UInt8(ascii: "\\"), byte] : [byte] }
    return line + "\"\n".utf8
  }
}
