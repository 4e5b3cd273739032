public import Encodings
internal import FleetAccess

/// An entry of a node's journal, without terminal control sequences.
public struct JournalEntry: Hashable, Sendable {
  private static let limits: JSONLimits = .init(bytes: 32 << 20, depth: 4)

  let node: String
  /// The entry's time in microseconds since 1970, by the node's clock.
  let microseconds: Int
  let message: String
  private let program: String?
  private let unit: String?
  private let processID: Int?
  private let priority: Int?

  /// Parses a line of `journalctl --output=json`. Any other line becomes a message dated `previousTime`.
  init(_ line: [UInt8], node: String, previousTime: Int) {
    let json = try? JSONReader.parse(line, limits: Self.limits)
    let field = { (name: String) in json?[name].flatMap(Self.text).map(PlainText.sanitized) }
    let singleLineField = { (name: String) in field(name).map { String($0.filter { !$0.isNewline }) } }
    let time = field("__REALTIME_TIMESTAMP").flatMap { Int($0) }.flatMap { $0 >= 0 ? $0 : nil }
    self.node = node
    microseconds = time ?? previousTime
    message =
      time == nil ? PlainText.sanitized(String(decoding: line, as: UTF8.self)) : field("MESSAGE") ?? ""
    program = singleLineField("SYSLOG_IDENTIFIER") ?? singleLineField("_COMM")
    // systemd logs from its own unit, and names the unit that a message is about in another field.
    unit = (field("_PID") == "1" ? singleLineField("UNIT") : nil) ?? singleLineField("_SYSTEMD_UNIT")
    processID = field("_PID").flatMap { Int($0) }
    priority = field("PRIORITY").flatMap { Int($0) }
  }

  /// Returns the text of a journal field.
  ///
  /// A field is a string, an array of bytes if it is not printable, or an array of these if the entry repeats it.
  private static func text(of field: JSONValue) -> String? {
    guard let elements = field.elements else { return field.text }
    let bytes = elements.compactMap { $0.number.flatMap { UInt8(exactly: $0) } }
    return bytes.count == elements.count
      ? String(decoding: bytes, as: UTF8.self) : elements.compactMap(text).joined(separator: "\n")
  }

  /// The entry's time as text, in whole seconds.
  private var timestamp: String { Timestamp(secondsSince1970: microseconds / 1_000_000).text }

  /// Formats the entry for the terminal, as lines of time, node, program and message.
  ///
  /// Every line of the message carries the node's name, so that none can pass for another node's.
  ///
  /// - Parameter nameWidth: The width to which the node's name is padded.
  public func text(nameWidth: Int) -> String {
    let name = node + String(repeating: " ", count: max(0, nameWidth - node.count))
    let prefix = "\(timestamp) \(name) \(program.map { $0 + ": " } ?? "")"
    var lines = message.unicodeScalars.split(separator: "\n", omittingEmptySubsequences: false)
    if lines.count > 1, lines.last?.isEmpty == true { lines.removeLast() }
    return lines.map { prefix + String($0) + "\n" }.joined()
  }

  /// The entry, for JSON output.
  public var json: JSONValue {
    let fraction = String(1_000_000 + microseconds % 1_000_000).dropFirst()
    return .object([
      "time": .string("\(timestamp.dropLast()).\(fraction)Z"), "node": .string(node),
      "unit": unit.map { .string($0) }, "program": program.map { .string($0) },
      "process": processID.map { .integer($0) }, "priority": priority.map { .integer($0) },
      "message": .string(message),
    ])
  }
}
