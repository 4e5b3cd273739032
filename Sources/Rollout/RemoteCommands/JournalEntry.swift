internal import FleetAccess
public import Encodings

/// An entry of a node's journal, without anything that a terminal would obey.
public struct JournalEntry: Hashable, Sendable {
  private static let limits = JSONLimits(bytes: 32 << 20, depth: 4)

  let node: String
  /// Since 1970, by the node's clock.
  let microseconds: Int
  let message: String
  private let program: String?
  private let unit: String?
  private let process: Int?
  private let priority: Int?

  /// Reads a line of `journalctl --output=json`. Any other line is a message of its own, at the time of the one before.
  init(_ line: [UInt8], node: String, previousTime former: Int) {
    let json = try? JSONReader.parse(line, limits: Self.limits)
    let field = { (name: String) in json?[name].flatMap(Self.text).map(PlainText.sanitized) }
    let word = { (name: String) in field(name).map { String($0.filter { !$0.isNewline }) } }
    let time = field("__REALTIME_TIMESTAMP").flatMap { Int($0) }.flatMap { $0 >= 0 ? $0 : nil }
    self.node = node
    microseconds = time ?? former
    message =
      time == nil ? PlainText.sanitized(String(decoding: line, as: UTF8.self)) : field("MESSAGE") ?? ""
    program = word("SYSLOG_IDENTIFIER") ?? word("_COMM")
    // systemd writes about a unit from its own.
    unit = (field("_PID") == "1" ? word("UNIT") : nil) ?? word("_SYSTEMD_UNIT")
    process = field("_PID").flatMap { Int($0) }
    priority = field("PRIORITY").flatMap { Int($0) }
  }

  /// A field is a text, an array of bytes if it is not printable, or an array of these if the entry repeats it.
  private static func text(of field: JSONValue) -> String? {
    guard let elements = field.elements else { return field.text }
    let bytes = elements.compactMap { $0.number.flatMap { UInt8(exactly: $0) } }
    return bytes.count == elements.count
      ? String(decoding: bytes, as: UTF8.self) : elements.compactMap(text).joined(separator: "\n")
  }

  private var second: String { Timestamp(secondsSince1970: microseconds / 1_000_000).text }

  /// For people. Each line of the message has the node's name, so that none can pass for another node's.
  ///
  /// - Parameter width: That of the longest name.
  public func text(nameWidth width: Int) -> String {
    let name = node + String(repeating: " ", count: max(0, width - node.count))
    let start = "\(second) \(name) \(program.map { $0 + ": " } ?? "")"
    var lines = message.unicodeScalars.split(separator: "\n", omittingEmptySubsequences: false)
    if lines.count > 1, lines.last?.isEmpty == true { lines.removeLast() }
    return lines.map { start + String($0) + "\n" }.joined()
  }

  /// For programs.
  public var json: JSONValue {
    let fraction = String(1_000_000 + microseconds % 1_000_000).dropFirst()
    return .object([
      "time": .string("\(second.dropLast()).\(fraction)Z"), "node": .string(node),
      "unit": unit.map { .string($0) }, "program": program.map { .string($0) },
      "process": process.map { .integer($0) }, "priority": priority.map { .integer($0) },
      "message": .string(message),
    ])
  }
}
