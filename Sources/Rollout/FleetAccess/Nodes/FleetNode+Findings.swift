internal import Bundles
public import Diagnostics
internal import FleetModel
public import NodeConnections
internal import RolloutPlanning

extension FleetNode {
  /// Returns a report with one finding about this node.
  ///
  /// - Parameter message: The text that follows the node's name.
  public func finding(_ rule: Rule, message: String, help: String?, severity: Severity? = nil) -> Report {
    Report(
      Diagnostic(rule, "\(name) \(message)", at: nil, help: help, severity: severity, node: name.description))
  }

  /// Returns an error if the node is installing, or is locked by a rollout whose ID is not `run`; otherwise `nil`.
  public func leaseFindings(for answer: NodeAnswer, run: String?, suggestions: CommandSuggestions) -> Report?
  {
    if let lease = answer.status?.lease, lease.run != run {
      return finding(
        RolloutRules.held, message: "is held by the rollout \(lease.run) since \(lease.since)",
        help:
          "wait for it, then run `\(suggestions.retry)`; if it has died, its lease expires in \(lease.seconds) s"
      )
    }
    guard !answer.isBusy else {
      return finding(
        RolloutRules.held, message: "is installing a release",
        help: "wait for it, then run `\(suggestions.retry)`")
    }
    return nil
  }

  /// Runs `body` and returns its findings. A failed connection becomes a finding about this node.
  public func reportingConnectionFailure(
    suggestions: CommandSuggestions, _ body: () async throws(ConnectionFailure) -> Report
  ) async -> Report {
    do throws(ConnectionFailure) { return try await body() } catch {
      return finding(for: error, suggestions: suggestions)
    }
  }

  /// Reports a machine whose distribution or version differs from the profile. Version 9.4 matches 9.
  public func distributionFindings(for answer: NodeAnswer, suggestions: CommandSuggestions) -> Report {
    guard case .distribution(let id, let version) = profile.target.system.value, system.runs(on: answer),
      !(answer.system + ".").hasPrefix("\(id) \(version).")
    else { return Report() }
    let actualSystem = answer.system.isEmpty ? "an unknown system" : terminalSafe(answer.system)
    return finding(
      HostRules.otherDistribution, message: "runs \(actualSystem), but its profile says \(id) \(version)",
      help:
        "correct `target` in the profile, \(suggestions.newReleaseAdvice), and run `\(suggestions.command(.deploy))`"
    )
  }

  /// Reports an error if the machine that answered is not this node.
  public func identityFindings(for answer: NodeAnswer) -> Report {
    if let architecture, answer.architecture != architecture {
      let setting = Architecture(rawValue: answer.architecture).map {
        "set `target: {architecture: \($0.rawValue)}`, or "
      }
      return finding(
        RolloutRules.wrongNode,
        message:
          "is reached at a machine that has the architecture \(answer.architecture), not \(architecture)",
        help: (setting ?? "") + system.wrongMachineHelp)
    }
    let owner = answer.identity ?? answer.status?.release?.node
    if let owner, owner != identity, owner != name.description {
      return finding(
        RolloutRules.wrongNode, message: "is reached at a machine that belongs to \(owner)",
        help: system.wrongMachineHelp
          + "; if you have renamed that node, run `echo \(identity) >/etc/imagegen/node` on the machine")
    }
    guard !system.runs(on: answer) else { return Report() }
    return finding(
      RolloutRules.wrongNode, message: "is reached at a machine that runs \(answer.system)",
      help: system.wrongMachineHelp)
  }

  /// Reports a `remove` or `eject` that was interrupted on this node.
  public func departureFindings(for answer: NodeAnswer, suggestions: CommandSuggestions) -> Report {
    guard let kind = answer.departure else { return Report() }
    let command =
      kind == .remove
      ? suggestions.removeCommand(for: name.description) : suggestions.ejectCommand(for: name.description)
    return finding(
      DepartureRules.unfinished, message: "was interrupted in `\(kind.rawValue)`",
      help: "run `\(command)` to finish that")
  }

  /// Returns a finding that explains why this node cannot be queried.
  public func finding(
    for failure: ConnectionFailure, suggestions: CommandSuggestions, severity: Severity? = nil
  )
    -> Report
  {
    ConnectionAdvice(node: self, suggestions: suggestions).finding(for: failure, severity: severity)
  }
}
