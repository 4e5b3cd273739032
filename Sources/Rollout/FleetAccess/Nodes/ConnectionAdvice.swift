internal import Bundles
internal import Diagnostics
internal import FleetModel
internal import NodeConnections
internal import RolloutPlanning

/// Explains a failed connection to a node, and tells the operator how to fix it.
struct ConnectionAdvice {
  let node: FleetNode
  let suggestions: CommandSuggestions

  /// Returns the finding for a failure, with the rule and the help that fit its cause.
  func finding(for failure: ConnectionFailure, severity: Severity?) -> Report {
    let (rule, help): (Rule, String) =
      switch failure {
      case .silent(_, let cause):
        (
          RolloutRules.silentNode,
          "\(remedy(for: cause)), then run `\(suggestions.retry)`; deploy leaves it out with --without \(node.name)"
        )
      case .noHostKey:
        (
          RolloutRules.hostKey,
          "pin it with --pin \(node.name)=FINGERPRINT; `\(suggestions.command(.deploy))` prints the fingerprint"
        )
      case .otherHostKey(let fingerprint, _):
        (
          RolloutRules.otherHostKey,
          "compare the key with the machine's console; if it was installed again, run "
            + "`\(suggestions.command(.deploy, "--pin", "\(node.name)=\(fingerprint ?? "FINGERPRINT")"))`"
        )
      case .noHostKeyType: (RolloutRules.noAccess, "run `ssh-keygen -A` on the node, and restart sshd")
      case .noLogin:
        (
          RolloutRules.noAccess,
          "check that `\(node.host.login)` works without a prompt; `ssh-add` unlocks a key"
        )
      case .jumpHost:
        (
          RolloutRules.noAccess,
          "check that `\(node.host.login)` passes the jump host without a prompt; its key belongs into your known_hosts or the fleet's"
        )
      case .noCommand:
        (
          RolloutRules.noAccess,
          "give \(node.host.user) a login shell\(node.host.user == "root" ? "" : " and sudo") on the node, or set `access.user`"
        )
      case .needsTerminal:
        (
          RolloutRules.noAccess,
          node.system.sudoHelp(adding: "Defaults:\(node.host.user) !requiretty")
        )
      case .configuration:
        (RolloutRules.noAccess, "correct your ssh configuration, or `access` in the profile")
      case .local: (RolloutRules.lost, "correct that, then run `\(suggestions.retry)`")
      case .tooMuchOutput:
        (
          RolloutRules.task,
          "write it to a file on the node; `\(imagegen: .run)` has no limit with text as its format"
        )
      case .interrupted: (RolloutRules.task, "check what it has left unfinished")
      case .needsPassword:
        (
          RolloutRules.noAccess,
          ConnectionFailure.passwordHelp + "; or "
            + node.system.sudoHelp(adding: "\(node.host.user) ALL=(root) NOPASSWD: ALL")
        )
      case .wrongPassword, .untriedPassword: (RolloutRules.noAccess, ConnectionFailure.refusalHelp)
      case .noProgram: (RolloutRules.noAccess, "install openssh-client")
      case .unreadable(let error): (HostRules.unreadable, remedy(for: error.part))
      }
    let message = failure.fault == nil ? failure.message : terminalSafe(failure.message)
    return node.finding(rule, message: message, help: help, severity: severity)
  }

  /// Returns advice for a node that cannot report its status because its installer, release or machine is broken.
  private func remedy(for part: NodeFault.Part) -> String {
    switch part {
    case .installer: "run `\(suggestions.command(.deploy))`, which brings this version's installer"
    case .release:
      "run `\(suggestions.command(.deploy, "--skip", NodeRule.edit.rawValue))` to install the release again"
    case .machine:
      "repair the node, or use a newer imagegen if one has deployed it; deploy leaves it out with --without \(node.name)"
    }
  }

  /// Returns advice for a node that does not answer for this reason.
  private func remedy(for cause: ConnectionFailure.Silence) -> String {
    switch cause {
    case .unknownName: "set `access.ssh` to a name that resolves, or to its address"
    case .refused:
      "check that sshd listens on that port (`access.port`), or wait 30 s if a firewall limits connections"
    case .jumpHostRefused: "check the jump host and its port, or wait 30 s if its firewall limits connections"
    case .dropped: "look in sshd's log why it closes connections (MaxStartups, PerSourcePenalties)"
    case .notForwarded, .other:
      "check that it is up, and that `access.ssh`, `access.port` and `access.jump` lead to it"
    }
  }
}
