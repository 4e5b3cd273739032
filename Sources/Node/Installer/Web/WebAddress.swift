/// The parts of an `http` or `https` URL that the installer needs.
struct WebAddress {
  private static let lengthLimit: Int = 2048

  var scheme: String
  var host: String
  var port: Int?
  /// The path, which begins with a slash and has no `.` or `..` segments.
  var path: String
  /// The query including its question mark, or an empty string if there is none.
  var query: String

  var isSecure: Bool { scheme == "https" }
  /// The explicit port, or else the default port of the scheme.
  var effectivePort: Int { port ?? (isSecure ? 443 : 80) }
  /// The host as it appears in a URL, where an IPv6 address is in brackets.
  var bracketedHost: String { host.utf8.contains(ASCII.colon) ? "[" + host + "]" : host }
  /// The URL without its path and query.
  var origin: String { "\(scheme)://\(bracketedHost)" + (port.map { ":\($0)" } ?? "") }

  /// Parses a URL and drops its fragment. Returns `nil` if it is invalid, has another scheme, or contains a user name.
  init?(_ url: String) {
    guard url.utf8.count <= Self.lengthLimit, url.utf8.allSatisfy({ Self.isAllowedUnescaped($0) }),
      let schemePrefix = ["https://", "http://"].first(where: { url.hasPrefix($0) })
    else { return nil }
    scheme = String(decoding: schemePrefix.utf8.dropLast("://".utf8.count), as: UTF8.self)

    let queryMark = UInt8(ascii: "?")
    let fragmentMark = UInt8(ascii: "#")
    let remainder = Array(url.utf8.dropFirst(schemePrefix.utf8.count))
    let authority = Array(remainder.prefix { $0 != ASCII.slash && $0 != queryMark && $0 != fragmentMark })
    let pathAndQuery = remainder.dropFirst(authority.count).prefix { $0 != fragmentMark }
    let rawPath = pathAndQuery.prefix { $0 != queryMark }
    path = Self.removingDotSegments(from: rawPath)
    query = String(decoding: pathAndQuery.dropFirst(rawPath.count), as: UTF8.self)

    guard !authority.contains(UInt8(ascii: "@")) else { return nil }
    let endpoint = Self.parseEndpoint(String(decoding: authority, as: UTF8.self))
    guard let host = endpoint?.host ?? Self.parseHost(authority) else { return nil }
    self.host = host
    port = endpoint?.port
  }

  /// Parses `HOST:PORT` or `[IPV6]:PORT`, or returns `nil` if the text is neither. The host is returned without brackets.
  static func parseEndpoint(_ text: String) -> (host: String, port: Int)? {
    let bytes = Array(text.utf8)
    guard let colon = bytes.lastIndex(of: ASCII.colon),
      let port = Int(String(decoding: bytes[(colon + 1)...], as: UTF8.self)),
      (1...65535).contains(port), let host = parseHost(Array(bytes[..<colon]))
    else { return nil }
    return (host, port)
  }

  /// Returns whether a byte may appear in a URL without percent-encoding.
  static func isAllowedUnescaped(_ byte: UInt8) -> Bool {
    ASCII.isPrintable(byte) && byte != ASCII.space && byte != UInt8(ascii: "\"") && byte != UInt8(ascii: "\\")
  }

  static func removingTrailingSlash(from url: String) -> String {
    url.utf8.last == ASCII.slash ? String(url.dropLast()) : url
  }

  /// Returns a host name, an IPv4 address, or an IPv6 address without its brackets, or `nil` if the host is invalid.
  private static func parseHost(_ bytes: [UInt8]) -> String? {
    if bytes.first == UInt8(ascii: "[") {
      guard bytes.last == UInt8(ascii: "]"), bytes.count > 2 else { return nil }
      let address = bytes.dropFirst().dropLast()
      return address.allSatisfy { isAllowedInIPv6Address($0) }
        ? String(decoding: address, as: UTF8.self) : nil
    }
    guard bytes.allSatisfy({ isAllowedInHostName($0) }), let first = bytes.first,
      first != ASCII.hyphen, first != ASCII.dot, bytes.last != ASCII.hyphen
    else { return nil }
    return String(decoding: bytes, as: UTF8.self)
  }

  private static func isAllowedInIPv6Address(_ byte: UInt8) -> Bool {
    switch byte {
    case UInt8(ascii: "a")...UInt8(ascii: "f"), UInt8(ascii: "A")...UInt8(ascii: "F"): true
    default: ASCII.isDigit(byte) || byte == ASCII.colon || byte == ASCII.dot
    }
  }

  private static func isAllowedInHostName(_ byte: UInt8) -> Bool {
    switch byte {
    case UInt8(ascii: "a")...UInt8(ascii: "z"), UInt8(ascii: "A")...UInt8(ascii: "Z"): true
    default: ASCII.isDigit(byte) || byte == ASCII.hyphen || byte == ASCII.dot
    }
  }

  /// Returns a path with its `.` and `..` segments resolved (RFC 3986, 5.2.4). An empty path becomes `/`.
  private static func removingDotSegments(from path: ArraySlice<UInt8>) -> String {
    let segments = path.dropFirst().split(separator: ASCII.slash, omittingEmptySubsequences: false)
      .map { String(decoding: $0, as: UTF8.self) }
    var resolved: [String] = []
    for segment in segments where segment != "." {
      if segment == ".." {
        _ = resolved.popLast()
      } else {
        resolved.append(segment)
      }
    }
    if segments.last == "." || segments.last == ".." { resolved.append("") }
    return "/" + resolved.joined(separator: "/")
  }
}
