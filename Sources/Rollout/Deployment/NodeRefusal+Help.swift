internal import Bundles
internal import Diagnostics
internal import Encodings
internal import FleetAccess
internal import NodeConnections

extension NodeRefusal {
  /// Returns advice on how the operator can fix this error.
  ///
  /// The node's own help is written for its console, and may name options that `deploy` lacks.
  func help(using suggestions: CommandSuggestions) -> String {
    let retryAdvice = "then run `\(suggestions.retry)`"
    guard let rule else { return "fix the cause, \(retryAdvice)" }
    let skipCommand = "`\(suggestions.retry) --skip \(rule.rawValue)`"
    switch rule.remedy {
    case .asTold where rule == .signature:
      return "if the node demands several signatures, have the other signers build the same commit into DIR, "
        + "then run `\(suggestions.retry) --signatures DIR`"
    case .asTold:
      return "\(nodeHelp ?? "fix this on the node or in the profile"), \(retryAdvice)"
        + (rule.isWaivable ? "; or waive the rule with \(skipCommand)" : "")
    case .higherSequence:
      let updateAdvice =
        suggestions.isReleaseFromGit
        ? "pull the latest commits, or make a new one if you have them"
        : "pull the latest profiles or increase release.sequence in fleet.yaml"
      return
        "\(updateAdvice), \(retryAdvice); to return to an earlier release, run `\(suggestions.command(.rollback))`"
        + (rule == .floor ? ", or `\(suggestions.retry) --allow-downgrade` for this one" : "")
    case .otherSecrets where nodeHelp == nil: return "fix the cause, \(retryAdvice)"
    case .otherSecrets: return "run `\(suggestions.command(.secrets))`, then `\(suggestions.retry)`"
    case .setAside:
      return "move or restore the file on the node, \(retryAdvice); or run \(skipCommand) to set it aside"
    case .dataChoice:
      return "if a service was renamed or moved, bring its data along; on a replaced server, run "
        + "`\(suggestions.retry(with: .restore))`; if there is no data yet, run "
        + "`\(suggestions.retry(with: .startEmpty))`, which deletes nothing"
    case .replaceOrKeep:
      let name = shellWord(subject ?? "")
      let replacement =
        subject?.hasPrefix("/") == true
        ? "to move the files aside and restore the backup, run `\(suggestions.retry) --set-aside \(name)`"
        : "if that database is empty, run `systemctl stop \(name)` on the node, \(retryAdvice)"
      return "\(replacement); to keep what is there instead, run \(skipCommand)"
    case .confirmation:
      return
        "run `\(suggestions.command(.deploy, "--resume", "--yes"))`, or wait until the node has rolled back"
    }
  }
}
