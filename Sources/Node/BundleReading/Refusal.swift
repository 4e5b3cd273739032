public import Bundles

/// Why the installer does not go on.
public struct Refusal: Error, Hashable, Sendable {
  /// The status it ends with.
  public var code: ExitCode
  /// The node's rule, `ND001`, where one refuses.
  public var rule: String?
  /// What is wrong: short, lower case, no full stop.
  public var message: String
  /// What the manifest names: a path, a unit, a port.
  public var subject: String?
  /// What to do.
  public var help: String?

  /// Makes a refusal.
  public init(
    _ code: ExitCode, _ message: String, rule: String? = nil, subject: String? = nil, help: String? = nil
  ) {
    self.code = code
    self.message = message
    self.rule = rule
    self.subject = subject
    self.help = help
  }

  /// What a rule refuses.
  public init(rule: NodeRule, _ message: String, subject: String? = nil, help: String? = nil) {
    self.init(rule.code, message, rule: rule.rawValue, subject: subject, help: help)
  }
}
