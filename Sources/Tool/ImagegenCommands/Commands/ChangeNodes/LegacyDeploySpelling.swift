internal import CommandLineKit
internal import Deployment

/// A hidden option of `deploy` that stands for another command, such as `deploy --restart` for `restart`.
///
/// If two are given, the earlier case rejects the later one.
enum LegacyDeploySpelling: CaseIterable {
  case install, remove, startAnew, recoverSecret, upgrade, restart, rollback, restoreSecret

  static let specs: [OptionSpec] = [
    Self.rollback, .install, .upgrade, .restart, .remove, .restoreSecret, .recoverSecret, .startAnew,
  ].map(\.option.hidden)

  private var option: OptionSpec {
    switch self {
    case .install: OptionSpec("install", help: "the same as `imagegen install`")
    case .remove:
      OptionSpec(
        "remove", .one("NODE"), help: "take this node out of its clusters, and leave its release on it")
    case .startAnew: OptionSpec("start-anew", help: "the same as `imagegen secrets adopt`")
    case .recoverSecret:
      OptionSpec("recover-secret", .many("NAME"), help: "the same as `imagegen secrets recover NAME`")
    case .upgrade: OptionSpec("upgrade", help: "the same as `imagegen upgrade`")
    case .restart: OptionSpec("restart", .many("SERVICE"), help: "the same as `imagegen restart SERVICE`")
    case .rollback: OptionSpec("rollback", help: "the same as `imagegen rollback --last`")
    case .restoreSecret:
      OptionSpec("restore-secret", .many("NAME"), help: "the same as `imagegen secrets restore NAME`")
    }
  }

  /// Returns the command that a command line of `deploy` means, and a note for each option that has no effect on it.
  static func translate(_ arguments: ParsedArguments, in session: Session) throws -> (
    command: any Command, notes: [String]
  ) {
    guard let spelling = allCases.first(where: { arguments.contains($0.option) }) else {
      return (try DeployCommand(arguments, in: session), [])
    }
    try DeployCommand.validateOptions(
      in: arguments, forMode: spelling.option,
      allowing: spelling.effectiveOptions + spelling.ignoredOptions)
    let notes = spelling.ignoredOptions.filter(arguments.contains).map { option in
      "\(option.spelling) has no effect with \(spelling.option.spelling)"
    }
    return (try spelling.makeCommand(arguments, in: session), notes)
  }

  /// Creates the command that the option stands for, such as `restart` for `deploy --restart`, on the same nodes.
  ///
  /// In this spelling, only rollouts and installations ask for confirmation. The others need `--yes`.
  private func makeCommand(_ arguments: ParsedArguments, in session: Session) throws -> any Command {
    let nodes = try NodeOperands(
      arguments, in: session, harmfulOptions: [Self.remove.option, Self.install.option])
    let values = arguments.values(of: option)
    switch self {
    case .install: return try InstallCommand(arguments, in: session)
    case .remove:
      return try RemoveCommand(arguments, in: session, removingFromClusters: values.last ?? "", among: nodes)
    case .startAnew: return try SecretsAdoptCommand(arguments, in: session, nodes: nodes, mayAsk: false)
    case .recoverSecret:
      return try SecretsRecoverCommand(
        arguments, in: session, secrets: SecretOperands(names: values, nodes: nodes), mayAsk: false)
    case .upgrade: return try UpgradeCommand(arguments, in: session)
    case .restart: return try RestartCommand(arguments, in: session, services: values, nodes: nodes)
    case .rollback:
      return try RollbackCommand(arguments, in: session, nodes: nodes, destination: .beforeLastRollout)
    case .restoreSecret:
      return try SecretsRestoreCommand(
        arguments, in: session, secrets: SecretOperands(names: values, nodes: nodes))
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
    case .rollback: RollbackCommand.spec.options.excluding([.replaceKey])
    case .restoreSecret: SecretsRestoreCommand.spec.options + [.allNodes]
    }
  }

  /// The options that have no effect, but are accepted because existing scripts may pass them.
  private var ignoredOptions: [OptionSpec] {
    switch self {
    case .startAnew, .recoverSecret:
      [
        .atOnce, .interrupt, .together, .skip, .allowFailed, .reboot, .confirmWithin,
        DeployCommand.Options.allowDowngrade,
      ]
    case .restoreSecret: [DeployCommand.Options.allowDowngrade, DeployCommand.Options.secretsOnly]
    case .install, .remove, .upgrade, .restart, .rollback: []
    }
  }
}
