public import Diagnostics
public import FleetModel
internal import RolloutPlanning

/// Why a BMC has not done what it was asked. No message has the password.
public struct BMCFailure: Error, Sendable {
  enum Cause: Sendable {
    /// No answer came, and the request may have been carried out.
    case silent
    /// The client cannot run.
    case noClient
    case key, login, identity
    /// It has not carried out the request, and may do so later.
    case busy
    /// It has not carried out the request, and does not know such a one.
    case unsupported
    case other
  }

  var cause: Cause
  /// As it follows "the BMC".
  public internal(set) var message: String
  var help: String

  init(_ cause: Cause, _ message: String, help: String = "look at the machine in the BMC's own interface") {
    (self.cause, self.message, self.help) = (cause, message, help)
  }

  static func silent(_ reason: String) -> BMCFailure {
    BMCFailure(
      .silent, "does not answer: \(reason)",
      help: "check `power.address` and `power.protocol`; if only another host reaches it, set `power.via`")
  }

  /// Whether the BMC could not be asked.
  public var isSilent: Bool { cause == .silent || cause == .noClient }

  public func finding(about node: Node) -> Diagnostic {
    let rule: Rule =
      switch cause {
      case .silent, .noClient: PowerRules.silent
      case .key: PowerRules.key
      case .login: PowerRules.login
      case .identity: PowerRules.identity
      case .busy, .unsupported, .other: PowerRules.failed
      }
    let place: String = node.power.map { " at \($0.endpoint)" } ?? ""
    return Diagnostic(
      rule, "the BMC of \(node.name.value)\(place) \(message)", at: node.power?.address.span, help: help,
      node: node.name.value.description)
  }
}
