internal import BundleReading
internal import Bundles
internal import Encodings
public import InstallerCalls

/// What the installer says: results to standard output, everything else to standard error, as text or as JSON lines.
public final class Console {
  private let calls: any InstallerCalls
  private let write: ([UInt8], Bool) -> Void
  var isJSON = false
  var operation = ""
  /// Whom a line is about.
  var service = "imagegen-install"
  /// The last error that was said, for whoever asks later what went wrong.
  private(set) var lastError: String?
  /// The unit that this run has given up on.
  var failedUnit: String?

  /// Takes where to write: the bytes, and whether they are for standard error.
  public init(calls: any InstallerCalls, write: @escaping ([UInt8], Bool) -> Void) {
    self.calls = calls
    self.write = write
  }

  /// A line of a result.
  func result(_ text: String) { write(Self.clean(text) + [10], false) }

  /// The same of bytes that are clean.
  func result(_ bytes: [UInt8]) { write(bytes + [10], false) }

  /// Another program's output, as it is.
  func pass(_ bytes: [UInt8]) { write(bytes, false) }

  /// A result as one JSON document.
  func result(_ value: JSONValue) { write(value.compact + [10], false) }

  /// Something that happened: a level of syslog(3), in capitals.
  func say(_ level: String, _ message: String, _ more: [JSONValue.Member] = []) {
    say(LogLine(level: level, message: message), more)
  }

  /// The same about a unit or a file, which the message names as well.
  func say(_ level: String, _ message: String, about subject: String?) {
    say(LogLine(level: level, message: message, subject: subject), [])
  }

  /// Says why the installer waits for a unit.
  func waiting(for unit: String, _ answer: String) {
    var line = LogLine(level: "INFO", message: "waiting for \(unit) (\(answer))", subject: unit)
    line.answer = String(decoding: Self.clean(answer), as: UTF8.self)
    say(line, [])
  }

  private func say(_ line: LogLine, _ more: [JSONValue.Member]) {
    var line = line
    line.message = String(decoding: Self.clean(line.message), as: UTF8.self)
    line.subject = line.subject.map { String(decoding: Self.clean($0), as: UTF8.self) }
    if line.isError { lastError = line.message }
    guard isJSON else {
      let told = more.map { " \($0.key)=\(String(decoding: $0.value.compact, as: UTF8.self))" }.joined()
      return write(Self.clean("\(service): \(line.message)\(told)") + [10], true)
    }
    let time = Timestamp(secondsSince1970: calls.seconds()).withOffset
    write(line.json(time: time, service: service, operation: operation, more: more).compact + [10], true)
  }

  /// A refusal, with its rule and what to do.
  func refuse(_ refusal: Refusal, isWaived: Bool = false) {
    guard !isJSON else {
      var line = LogLine(
        level: isWaived ? "WARN" : "ERROR", message: refusal.message, subject: refusal.subject)
      (line.code, line.rule, line.help) = (
        refusal.code, refusal.rule.flatMap { NodeRule(rawValue: $0) }, refusal.help
      )
      return say(line, [])
    }
    let word = isWaived ? "skipped" : "refused"
    let subject = refusal.subject.map { "\($0): " } ?? ""
    say("ERROR", "\(word)\(refusal.rule.map { "[\($0)]" } ?? ""): \(subject)\(refusal.message)")
    if let help = refusal.help { write(Self.clean("  help: \(help)") + [10], true) }
  }

  /// Reports a finding that does not stop the release, in one line that a rollout can pass on.
  func warn(_ finding: Refusal) {
    let label = "warning" + (finding.rule.map { "[\($0)]" } ?? "")
    let subject = finding.subject.map { "\($0): " } ?? ""
    say("WARN", "\(label): \(subject)\(finding.message)" + (finding.help.map { "; " + $0 } ?? ""))
  }

  /// Without control characters or anything but ASCII: a name cannot move a terminal's cursor or break a line of a log.
  private static func clean(_ text: String) -> [UInt8] {
    text.utf8.map { (32...126).contains($0) ? $0 : 63 }
  }
}

extension Timestamp {
  /// As `date -Iseconds` writes it: `2025-12-12T10:00:00+00:00`.
  var withOffset: String { String(decoding: Array(text.utf8.dropLast()), as: UTF8.self) + "+00:00" }
}
