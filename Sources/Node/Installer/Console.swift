internal import Bundles
internal import Encodings
internal import InstallerCalls

/// Prints results to standard output and logs to standard error, as text or as JSON lines.
final class Console {
  /// A severity of syslog(3).
  enum Level: String {
    case info = "INFO"
    case warning = "WARN"
    case error = "ERROR"
  }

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
    line.answer = Self.sanitized(reason)
    writeLog(line)
  }

  /// Logs a mistake in the command line, with a pointer to the help.
  func logUsageError(_ message: String) {
    log(.error, "\(message); run `imagegen-install --help` for usage")
  }

  /// Logs an error with its rule and help. `isSkipped` says that the operator has skipped the rule.
  func report(_ error: InstallerError, isSkipped: Bool = false) {
    if isJSON {
      let level: Level = isSkipped ? .warning : .error
      var line = LogLine(level: level.rawValue, message: error.message, subject: error.subject)
      line.code = error.code
      line.rule = error.rule
      line.help = error.help
      writeLog(line)
    } else {
      log(.error, Self.summary(of: error, label: isSkipped ? "skipped" : "refused"))
      if let help = error.help { writeErrorLine("  help: \(help)") }
    }
  }

  /// Logs a finding that does not stop the release, in one line that a rollout can pass on.
  func reportWarning(_ finding: InstallerError) {
    log(.warning, Self.summary(of: finding, label: "warning") + (finding.help.map { "; " + $0 } ?? ""))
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

  /// Sanitizes a log line, writes it as text or JSON, and remembers its message if it is an error.
  private func writeLog(_ line: LogLine, fields: [JSONValue.Member] = []) {
    var line = line
    line.message = Self.sanitized(line.message)
    line.subject = line.subject.map { Self.sanitized($0) }
    if line.isError { lastError = line.message }
    if isJSON {
      let time = Timestamp(secondsSince1970: calls.seconds()).withOffset
      let json = line.json(time: time, service: service, operation: operation, more: fields)
      write(json.compact + [ASCII.newline], true)
    } else {
      let details = fields.map { " \($0.key)=\(String(decoding: $0.value.compact, as: UTF8.self))" }.joined()
      writeErrorLine("\(service): \(line.message)\(details)")
    }
  }

  /// Writes a sanitized line to standard error.
  private func writeErrorLine(_ text: String) { write(Self.sanitizedBytes(of: text) + [ASCII.newline], true) }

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
