internal import Bundles
internal import InstallerCalls

/// A command with its operands and options.
///
/// To add a command, name and describe it in `CommandName`, add a case here, and write its job in `Jobs`.
indirect enum InstallerCommand {
  case verify(InstallOptions)
  case check(InstallOptions)
  case plan(InstallOptions, alsoChecks: Bool)
  case missing
  case stage(InstallOptions)
  case install(InstallOptions, ActivationOptions)
  case confirm(release: String)
  case secrets(directory: String, ActivationOptions)
  case rollback(RollbackOptions, ActivationOptions)
  case releases
  case upgrade
  case restart(units: [String], ActivationOptions)
  case beginRestore(names: [String])
  case finishRestore(names: [String])
  case fill(paths: [String])
  case view(release: String, layersDirectory: String?)
  case probe(definitions: [String])
  /// Takes or renews the lease, or ends it if `seconds` is `nil`.
  case hold(rolloutID: String, seconds: Int?)
  case status
  case attest
  case blank(secretPaths: [String])
  case recover(ActivationOptions)
  case collectGarbage
  case depart(DeparturePlan.Kind, isDryRun: Bool, ActivationOptions)
  case loadKernel(path: String, initrd: String, commandLine: String)
  case startKernel
  case health(HealthOptions)
  case firstBoot(FirstBootCommand, FirstBootOptions)

  /// Creates a command from its arguments, and throws a usage error if an operand or a required option is wrong.
  init(_ name: CommandName, arguments: ParsedArguments) throws(InstallerError) {
    let operands = arguments.operands
    try arguments.validateOperands(for: name)
    switch name {
    case .verify: self = .verify(arguments.install)
    case .check: self = .check(arguments.install)
    case .plan: self = .plan(arguments.install, alsoChecks: arguments.alsoChecks)
    case .missing: self = .missing
    case .stage: self = .stage(arguments.install)
    case .install: self = .install(arguments.install, arguments.activation)
    case .confirm: self = .confirm(release: operands[0])
    case .secrets:
      guard let directory = arguments.install.secretsDirectory else {
        throw InstallerError(.usage, "secrets needs --from DIR")
      }
      self = .secrets(directory: directory, arguments.activation)
    case .rollback: self = .rollback(arguments.rollback, arguments.activation)
    case .releases: self = .releases
    case .upgrade: self = .upgrade
    case .restart: self = .restart(units: operands, arguments.activation)
    case .restore: self = .beginRestore(names: operands)
    case .restored: self = .finishRestore(names: operands)
    case .fill: self = .fill(paths: operands)
    case .view: self = .view(release: operands[0], layersDirectory: arguments.layersDirectory)
    case .probe: self = .probe(definitions: operands)
    case .hold:
      self = .hold(rolloutID: arguments.endedRolloutID ?? operands[0], seconds: arguments.leaseSeconds)
    case .status: self = .status
    case .attest: self = .attest
    case .blank: self = .blank(secretPaths: operands)
    case .recover: self = .recover(arguments.activation)
    case .gc: self = .collectGarbage
    case .remove: self = .depart(.remove, isDryRun: arguments.isDryRun, arguments.activation)
    case .eject: self = .depart(.eject, isDryRun: arguments.isDryRun, arguments.activation)
    case .kexec where operands == ["start"]: self = .startKernel
    case .kexec: self = .loadKernel(path: operands[0], initrd: operands[1], commandLine: operands[2])
    case .detect: self = .firstBoot(.detect, arguments.firstBoot)
    case .health where operands.isEmpty: self = .health(arguments.health)
    case .health: self = .firstBoot(.health, arguments.firstBoot)
    case .join: self = .firstBoot(.join, arguments.firstBoot)
    case .bootstrap: self = .firstBoot(.bootstrap, arguments.firstBoot)
    case .setup: self = .firstBoot(.setup, arguments.firstBoot)
    case .clusterHealth: self = .firstBoot(.clusterHealth, arguments.firstBoot)
    }
  }

  /// Runs the command's job and returns the exit status. A job that returns no status succeeds unless it throws.
  func run(in context: InstallerContext) throws(InstallerError) -> Int32 {
    var status = ExitCode.done
    switch self {
    case .verify(let options): status = try VerifyJob(context: context, options: options).run()
    case .check(let options): status = try CheckJob(context: context, options: options).run()
    case .plan(let options, let alsoChecks):
      status = try PlanJob(context: context, options: options, alsoChecks: alsoChecks).run()
    case .missing: try MissingContentJob(context: context).run()
    case .stage(let options): status = try StageJob(context: context, options: options).run()
    case .install(let options, let activation):
      status = try InstallJob(context: context, options: options, activationOptions: activation).run()
    case .confirm(let release): status = try ConfirmJob(context: context, releaseID: release).run()
    case .secrets(let directory, let activation):
      status = try SecretsJob(context: context, directory: directory, activationOptions: activation).run()
    case .rollback(let options, let activation):
      status = try RollbackJob(context: context, options: options, activationOptions: activation).run()
    case .releases: try ListReleasesJob(context: context).run()
    case .upgrade: status = try UpgradeJob(context: context).run()
    case .restart(let units, let activation):
      status = try RestartJob(context: context, units: units, activationOptions: activation).run()
    case .beginRestore(let names): status = try RestoreJob(context: context, names: names).begin()
    case .finishRestore(let names): status = try RestoreJob(context: context, names: names).finish()
    case .fill(let paths): try FillJob(context: context, paths: paths).run()
    case .view(let release, let layers):
      try ViewJob(context: context, releaseID: release, layersDirectory: layers).run()
    case .hold(let rolloutID, let seconds):
      try HoldJob(context: context, rolloutID: rolloutID, seconds: seconds).run()
    case .status: try StatusJob(context: context).run()
    case .attest: status = try AttestJob(context: context).run()
    case .blank(let paths):
      var redactor = SecretRedactor(tree: context.tree, secretPaths: paths)
      try redactor.redactStandardInput(isJournal: context.options.isJSON) { context.console.writeOutput($0) }
    case .recover(let activation):
      status = try RecoverJob(context: context, activationOptions: activation).run()
    case .collectGarbage: status = try GarbageCollectionJob(context: context).run()
    case .depart(let kind, let isDryRun, let activation):
      let job = DepartureJob(context: context, kind: kind, isDryRun: isDryRun, activationOptions: activation)
      status = try job.run()
    case .loadKernel(let path, let initrd, let commandLine):
      try KexecJob(context: context).loadKernel(at: path, initrd: initrd, commandLine: commandLine)
    case .startKernel: try KexecJob(context: context).startKernel()

    // These commands have exit statuses of their own.
    case .probe(let definitions):
      return ReleaseProbes.run(definitions, in: context.tree, console: context.console)
    case .health(let options): return HealthJob(context: context, options: options).run()
    case .firstBoot(let command, let options):
      return FirstBootRun(context: context, options: options).run(command)
    }
    return status.rawValue
  }
}
