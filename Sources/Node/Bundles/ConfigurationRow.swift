public import Encodings

/// What is wrong with a configuration.
public struct ConfigurationFault: Error {
  /// The file, the member and the mistake.
  public let message: String
  /// Makes a fault.
  public init(_ message: String) { self.message = message }
}

/// An object of a configuration, and its members by kind.
public struct ConfigurationRow {
  /// The object.
  public let value: JSONValue
  /// Its place, for messages.
  public let name: String

  /// Takes an object at a place.
  public init(_ value: JSONValue, _ name: String) {
    self.value = value
    self.name = name
  }

  /// Reads a file that is one object.
  public init(parsing bytes: [UInt8], _ name: String) throws(ConfigurationFault) {
    do throws(JSONError) {
      value = try JSONReader.parse(bytes, limits: JSONLimits(bytes: FirstBootPlan.limit, depth: 32))
    } catch {
      throw ConfigurationFault("\(name): \(error.message) at byte \(error.offset)")
    }
    self.name = name
    guard value.members != nil else { throw ConfigurationFault("\(name): not an object") }
  }

  /// A member that is an object, if it is there.
  public func row(_ key: String) -> ConfigurationRow? {
    value[key].map { ConfigurationRow($0, "\(name).\(key)") }
  }

  /// A text that is not empty, if it is there.
  public func optionalText(_ key: String) throws(ConfigurationFault) -> String? {
    guard let value = value[key] else { return nil }
    guard let text = value.text, !text.isEmpty else {
      throw ConfigurationFault("\(name): \(key) is not a string")
    }
    return text
  }

  /// A text that is not empty.
  public func text(_ key: String) throws(ConfigurationFault) -> String {
    guard let text = try optionalText(key) else { throw ConfigurationFault("\(name): \(key) is missing") }
    return text
  }

  /// True or false.
  public func flag(_ key: String) throws(ConfigurationFault) -> Bool {
    guard case .bool(let flag)? = value[key] else {
      throw ConfigurationFault("\(name): \(key) must be true or false")
    }
    return flag
  }

  func number(_ key: String, _ range: ClosedRange<Int>) throws(ConfigurationFault) -> Int {
    guard let number = value[key]?.number, range.contains(number) else {
      throw ConfigurationFault(
        "\(name): \(key) must be a number from \(range.lowerBound) to \(range.upperBound)")
    }
    return number
  }

  func object(_ key: String) throws(ConfigurationFault) -> [JSONValue.Member] {
    guard let members = value[key]?.members else {
      throw ConfigurationFault("\(name): \(key) is not an object")
    }
    return members
  }

  /// A list of texts.
  public func texts(_ key: String) throws(ConfigurationFault) -> [String] {
    guard let elements = value[key]?.elements else {
      throw ConfigurationFault("\(name): \(key) is not a list")
    }
    let texts = elements.compactMap { $0.text }
    guard texts.count == elements.count else {
      throw ConfigurationFault("\(name): \(key) may contain only strings")
    }
    return texts
  }

  func statuses(_ key: String) throws(ConfigurationFault) -> [Int] {
    guard let elements = value[key]?.elements else {
      throw ConfigurationFault("\(name): \(key) is not a list")
    }
    let numbers = elements.compactMap { $0.number }.filter { (100...599).contains($0) }
    guard numbers.count == elements.count else {
      throw ConfigurationFault("\(name): \(key) contains no HTTP status")
    }
    return numbers
  }
}
