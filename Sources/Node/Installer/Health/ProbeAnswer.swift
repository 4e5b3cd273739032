internal import Encodings

/// Whether an answer over HTTP says what a probe asks for.
enum ByteMatcher {
  /// What differs; `nil` if every field of the JSON object has its value, and the body is the text, space around it left out.
  static func mismatch(
    in bytes: [UInt8], expectedFields fields: [(key: String, value: String)], expectedText body: String?
  )
    -> String?
  {
    if let body,
      !trimmingWhitespace(from: bytes[...]).elementsEqual(trimmingWhitespace(from: Array(body.utf8)[...]))
    {
      return "the body is not \(body)"
    }
    guard !fields.isEmpty else { return nil }
    do throws(JSONError) {
      let value = try JSONReader.parse(
        bytes, limits: JSONLimits(bytes: WebClient.bodySizeLimit, depth: 32, takesAnyNumber: true))
      for field in fields {
        guard let found = value[field.key].flatMap({ text($0) }) else { return "\(field.key) is missing" }
        if found != field.value {
          return
            "\(field.key) is \(WebClient.printableExcerpt(of: Array(found.utf8)) ?? "empty"), not \(field.value)"
        }
      }
      return nil
    } catch {
      return "the body is not JSON"
    }
  }

  /// A scalar as a profile writes it.
  private static func text(_ value: JSONValue) -> String? {
    switch value {
    case .string(let text): text
    case .integer(let number): "\(number)"
    case .number(let digits): digits
    case .bool(let flag): flag ? "true" : "false"
    default: nil
    }
  }

  /// Without white space around it.
  static func trimmingWhitespace(from bytes: ArraySlice<UInt8>) -> ArraySlice<UInt8> {
    var bytes = bytes.drop { $0 <= 32 }
    while let last = bytes.last, last <= 32 { bytes = bytes.dropLast() }
    return bytes
  }

  /// Whether bytes stand somewhere in others.
  static func contains(_ bytes: [UInt8], subsequence part: [UInt8]) -> Bool {
    guard let first = part.first else { return true }
    return bytes.indices.contains { index in
      bytes[index] == first && bytes[index...].starts(with: part)
    }
  }
}
