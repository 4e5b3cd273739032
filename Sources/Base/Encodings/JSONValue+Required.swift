/// A member that a document of a fixed shape lacks, or has with another type.
public struct MissingJSONMember: Error, Sendable {
  public let key: String

  public init(key: String) { self.key = key }
}

extension JSONValue {
  /// The truth value, if it is one.
  public var boolean: Bool? {
    if case .bool(let value) = self { value } else { nil }
  }

  /// The texts, if it is an array that has nothing else.
  public var texts: [String]? { elements { $0.text } }

  /// Returns the converted elements of an array, or `nil` if it is none or if one of them cannot be converted.
  public func elements<Element>(_ convert: (JSONValue) -> Element?) -> [Element]? {
    guard let elements else { return nil }
    let converted = elements.compactMap(convert)
    return converted.count == elements.count ? converted : nil
  }

  /// Returns the converted value of a member, and throws if there is none or if it cannot be converted.
  public func required<Value>(_ key: String, _ convert: (JSONValue) -> Value?) throws(MissingJSONMember)
    -> Value
  {
    guard let value = self[key].flatMap(convert) else { throw MissingJSONMember(key: key) }
    return value
  }

  /// Returns the decoded elements of a member that must be an array.
  public func requiredList<Element>(_ key: String, _ decode: (JSONValue) throws(MissingJSONMember) -> Element)
    throws(MissingJSONMember) -> [Element]
  {
    try required(key) { $0.elements }.map(decode)
  }
}
