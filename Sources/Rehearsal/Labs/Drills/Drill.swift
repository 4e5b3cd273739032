internal import Diagnostics
public import Encodings

/// A fault that a fleet should survive.
public enum Drill: String, CaseIterable, Sendable {
  case update
  case closedPorts = "closed-ports"
  case crash, power, cable
  case coldStart = "cold-start"
  case badRelease = "bad-release"
  case distance
  /// Finds the exceptions that failing services need.
  case sandbox

  /// The drills that run unless some are named.
  public static let defaults: [Drill] = allCases.filter { $0 != .sandbox }
}

/// What came of a drill.
public struct DrillResult: Sendable {
  /// Whether the fleet has held.
  public enum Verdict: String, Sendable {
    case passed, failed
    /// The fleet has nothing that the drill could test.
    case skipped
  }

  public let drill: Drill
  public let verdict: Verdict
  /// What was seen, or why it has failed or was skipped.
  public let detail: String
  /// `nil` for a drill that changes nothing, and for a fleet without a port for clients.
  var clients: ClientFigures?
  /// What the sandbox drill has found for each service.
  var services: [SandboxVerdict] = []

  /// For people.
  public var line: String {
    let padded = { (text: String, width: Int) -> String in
      text + String(repeating: " ", count: width - text.count)
    }
    return services.map(\.report).joined() + padded(drill.rawValue, 14)
      + padded(verdict == .failed ? "FAILED" : verdict.rawValue, 9) + detail
      + (clients.map { "; " + $0.text } ?? "")
  }

  /// For programs.
  public var value: JSONValue {
    .object([
      "drill": .string(drill.rawValue), "result": .string(verdict.rawValue), "detail": .string(detail),
      "clients": clients?.value, "services": drill == .sandbox ? .array(services.map(\.json)) : nil,
    ])
  }
}

/// Why a drill has not passed.
enum DrillEnd: Error {
  case failed(String)
  case skipped(String)
  /// The lab itself does not work.
  case broken(CommandFailure)
}

/// `1.2 s`.
func secondsText(milliseconds: Int) -> String {
  let tenths: Int = (milliseconds + 50) / 100
  return "\(tenths / 10).\(tenths % 10) s"
}
