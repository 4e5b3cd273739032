internal import Deployment
internal import CommandLineKit

/// A hidden option of `deploy` that stands for another command, such as `deploy --restart` for `restart`.
///
/// The raw values are the names of the options. If two are given, the earlier case rejects the later one.
enum LegacyDeploySpelling: String, CaseIterable {
  case install
  case remove
  case startAnew = "start-anew"
  case recoverSecret = "recover-secret"
  case upgrade
  case restart
  case rollback
  case restoreSecret = "restore-secret"

  static let specs: [OptionSpec] = [
    OptionSpec("rollback", help: "the same as `imagegen rollback --last`"),
    OptionSpec("install", help: "the same as `imagegen install`"),
    OptionSpec("upgrade", help: "the same as `imagegen upgrade`"),
    OptionSpec("restart", .many("SERVICE"), help: "the same as `imagegen restart SERVICE`"),
    OptionSpec(
      "remove", .one("NODE"), help: "take this node out of its clusters, and leave its release on it"),
    OptionSpec("restore-secret", .many("NAME"), help: "the same as `imagegen secrets restore NAME`"),
    OptionSpec("recover-secret", .many("NAME"), help: "the same as `imagegen secrets recover NAME`"),
    OptionSpec("start-anew", help: "the same as `imagegen secrets adopt`"),
  ].map(\.hidden)

  /// Returns the command that a command line of `deploy` means, and a note for each option that has no effect on it.
  static func translate(_ session: Session) throws -> (command: any MachineCommand, notes: [String]) {
    let arguments = session.arguments
    guard let spelling = allCases.first(where: { arguments.flag($0.rawValue) }) else {
      return (try DeployCommand(session), [])
    }
    try DeployCommand.validateOptions(
      in: arguments, forMode: spelling.rawValue,
      allowing: spelling.effectiveOptions.map(\.long) + spelling.ignoredOptions)
    let notes = spelling.ignoredOptions.filter(arguments.flag).map { option in
      "--\(option) has no effect with --\(spelling.rawValue)"
    }
    return (try spelling.makeCommand(session), notes)
  }

  /// Creates the command that the option stands for, such as `restart` for `deploy --restart`, on the same nodes.
  ///
  /// In this spelling, only rollouts and installations ask for confirmation. The others need `--yes`.
  private func makeCommand(_ session: Session) throws -> any MachineCommand {
    let arguments = session.arguments
    let nodes = try NodeOperands(arguments.operands, arguments, harmful: ["remove", "install"])
    let values = arguments.values(rawValue)
    switch self {
    case .install: return try InstallCommand(session, nodes: nodes)
    case .remove: return try RemoveCommand(session, removingFromClusters: values.last ?? "", among: nodes)
    case .startAnew: return try SecretsAdoptCommand(session, nodes: nodes, mayAsk: false)
    case .recoverSecret:
      return try SecretsRecoverCommand(
        session, secrets: SecretOperands(names: values, nodes: nodes), mayAsk: false)
    case .upgrade: return try UpgradeCommand(session)
    case .restart: return try RestartCommand(session, services: values, nodes: nodes)
    case .rollback: return try RollbackCommand(session, nodes: nodes, destination: .beforeLastRollout)
    case .restoreSecret:
      return try SecretsRestoreCommand(session, secrets: SecretOperands(names: values, nodes: nodes))
    }
  }

  /// The options that the command reads in this spelling.
  private var effectiveOptions: [OptionSpec] {
    switch self {
    case .install: PlanOptions.specs + [.pin] + InstallCommand.installationSpecs
    case .remove: PlanOptions.specs + [.pin]
    case .startAnew: SecretsAdoptCommand.spec.options
    case .recoverSecret: SecretsRecoverCommand.spec.options + [.allNodes]
    case .upgrade: UpgradeCommand.spec.options
    case .restart: RestartCommand.spec.options
    case .rollback: RollbackCommand.spec.options.filter { $0.long != OptionSpec.replaceKey.long }
    case .restoreSecret: SecretsRestoreCommand.spec.options + [.allNodes]
    }
  }

  /// The options that have no effect, but are accepted because existing scripts may pass them.
  private var ignoredOptions: [String] {
    switch self {
    case .startAnew, .recoverSecret:
      [
        "at-once", "interrupt", "together", "skip", "allow-failed", "reboot", "confirm-within",
        "allow-downgrade",
      ]
    case .restoreSecret: ["allow-downgrade", "secrets-only"]
    case .install, .remove, .upgrade, .restart, .rollback: []
    }
  }
}
