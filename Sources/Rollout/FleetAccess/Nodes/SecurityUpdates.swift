public import Diagnostics
internal import Encodings
public import FleetModel
internal import RolloutPlanning

/// Whether a running Debian has a source of security updates.
public struct SecurityUpdates {
  private let url: String
  private let suite: String

  /// `nil` for another system, and for a node whose profile does without them.
  public init?(of node: Node) {
    guard let known = node.target.known, known.id == "debian", let apt = known.apt,
      let url = node.mirrors.security.url
    else { return nil }
    (self.url, suite) = (url, apt.suite + "-security")
  }

  /// - Parameter suites: Those of apt's sources; `nil` if apt cannot read them.
  public func report(on node: FleetNode, suites: [String]?, suggestions: CommandSuggestions) -> Report {
    let there = { (command: String) in suggestions.command(running: command, on: node.name.description) }
    guard let suites else {
      return node.finding(
        SecurityRules.noSecuritySuite, message: "may get no security updates: apt cannot read its sources",
        help: "run `\(there("apt-get indextargets"))` to see why")
    }
    // A flat repository's suite ends with a slash.
    guard !suites.contains(where: { $0.hasSuffix("-security") || $0.hasSuffix("-security/") }) else {
      return Report()
    }
    let command: String = "echo deb \(shellWord(url)) \(suite) main > /etc/apt/sources.list.d/security.list"
    return node.finding(
      SecurityRules.noSecuritySuite, message: "gets no security updates: apt's sources lack \(suite)",
      help: "run `\(there(command))`; if another source has these updates, set `mirrors: {security: false}`")
  }
}
