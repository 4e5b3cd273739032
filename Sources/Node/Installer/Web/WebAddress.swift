/// An `http` or `https` URL, as far as anything here looks at one.
struct WebAddress {
  var scheme: String
  var host: String
  var port: Int?
  /// From its first slash on, without `.` and `..`.
  var path: String
  /// With its question mark; empty if there is none.
  var query: String

  var isSecure: Bool { scheme == "https" }
  var effectivePort: Int { port ?? (isSecure ? 443 : 80) }
  /// The host as a URL has it: an IPv6 address in brackets.
  var bracketedHost: String { host.utf8.contains(58) ? "[" + host + "]" : host }
  /// The URL without its path and query.
  var origin: String { "\(scheme)://\(bracketedHost)" + (port.map { ":\($0)" } ?? "") }

  init?(_ text: String) {
    guard text.utf8.count <= 2048, text.utf8.allSatisfy({ (33...126).contains($0) && $0 != 34 && $0 != 92 })
    else {
      return nil
    }
    guard let scheme = ["https://", "http://"].first(where: { text.hasPrefix($0) }) else { return nil }
    let rest = Array(text.utf8.dropFirst(scheme.utf8.count))
    let authority = Array(rest.prefix { $0 != 47 && $0 != 63 && $0 != 35 })
    self.scheme = String(decoding: scheme.utf8.dropLast(3), as: UTF8.self)
    let target = rest.dropFirst(authority.count).prefix { $0 != 35 }
    let written = target.prefix { $0 != 63 }
    path = Self.plain(written)
    query = String(decoding: target.dropFirst(written.count), as: UTF8.self)
    guard !authority.contains(64) else { return nil }
    let name = String(decoding: authority, as: UTF8.self)
    if let (host, port) = Self.parseEndpoint(name) {
      (self.host, self.port) = (host, port)
    } else if let (host, _) = Self.parseEndpoint(name + ":1") {
      (self.host, port) = (host, nil)
    } else {
      return nil
    }
  }

  /// As RFC 3986, 5.2.4.
  private static func plain(_ path: ArraySlice<UInt8>) -> String {
    let parts = path.dropFirst().split(separator: 47, omittingEmptySubsequences: false)
      .map { String(decoding: $0, as: UTF8.self) }
    var kept: [String] = []
    for part in parts where part != "." {
      if part == ".." { _ = kept.popLast() } else { kept.append(part) }
    }
    if parts.last == "." || parts.last == ".." { kept.append("") }
    return "/" + kept.joined(separator: "/")
  }

  /// `HOST:PORT`, an IPv6 address in brackets.
  static func parseEndpoint(_ text: String) -> (host: String, port: Int)? {
    let bytes = Array(text.utf8)
    guard let colon = bytes.lastIndex(of: 58),
      let port = Int(String(decoding: bytes[(colon + 1)...], as: UTF8.self)),
      (1...65535).contains(port)
    else { return nil }
    var host = Array(bytes[..<colon])
    if host.first == 91 {
      guard host.last == 93, host.count > 2 else { return nil }
      host = Array(host.dropFirst().dropLast())
      guard
        host.allSatisfy({
          (48...58).contains($0) || (97...102).contains($0) || (65...70).contains($0) || $0 == 46
        })
      else { return nil }
    } else {
      let isName = host.allSatisfy {
        (97...122).contains($0) || (65...90).contains($0) || (48...57).contains($0) || $0 == 45 || $0 == 46
      }
      guard isName, let first = host.first, first != 45, first != 46, host.last != 45 else { return nil }
    }
    return (String(decoding: host, as: UTF8.self), port)
  }
}
