public import Diagnostics
internal import Encodings
public import FleetModel
internal import RolloutPlanning

/// Checks that a running Debian node has a source of security updates.
public struct SecurityUpdates {
  private let url: String
  private let suite: String

  /// Creates the check. Returns `nil` unless the node runs Debian and its profile wants security updates.
  public init?(of node: Node) {
    guard let known = node.target.known, known.id == "debian", let apt = known.apt,
      let url = node.mirrors.security.url
    else { return nil }
    self.url = url
    suite = apt.suite + "-security"
  }

  /// Returns a finding unless apt has a source of security updates on the node.
  ///
  /// - Parameter suites: The suites of apt's sources, or `nil` if apt cannot read them.
  public func report(on node: FleetNode, suites: [String]?, suggestions: CommandSuggestions) -> Report {
    let remoteCommand = { (command: String) in
      suggestions.command(running: command, on: node.name.description)
    }
    guard let suites else {
      return node.finding(
        SecurityRules.noSecuritySuite, message: "may get no security updates: apt cannot read its sources",
        help: "run `\(remoteCommand("apt-get indextargets"))` to see why")
    }
    // A flat repository's suite ends with a slash.
    guard !suites.contains(where: { $0.hasSuffix("-security") || $0.hasSuffix("-security/") }) else {
      return Report()
    }
    let command = "echo deb \(shellWord(url)) \(suite) main > /etc/apt/sources.list.d/security.list"
    return node.finding(
      SecurityRules.noSecuritySuite, message: "gets no security updates: apt's sources lack \(suite)",
      help:
        "run `\(remoteCommand(command))`; if another source has these updates, set `mirrors: {security: false}`"
    )
  }
}
