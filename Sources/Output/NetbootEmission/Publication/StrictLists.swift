public import Encodings

extension JSONValue {
  /// The elements of a member, which may be absent; `nil` unless each of them can be read.
  public func list<Element>(_ key: String, _ read: (JSONValue) -> Element?) -> [Element]? {
    guard let values = (self[key] ?? .array([])).elements else { return nil }
    let elements: [Element] = values.compactMap(read)
    return elements.count == values.count ? elements : nil
  }

  /// The same for elements that are texts.
  public func words<Element>(_ key: String, _ read: (String) -> Element?) -> [Element]? {
    list(key) { $0.text.flatMap(read) }
  }

  /// A member that is left out while it is false.
  public static func flag(_ isSet: Bool) -> JSONValue? { isSet ? .bool(true) : nil }
}
