public import Encodings

/// A line of the installer's log, as it writes it with `--json` and to the journal.
public struct LogLine: Hashable, Sendable {
  /// A level of syslog(3), in capitals.
  public var level: String
  public var message: String
  /// The status that a refusal ends the installer with.
  public var code: ExitCode?
  /// The rule that refuses.
  public var rule: NodeRule?
  /// The file, port or unit that the line is about.
  public var subject: String?
  /// What a unit that the installer waits for has answered last, or what it is doing.
  public var answer: String?
  /// What to do, for someone who runs the installer by hand.
  public var help: String?

  public init(level: String, message: String, subject: String? = nil) {
    (self.level, self.message, self.subject) = (level, message, subject)
  }

  public var isError: Bool { level == "ERROR" }
  /// Whether the line reports a violated rule that the operator has skipped.
  public var isSkippedRule: Bool { rule != nil && !isError }

  /// - Parameter more: What only this kind of line has.
  public func json(time: String, service: String, operation: String, more: [JSONValue.Member]) -> JSONValue {
    let line = JSONValue.object([
      "timestamp": .string(time), "level": .string(level), "service": .string(service),
      "operation": .string(operation), "message": .string(message),
      "code": code.map { .integer(Int($0.rawValue)) }, "rule": rule.map { .string($0.rawValue) },
      "subject": subject.map { .string($0) }, "answer": answer.map { .string($0) },
      "help": help.map { .string($0) },
    ])
    return .object((line.members ?? []) + more)
  }

  /// `nil` for what is not such a line.
  public init?(_ json: JSONValue) {
    guard let level = json["level"]?.text, let message = json["message"]?.text else { return nil }
    self.init(level: level, message: message, subject: json["subject"]?.text)
    code = json["code"]?.number.flatMap { Int32(exactly: $0) }.flatMap { ExitCode(rawValue: $0) }
    rule = json["rule"]?.text.flatMap { NodeRule(rawValue: $0) }
    (answer, help) = (json["answer"]?.text, json["help"]?.text)
  }
}
