internal import Bundles
internal import Encodings
internal import InstallerCalls

/// Prints results to standard output and logs to standard error, as text or as JSON lines.
///
/// It redacts the node's secrets from every log line. Text from another program must be shortened by `excerpt(of:)` or
/// `lastLine(of:)`, because a secret that was cut cannot be recognised.
final class Console {
  /// A severity of syslog(3).
  enum Level: String {
    case info = "INFO"
    case warning = "WARN"
    case error = "ERROR"
  }

  private static let excerptLength: Int = 200

  /// The source of the node's secrets, or `nil` until the node's root is open.
  var secrets: NodeSecrets?
  /// Whether the log is written as JSON lines.
  var isJSON: Bool = false
  /// The operation and the service that each log line names.
  var operation: String = ""
  var service: String = "imagegen-install"
  /// The last error that was logged, for the record of the last run.
  private(set) var lastError: String?
  /// The first unit that failed. It remains the cause, whatever fails during the rollback.
  private(set) var failedUnit: String?

  private let calls: any InstallerCalls
  private let write: (_ bytes: [UInt8], _ isStandardError: Bool) -> Void

  init(calls: any InstallerCalls, write: @escaping (_ bytes: [UInt8], _ isStandardError: Bool) -> Void) {
    self.calls = calls
    self.write = write
  }

  // MARK: Results

  /// Prints a line to standard output, with unprintable characters replaced.
  func printResult(_ text: String) { printResult(Self.sanitizedBytes(of: text)) }

  /// Prints a JSON document to standard output, on one line.
  func printResult(_ value: JSONValue) { printResult(value.compact) }

  /// Prints bytes that need no sanitizing as a line to standard output.
  func printResult(_ bytes: [UInt8]) { writeOutput(bytes + [ASCII.newline]) }

  /// Writes bytes to standard output unchanged.
  func writeOutput(_ bytes: [UInt8]) { write(bytes, false) }

  // MARK: The log

  /// Logs a message with optional structured fields.
  func log(_ level: Level, _ message: String, fields: [JSONValue.Member] = []) {
    writeLog(LogLine(level: level.rawValue, message: message), fields: fields)
  }

  /// Logs a message about a unit or file. Only JSON shows the subject, so the message must name it too.
  func log(_ level: Level, _ message: String, about subject: String?) {
    writeLog(LogLine(level: level.rawValue, message: message, subject: subject))
  }

  /// Logs why the installer is waiting for a unit.
  func logWaiting(for unit: String, reason: String) {
    var line = LogLine(level: Level.info.rawValue, message: "waiting for \(unit) (\(reason))", subject: unit)
    line.answer = reason
    writeLog(line)
  }

  /// Logs a mistake in the command line, with a pointer to the help.
  func logUsageError(_ message: String) {
    log(.error, "\(message); run `imagegen-install --help` for usage")
  }

  /// Logs an error with its rule and help. `isSkipped` says that the operator has skipped the rule.
  func report(_ error: InstallerError, isSkipped: Bool = false) {
    let level: Level = isSkipped ? .warning : .error
    var line = LogLine(level: level.rawValue, message: error.message, subject: error.subject)
    if !isJSON { line.message = Self.summary(of: error, label: isSkipped ? "skipped" : "refused") }
    line.code = error.code
    line.rule = error.rule
    line.help = error.help
    writeLog(line)
  }

  /// Logs a finding that does not stop the release, in one line. A rollout passes it on if it names a file or unit.
  func reportWarning(_ finding: InstallerError) {
    let message = Self.summary(of: finding, label: "warning") + (finding.help.map { "; " + $0 } ?? "")
    log(.warning, message, about: finding.subject ?? finding.unit)
  }

  /// Logs why the services of a release do not run, and remembers the first unit that failed.
  func reportActivationError(_ error: InstallerError) {
    failedUnit = failedUnit ?? error.unit
    if let cause = error.cause {
      report(cause)
    } else {
      log(.error, error.message, about: error.unit)
    }
  }

