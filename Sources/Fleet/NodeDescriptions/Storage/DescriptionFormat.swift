internal import Encodings

/// Why a stored description cannot be used.
public enum DescriptionError: Error, Sendable {
  /// A later imagegen has written it, in this version of the format.
  case newerFormat(Int)
  /// It is not a description.
  case damaged
}

/// Reads and writes the documents in which descriptions are stored.
enum DescriptionFormat {
  private static let version: Int = 1
  private static let limits: JSONLimits = JSONLimits(bytes: 64 << 20, depth: 16)

  /// Returns a document that begins with the format's version. Each element of a list gets a line of its own.
  static func encode(_ object: JSONValue) -> [UInt8] {
    var bytes = Array("{\n  \"version\": \(version)".utf8)
    for member in object.members ?? [] {
      bytes += ",\n  \"\(member.key)\": ".utf8
      guard let elements = member.value.elements, elements.first?.members != nil else {
        bytes += member.value.compact
        continue
      }
      for (index, element) in elements.enumerated() {
        bytes += (index == 0 ? "[\n    " : ",\n    ").utf8
        bytes += element.compact
      }
      bytes += "\n  ]".utf8
    }
    return bytes + "\n}\n".utf8
  }

  static func decode<Value>(_ bytes: [UInt8], as decode: (JSONValue) throws(MissingJSONMember) -> Value)
    throws(DescriptionError) -> Value
  {
    guard let document = try? JSONReader.parse(bytes, limits: limits), let found = document["version"]?.number
    else { throw .damaged }
    guard found <= version else { throw .newerFormat(found) }
    do { return try decode(document) } catch { throw .damaged }
  }
}

extension JSONValue {
  /// Returns the converted value of a member that may be absent, and throws if it is there with another type.
  func optional<Value>(_ key: String, _ convert: (JSONValue) -> Value?) throws(MissingJSONMember) -> Value? {
    self[key] == nil ? nil : try required(key, convert)
  }

  /// Returns `true`, or `nil` to leave a member out of an object.
  static func flag(_ isSet: Bool) -> JSONValue? { isSet ? .bool(true) : nil }
}
