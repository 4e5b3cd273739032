internal import Encodings

/// Compares bytes, such as the body of a probe's response, with expected content.
enum ByteMatcher {
  /// Describes the first way in which a response body differs from the expectation, or returns `nil` if it matches.
  ///
  /// The body must equal `expectedText`, if given, apart from surrounding whitespace. If there are `expectedFields`, it
  /// must be a JSON object that has them all.
  ///
  /// `quote` returns an excerpt of an unexpected value, or `nil` if the description must omit the value.
  static func mismatch(
    in body: [UInt8], expectedFields: [(key: String, value: String)], expectedText: String?,
    quotingWith quote: ([UInt8]) -> String?
  ) -> String? {
    if let expectedText {
      let expectedBytes = trimmingWhitespace(from: Array(expectedText.utf8)[...])
      guard trimmingWhitespace(from: body[...]).elementsEqual(expectedBytes) else {
        return "the body is not \(expectedText)"
      }
    }
    guard !expectedFields.isEmpty else { return nil }
    do throws(JSONError) {
      let object = try JSONReader.parse(
        body, limits: JSONLimits(bytes: WebClient.bodySizeLimit, depth: 32, takesAnyNumber: true))
      for field in expectedFields {
        guard let value = object[field.key], let actual = scalarText(of: value) else {
          return "\(field.key) is missing"
        }
        if actual != field.value {
          guard let excerpt = quote(Array(actual.utf8)) else { return "\(field.key) is not \(field.value)" }
          return "\(field.key) is \(excerpt.isEmpty ? "empty" : excerpt), not \(field.value)"
        }
      }
      return nil
    } catch {
      return "the body is not JSON"
    }
  }

  /// Returns the bytes without leading and trailing spaces and control characters.
  static func trimmingWhitespace(from bytes: ArraySlice<UInt8>) -> ArraySlice<UInt8> {
    var bytes = bytes.drop { $0 <= ASCII.space }
    while let last = bytes.last, last <= ASCII.space { bytes = bytes.dropLast() }
    return bytes
  }

  /// Returns whether the bytes contain a contiguous subsequence.
  static func contains(_ bytes: [UInt8], subsequence: [UInt8]) -> Bool {
    guard let first = subsequence.first else { return true }
    return bytes.indices.contains { index in
      bytes[index] == first && bytes[index...].starts(with: subsequence)
    }
  }

  /// Returns a JSON string, number or Boolean as unquoted text, or `nil` for any other value.
  private static func scalarText(of value: JSONValue) -> String? {
    switch value {
    case .string(let text): text
    case .integer(let number): "\(number)"
    case .number(let digits): digits
    case .bool(let flag): flag ? "true" : "false"
    default: nil
    }
  }
}