  /// Redacts and sanitizes a log line, writes it as text or JSON, and remembers its message if it is an error.
  private func writeLog(_ line: LogLine, fields: [JSONValue.Member] = []) {
    // The installer's own messages are needed even if a secret is unreadable.
    _ = secrets?.reload()
    var line = line
    line.message = Self.sanitized(redacted(line.message))
    line.answer = line.answer.map { Self.sanitized(redacted($0)) }
    line.help = line.help.map { redacted($0) }
    // The subject is the name of a unit or file, by which a rollout finds it.
    line.subject = line.subject.map { Self.sanitized($0) }
    let fields = redacted(fields)
    if line.isError { lastError = line.message }
    if isJSON {
      let time = Timestamp(secondsSince1970: calls.seconds()).withOffset
      let json = line.json(time: time, service: service, operation: operation, more: fields)
      write(json.compact + [ASCII.newline], true)
    } else {
      let details = fields.map { " \($0.key)=\(String(decoding: $0.value.compact, as: UTF8.self))" }.joined()
      writeErrorLine("\(service): \(line.message)\(details)")
      if let help = line.help { writeErrorLine("  help: \(help)") }
    }
  }

  /// Writes a sanitized line to standard error.
  private func writeErrorLine(_ text: String) { write(Self.sanitizedBytes(of: text) + [ASCII.newline], true) }

  // MARK: Redaction

  /// Returns the start of another program's output, redacted and printable, or `nil` if a secret is unreadable.
  func excerpt(of output: [UInt8]) -> String? {
    redactedOutput(output).map { Self.printableExcerpt(of: $0[...]) }
  }

  /// Returns the start of the last line of a program's output that is not blank, in the same way as `excerpt(of:)`.
  func lastLine(of output: [UInt8]) -> String? {
    redactedOutput(output).map { bytes in
      let lines = ByteMatcher.trimmingWhitespace(from: bytes[...]).split(separator: ASCII.newline)
      return Self.printableExcerpt(of: lines.last ?? [])
    }
  }

  /// Returns the start of some bytes as one line of printable ASCII.
  static func printableExcerpt(of bytes: ArraySlice<UInt8>) -> String {
    let printable = bytes.prefix(excerptLength).map { ASCII.isPrintable($0) ? $0 : ASCII.space }
    let words = printable.split(separator: ASCII.space)
    return String(decoding: Array(words.joined(separator: [ASCII.space])), as: UTF8.self)
  }

  /// Returns a program's output without the node's secrets, or `nil` if they are not all known.
  private func redactedOutput(_ output: [UInt8]) -> [UInt8]? {
    guard let secrets, secrets.reload() else { return nil }
    return secrets.redact(output)
  }

  private func redacted(_ text: String) -> String {
    secrets.map { String(decoding: $0.redact(Array(text.utf8)), as: UTF8.self) } ?? text
  }

  private func redacted(_ members: [JSONValue.Member]) -> [JSONValue.Member] {
    members.map { JSONValue.Member($0.key, redacted($0.value)) }
  }

  private func redacted(_ value: JSONValue) -> JSONValue {
    switch value {
    case .string(let text): .string(redacted(text))
    case .array(let elements): .array(elements.map { redacted($0) })
    case .object(let members): .object(redacted(members))
    default: value
    }
  }

  // MARK: Formatting

  /// Returns an error in the form `label[rule]: subject: message`.
  private static func summary(of error: InstallerError, label: String) -> String {
    let rule = error.rule.map { "[\($0.rawValue)]" } ?? ""
    return "\(label)\(rule): \(error.messageWithSubject)"
  }

  /// Returns the text with `?` for each byte that is not printable ASCII.
  private static func sanitized(_ text: String) -> String {
    String(decoding: sanitizedBytes(of: text), as: UTF8.self)
  }

  /// Replaces all but printable ASCII, so that a name cannot move a terminal's cursor or break a log line.
  private static func sanitizedBytes(of text: String) -> [UInt8] {
    text.utf8.map { ASCII.isPrintable($0) ? $0 : UInt8(ascii: "?") }
  }
}

extension Timestamp {
  /// The time as `date -Iseconds` writes it: `2025-12-12T10:00:00+00:00`.
  var withOffset: String { String(decoding: Array(text.utf8.dropLast()), as: UTF8.self) + "+00:00" }
}
