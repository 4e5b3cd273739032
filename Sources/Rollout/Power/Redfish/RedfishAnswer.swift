internal import Encodings

/// An answer of HTTP/1.1, as `curl --include` prints it.
struct RedfishAnswer: Sendable {
  let status: Int
  let headers: [String]
  /// `nil` unless the body is JSON.
  let body: JSONValue?

  init?(_ bytes: [UInt8]) {
    var rest: ArraySlice<UInt8> = bytes[...]
    var (status, head): (Int, [String]) = (100, [])
    while status < 200 {
      guard let end = rest.firstRange(of: [10, 13, 10]) else { return nil }
      head = rest[..<end.lowerBound].lines
      rest = rest[end.upperBound...]
      guard let word = head.first?.split(separator: " ").dropFirst().first, let number = Int(word) else {
        return nil
      }
      status = number
    }
    (self.status, headers) = (status, head)
    body = try? JSONReader.parse(
      Array(rest), limits: JSONLimits(bytes: 1 << 20, depth: 32, takesAnyNumber: true))
  }

  subscript(key: String) -> JSONValue? { body?[key] }

  var isSuccess: Bool { (200..<300).contains(status) }

  var entityTag: String? {
    (headers.value(of: "ETag") ?? self["@odata.etag"]?.text).flatMap { $0.isPrintable ? $0 : nil }
  }

  /// The texts and identifiers of an error's or a task's messages.
  var messages: [String] {
    let error: JSONValue? = self["error"]
    let details: [JSONValue] = (error?["@Message.ExtendedInfo"] ?? self["Messages"])?.elements ?? []
    var values: [JSONValue?] = []
    for detail in details { values += [detail["Message"], detail["MessageId"], detail["MessageID"]] }
    values += [error?["message"], error?["code"]]
    return values.compactMap { $0?.text }
  }

  /// Whether iDRAC or iLO says that it cannot do that yet.
  var asksToWait: Bool {
    let signs: [String] = ["SYS518", "InvalidOperationForSystemState", "UnableToModifyDuringSystemPOST"]
    return status == 429 || messages.contains { message in signs.contains { message.contains($0) } }
  }
}

extension String {
  /// Whether it can go into a request as it is.
  var isPrintable: Bool { (1...1024).contains(utf8.count) && utf8.allSatisfy { (32...126).contains($0) } }
}

extension JSONValue {
  var link: String? { self["@odata.id"]?.text }
}
