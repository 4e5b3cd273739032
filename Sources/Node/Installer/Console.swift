internal import BundleReading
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

  /// Takes where to write: the bytes, and whether they are for standard error.
  public init(calls: any InstallerCalls, write: @escaping ([UInt8], Bool) -> Void) {
    self.calls = calls
    self.write = write
  }

  /// A line of a result.
  func result(_ text: String) { write(Self.clean(text) + [10], false) }

  /// The same of bytes that are clean.
  func result(_ bytes: [UInt8]) { write(bytes + [10], false) }

  /// A result as one JSON document.
  func result(_ value: JSONValue) { write(value.compact + [10], false) }

  /// Something that happened: a level of syslog(3), in capitals.
  func say(_ level: String, _ message: String, _ more: [JSONValue.Member] = []) {
    if level == "ERROR" { lastError = String(decoding: Self.clean(message), as: UTF8.self) }
    guard isJSON else {
      let told = more.map { " \($0.key)=\(String(decoding: $0.value.compact, as: UTF8.self))" }.joined()
      return write(Self.clean("\(service): \(message)\(told)") + [10], true)
    }
    let members = [
      JSONValue.Member("timestamp", .string(Timestamp(secondsSince1970: calls.seconds()).withOffset)),
      .init("level", .string(level)),
      .init("service", .string(service)), .init("operation", .string(operation)),
      .init("message", .string(String(decoding: Self.clean(message), as: UTF8.self))),
    ]
    write(JSONValue.object(members + more).compact + [10], true)
  }

  /// A refusal, with its rule and what to do.
  func refuse(_ refusal: Refusal, isWaived: Bool = false) {
    let subject = refusal.subject.map { String(decoding: Self.clean($0), as: UTF8.self) }
    guard !isJSON else {
      var members = [JSONValue.Member("code", .integer(Int(refusal.code.rawValue)))]
      if let rule = refusal.rule { members.append(.init("rule", .string(rule))) }
      if let subject { members.append(.init("subject", .string(subject))) }
      if let help = refusal.help { members.append(.init("help", .string(help))) }
      return say(isWaived ? "WARN" : "ERROR", refusal.message, members)
    }
    let word = isWaived ? "skipped" : "refused"
    say(
      "ERROR",
      "\(word)\(refusal.rule.map { "[\($0)]" } ?? ""): \(subject.map { "\($0): " } ?? "")\(refusal.message)")
    if let help = refusal.help { write(Self.clean("  help: \(help)") + [10], true) }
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
