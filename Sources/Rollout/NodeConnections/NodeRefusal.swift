public import Bundles

/// A reason of a node against a release.
public struct NodeRefusal: Hashable, Sendable {
  /// `nil` if no rule refuses, or one that only a newer installer knows.
  public let rule: NodeRule?
  /// What is wrong, after the rule's code.
  public let text: String
  /// What to do, for someone at the node's console.
  public let nodeHelp: String?
  /// The path or unit that it is about.
  public private(set) var subject: String?

  /// A rule that the rollout checks for the node.
  public init(_ rule: NodeRule, _ message: String, subject: String? = nil, help: String? = nil) {
    (self.rule, self.subject, nodeHelp) = (rule, subject, help)
    text = [rule.rawValue, subject, message].compactMap(\.self).joined(separator: ": ")
  }

  init(_ line: LogLine) {
    (rule, nodeHelp) = (line.rule, line.help)
    text = [line.rule?.rawValue, line.subject, line.message].compactMap(\.self).joined(separator: ": ")
    subject = line.subject
  }
}
