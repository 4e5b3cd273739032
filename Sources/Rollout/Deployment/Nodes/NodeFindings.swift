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

  /// Why this node cannot be asked.
  func finding(_ failure: ConnectionFailure, _ next: NextCommands, severity: Severity? = nil) -> Report {
    let (rule, help): (Rule, String) =
      switch failure {
      case .silent:
        (
          RolloutRules.silentNode,
          (unusedAddress.map {
            "set `access: {ssh: \($0)}` if ssh does not know it as \(host.destination), or "
          } ?? "")
            + "repair it and run `\(next.again)`; deploy leaves it out with --without \(name)"
        )
      case .noHostKey:
        (
          RolloutRules.hostKey,
          "pin it with --pin \(name)=FINGERPRINT; `\(next.command("deploy"))` prints the fingerprint"
        )
      case .otherHostKey(let shown, _):
        (
          RolloutRules.otherHostKey,
          "compare the key with the machine's console; if it was installed again, run "
            + "`\(next.command("deploy", "--pin", "\(name)=\(shown ?? "FINGERPRINT")"))`"
        )
      case .noLogin: (RolloutRules.noAccess, "check that `ssh \(host.user)@\(host.destination)` works")
      case .needsPassword:
        (
          RolloutRules.noAccess,
          "add `\(host.user) ALL=(root) NOPASSWD: ALL` to /etc/sudoers.d/imagegen on the node"
        )
      case .noProgram: (RolloutRules.noAccess, "install openssh-client")
      }
    return finding(rule, failure.message, help: help, severity: severity)
  }

  /// Does something on this node; a lost connection becomes a finding.
  func attempt(_ next: NextCommands, _ body: () async throws(ConnectionFailure) -> Report) async -> Report {
    do throws(ConnectionFailure) { return try await body() } catch { return finding(error, next) }
  }

  /// Says if the machine that answered is not this node.
  func identityFindings(_ answer: NodeAnswer) -> Report {
    let owner = answer.identity ?? answer.status?.release?.node
    let machine: String? =
      if answer.architecture != architecture {
        "has the architecture \(answer.architecture), not \(architecture)"
      } else if let owner, owner != identity, owner != name.description {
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
    let unknown = [RolloutRules.silentNode, RolloutRules.held, RolloutRules.lost].map(\.code)
    if errors.diagnostics.contains(where: { unknown.contains($0.code) }) { return .environment }
    return hasErrors ? .findings : .done
  }
}

extension Sequence<Name> {
  /// `node01, node02`.
  var listed: String { map(\.description).joined(separator: ", ") }
}
