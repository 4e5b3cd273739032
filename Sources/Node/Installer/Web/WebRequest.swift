internal import Bundles

/// An HTTP or HTTPS request.
struct WebRequest {
  typealias Header = (name: String, value: String)

  var url: String
  var method: String = "GET"
  /// The custom headers. Each replaces the default header of the same name.
  var headers: [Header] = []
  /// The body, which is sent as JSON unless a header gives another content type.
  var body: [UInt8]?

  /// A message if the method or a header is invalid, or `nil` if the request can be sent.
  ///
  /// A line break in a value would begin another header. The message omits values, because they may be secret.
  var validationError: String? {
    guard Self.isToken(method) else { return "invalid method" }
    let invalidHeader = headers.first { header in
      !Self.isToken(header.name) || header.value.utf8.contains { Self.isForbiddenInHeaderValue($0) }
    }
    return invalidHeader.map { "invalid header \($0.name)" }
  }

  /// Returns the default headers that no custom header replaces, followed by the custom headers.
  ///
  /// A request with a body has a JSON `Content-Type` as a further default.
  func allHeaders(withDefaults defaults: [Header]) -> [Header] {
    let customNames = headers.map { BundleManifest.lowercased($0.name) }
    let allDefaults = defaults + (body == nil ? [] : [(name: "Content-Type", value: "application/json")])
    return allDefaults.filter { !customNames.contains(BundleManifest.lowercased($0.name)) } + headers
  }

  /// Returns whether a text is valid as a method or a header name (RFC 9110, 5.6.2).
  private static func isToken(_ text: String) -> Bool {
    let delimiters = " \"(),/:;<=>?@[\\]{}"
    return !text.isEmpty && text.utf8.allSatisfy { ASCII.isPrintable($0) && !delimiters.utf8.contains($0) }
  }

  /// Returns whether a byte is a control character other than a tab.
  private static func isForbiddenInHeaderValue(_ byte: UInt8) -> Bool {
    let delete: UInt8 = 0x7f
    return (byte < ASCII.space && byte != UInt8(ascii: "\t")) || byte == delete
  }
}
