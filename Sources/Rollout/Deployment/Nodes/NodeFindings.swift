internal import Bundles
public import Diagnostics
internal import FleetModel
internal import NodeConnections
internal import RolloutPlanning

extension DeploymentNode {
  /// A finding about this node.
  ///
  /// - Parameter message: What follows the node's name.
  func finding(_ rule: Rule, _ message: String, help: String?, severity: Severity? = nil) -> Report {
    Report(
      Diagnostic(rule, "\(name) \(message)", at: nil, help: help, severity: severity, node: name.description))
  }

  /// `nil` unless another rollout than this run works on the node.
  func leaseFindings(_ answer: NodeAnswer, run: String?, _ next: NextCommands) -> Report? {
    if let lease = answer.status?.lease, lease.run != run {
      return finding(
        RolloutRules.held, "is held by the rollout \(lease.run) since \(lease.since)",
        help: "wait for it, then run `\(next.again)`; if it has died, its lease expires in \(lease.seconds) s"
      )
    }
    guard !answer.isBusy else {
      return finding(
        RolloutRules.held, "is installing a release", help: "wait for it, then run `\(next.again)`")
    }
    return nil
  }

  /// Why this node cannot be asked.
  func finding(_ failure: ConnectionFailure, _ next: NextCommands, severity: Severity? = nil) -> Report {
    let (rule, help): (Rule, String) =
      switch failure {
      case .silent(_, let cause):
        (
          RolloutRules.silentNode,
          "\(remedy(for: cause)), then run `\(next.again)`; deploy leaves it out with --without \(name)"
        )
      case .noHostKey:
        (
          RolloutRules.hostKey,
          "pin it with --pin \(name)=FINGERPRINT; `\(next.command(.deploy))` prints the fingerprint"
        )
      case .otherHostKey(let shown, _):
        (
          RolloutRules.otherHostKey,
          "compare the key with the machine's console; if it was installed again, run "
            + "`\(next.command(.deploy, "--pin", "\(name)=\(shown ?? "FINGERPRINT")"))`"
        )
      case .noHostKeyType: (RolloutRules.noAccess, "run `ssh-keygen -A` on the node, and restart sshd")
      case .noLogin:
        (RolloutRules.noAccess, "check that `\(host.login)` works without a prompt; `ssh-add` unlocks a key")
      case .jumpHost:
        (
          RolloutRules.noAccess,
          "check that `\(host.login)` passes the jump host without a prompt; its key belongs into your known_hosts or the fleet's"
        )
      case .noCommand:
        (
          RolloutRules.noAccess,
          "give \(host.user) a login shell\(host.user == "root" ? "" : " and sudo") on the node, or set `access.user`"
        )
      case .needsTerminal:
        (
          RolloutRules.noAccess,
          system.sudoHelp(adding: "Defaults:\(host.user) !requiretty")
        )
      case .configuration:
        (RolloutRules.noAccess, "correct your ssh configuration, or `access` in the profile")
      case .local: (RolloutRules.lost, "correct that, then run `\(next.again)`")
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
            + system.sudoHelp(adding: "\(host.user) ALL=(root) NOPASSWD: ALL")
        )
      case .wrongPassword, .untriedPassword: (RolloutRules.noAccess, ConnectionFailure.refusalHelp)
      case .noProgram: (RolloutRules.noAccess, "install openssh-client")
      case .unreadable(let fault): (HostRules.unreadable, remedy(for: fault.part, next))
      }
    let message: String = failure.fault == nil ? failure.message : RolloutTalk.printable(failure.message)
    return finding(rule, message, help: help, severity: severity)
  }

  private func remedy(for part: NodeFault.Part, _ next: NextCommands) -> String {
    switch part {
    case .installer: "run `\(next.command(.deploy))`, which brings this version's installer"
    case .release:
      "run `\(next.command(.deploy, "--skip", NodeRule.edit.rawValue))` to install the release again"
    case .machine:
      "repair the node, or use a newer imagegen if one has deployed it; deploy leaves it out with --without \(name)"
    }
  }

  private func remedy(for silence: ConnectionFailure.Silence) -> String {
    switch silence {
    case .unknownName: "set `access.ssh` to a name that resolves, or to its address"
    case .refused:
      "check that sshd listens on that port (`access.port`), or wait 30 s if a firewall limits connections"
    case .jumpHostRefused: "check the jump host and its port, or wait 30 s if its firewall limits connections"
    case .dropped: "look in sshd's log why it closes connections (MaxStartups, PerSourcePenalties)"
    case .notForwarded, .other:
      "check that it is up, and that `access.ssh`, `access.port` and `access.jump` lead to it"
    }
  }

  /// Does something on this node; a lost connection becomes a finding.
  func attempt(_ next: NextCommands, _ body: () async throws(ConnectionFailure) -> Report) async -> Report {
    do throws(ConnectionFailure) { return try await body() } catch { return finding(error, next) }
  }

  /// Says if the machine has another distribution than the profile, or another version. 9.4 is a version 9.
  func systemFindings(_ answer: NodeAnswer, _ next: NextCommands) -> Report {
    guard case .distribution(let id, let version) = profile.target.system.value, system.runs(on: answer),
      !(answer.system + ".").hasPrefix("\(id) \(version).")
    else { return Report() }
    let found: String = answer.system.isEmpty ? "an unknown system" : RolloutTalk.printable(answer.system)
    return finding(
      HostRules.otherDistribution, "runs \(found), but its profile says \(id) \(version)",
      help: "correct `target` in the profile, \(next.renumbering), and run `\(next.command(.deploy))`")
  }

  /// Says if the machine that answered is not this node.
  func identityFindings(_ answer: NodeAnswer) -> Report {
    if let architecture, answer.architecture != architecture {
      let setting = Architecture(rawValue: answer.architecture).map {
        "set `target: {architecture: \($0.rawValue)}`, or "
      }
      return finding(
        RolloutRules.wrongNode,
        "is reached at a machine that has the architecture \(answer.architecture), not \(architecture)",
        help: (setting ?? "") + system.wrongMachineHelp)
    }
    let owner = answer.identity ?? answer.status?.release?.node
    let machine: String? =
      if let owner, owner != identity, owner != name.description {
        "belongs to \(owner)"
      } else if !system.runs(on: answer) {
        "runs \(answer.system)"
      } else {
        nil
      }
    guard let machine else { return Report() }
    return finding(
      RolloutRules.wrongNode, "is reached at a machine that \(machine)",
      help: system.wrongMachineHelp)
  }
}

extension Report {
  /// The findings of several nodes, in order of name.
  init(_ reports: [Name: Report]) {
    self.init()
    for (_, report) in reports.sorted(by: { $0.key < $1.key }) { merge(report) }
  }

  /// The exit status of a command for running nodes: 3 if the state of a node is unknown, or another rollout has it.
  public var rolloutStatus: ExitStatus {
    let unknown = [RolloutRules.silentNode, RolloutRules.held, RolloutRules.lost, PowerRules.silent].map(
      \.code)
    if errors.diagnostics.contains(where: { unknown.contains($0.code) }) { return .environment }
    return hasErrors ? .findings : .done
  }
}

extension Sequence<Name> {
  /// `node01, node02`.
  var listed: String { map(\.description).joined(separator: ", ") }
}
