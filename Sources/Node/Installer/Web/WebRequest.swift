internal import Bundles

/// What a server is asked.
struct WebRequest {
  typealias Header = (name: String, value: String)

  var url: String
  var method = "GET"
  /// Each takes the place of the standard one of its name.
  var headers: [Header] = []
  /// JSON, unless a header says otherwise.
  var body: [UInt8]?

  /// Why it cannot be sent as it is: a line break would begin another header. Values may be secret and are not shown.
  var validationError: String? {
    guard Self.isToken(method) else { return "invalid method" }
    let wrong = headers.first { header in
      !Self.isToken(header.name) || header.value.utf8.contains { ($0 < 32 && $0 != 9) || $0 == 127 }
    }
    return wrong.map { "invalid header \($0.name)" }
  }

  /// Its headers, behind the standard ones that they do not replace.
  func allHeaders(withDefaults standard: [Header]) -> [Header] {
    let names = headers.map { BundleManifest.lowercased($0.name) }
    let all = standard + (body == nil ? [] : [(name: "Content-Type", value: "application/json")])
    return all.filter { !names.contains(BundleManifest.lowercased($0.name)) } + headers
  }

  /// As RFC 9110, 5.6.2.
  private static func isToken(_ text: String) -> Bool {
    !text.isEmpty
      && text.utf8.allSatisfy { (33...126).contains($0) && !"\"(),/:;<=>?@[\\]{}".utf8.contains($0) }
  }
}
