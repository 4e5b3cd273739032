internal import CommandLineKit
internal import Diagnostics
internal import LanguageServer

extension Command {
  /// In the order of the help.
  ///
  /// An async function with a typed error is wrapped in a closure, as Swift 6.3 can crash when it converts one.
  static let all: [Command] =
    building.headed("Write profiles and build nodes") + machines.headed("Install machines")
    + changing.headed("Change running nodes") + looking.headed("Inspect running nodes")
    + keeping.headed("Manage secrets") + units.headed("Inspect units and boots")
    + reference.headed("Reference and editors")

  private static var building: [Command] {
    [
      Command(
        ToolTable.initialize, .profiles, reads: [.project, .quiet], waiting: { try await InitCommand.run($0) }
      ),
      Command(
        ToolTable.check, .profiles, reads: [.project, .talk], formats: ["sarif", "github", "junit"],
        CheckCommand.run),
      Command(ToolTable.build, .fleet, reads: .all, waiting: { try await BuildCommand.run($0) }),
      Command(ToolTable.diff, .fleet, reads: [.project, .identity, .findings], DiffCommand.run),
      Command(
        ReviewCommand.spec, .profiles, reads: [.jobs, .format, .quiet], formats: ["markdown"],
        waiting: { try await ReviewCommand.run($0) }),
      Command(ToolTable.list, .profiles, reads: [.profiles, .findings], ListCommand.run),
      Command(ToolTable.pin, .profiles, reads: [.project, .talk], PinCommand.run),
      Command(
        ImportCommand.spec, .outside, reads: [.secrets, .identity, .talk],
        waiting: { try await ImportCommand.run($0) }),
    ]
  }

  private static var machines: [Command] {
    [
      Command(ImageCommand.spec, .outside, formats: ImageCommand.formats, parsing: { try ImageCommand($0) }),
      Command(InstallCommand.spec, .fleet, parsing: { try InstallCommand.parse($0) }),
      Command(ToolTable.publish, .outside, reads: [.store, .jobs, .talk], waiting: PublishCommand.run),
      Command(ToolTable.boot, .outside, reads: [.store, .jobs, .talk], waiting: PublishCommand.run),
      Command(
        ToolTable.prove, .outside, reads: [.store, .jobs, .talk], waiting: { try await ProveCommand.run($0) }),
      Command(ToolTable.serve, .outside, reads: [.jobs, .talk], waiting: { try await ServeCommand.run($0) }),
    ]
  }

  private static var changing: [Command] {
    [
      Command(
        DeployCommand.spec, .fleet,
        parsing: { session in
          let translation = try LegacyDeploySpelling.translate(session)
          session.note(translation.notes)
          return translation.command
        }),
      Command(RollbackCommand.spec, .fleet, parsing: { try RollbackCommand($0) }),
      Command(RestartCommand.spec, .fleet, parsing: { try RestartCommand($0) }),
      Command(UpgradeCommand.spec, .fleet, parsing: { try UpgradeCommand($0) }),
      Command(RemoveCommand.spec, .fleet, parsing: { try RemoveCommand($0) }),
      Command(EjectCommand.spec, .fleet, parsing: { try EjectCommand($0) }),
      Command(DiskReplaceCommand.spec, .outside, parsing: { try DiskReplaceCommand($0) }),
      Command(PowerCommand.spec, .hardware, parsing: { try PowerCommand($0) }),
      Command(
        ToolTable.lab, .lab, reads: [.profiles, .out, .talk], waiting: { try await LabCommand.run($0) }),
    ]
  }

  private static var looking: [Command] {
    [
      Command(ToolTable.status, .fleet, reads: .all, waiting: StatusCommand.run),
      Command(ToolTable.history, .fleet, reads: [.project, .jobs, .talk], waiting: HistoryCommand.run),
      Command(ToolTable.logs, .fleet, reads: [.project, .jobs, .talk], waiting: LogsCommand.run),
      Command(ToolTable.ssh, .fleet, reads: [.project, .quiet, .color], passing: SSHCommand.run),
      Command(ToolTable.exec, .fleet, reads: [.project, .quiet, .color], passing: ExecCommand.run),
      Command(ToolTable.run, .fleet, reads: [.project, .jobs, .talk], waiting: RunCommand.run),
    ]
  }

  private static var keeping: [Command] {
    [
      Command(
        ToolTable.secrets, .fleet, reads: [.store, .talk],
        subcommands: SecretValueCommand.Action.allCases.map { action in
          Command(ToolTable.spec(of: action), .fleet, reads: [.store, .talk]) {
            session throws(CommandFailure) in
            try SecretValueCommand.run(action, session)
          }
        } + storeChanges,
        SecretsCommand.run),
      Command(ToolTable.operators, .fleet, reads: [.store, .talk], OperatorsCommand.run),
    ]
  }

  private static var storeChanges: [Command] {
    [
      Command(SecretNameCommand.rename, .fleet, reads: [.store, .talk], SecretNameCommand.run),
      Command(SecretNameCommand.remove, .fleet, reads: [.store, .talk], SecretNameCommand.run),
      Command(RekeyCommand.rekey, .fleet, reads: [.store, .talk], RekeyCommand.runRekey),
      Command(RekeyCommand.accept, .fleet, reads: [.store, .talk], RekeyCommand.runAccept),
      Command(SecretsRestoreCommand.spec, .fleet, parsing: { try SecretsRestoreCommand($0) }),
      Command(SecretsRecoverCommand.spec, .fleet, parsing: { try SecretsRecoverCommand($0) }),
      Command(SecretsAdoptCommand.spec, .fleet, parsing: { try SecretsAdoptCommand($0) }),
    ]
  }

  private static var units: [Command] {
    [
      Command(
        ToolTable.lint, .profiles, reads: [.project, .talk], formats: ["sarif", "github", "junit"],
        waiting: { try await LintCommand.run($0) }),
      Command(
        ToolTable.graph, .fleet, reads: [.profiles, .findings], formats: ["dot", "mermaid", "svg"],
        GraphCommand.run),
      Command(
        ToolTable.simulate, .fleet, reads: [.profiles, .jobs, .findings], formats: ["svg"],
        SimulateCommand.run),
      Command(
        ToolTable.bringUp, .fleet, reads: [.profiles, .jobs, .findings],
        waiting: { try await BringUpCommand.run($0) }),
    ]
  }

  private static var reference: [Command] {
    [
      Command(ToolTable.explain, .profiles, reads: .format, ExplainCommand.run),
      Command(ToolTable.schema, .profiles, reads: [], SchemaCommand.run),
      Command(LSPCommand.spec, .profiles, reads: []) { _ throws(CommandFailure) in try EditorServer.run() },
      Command(ToolTable.completions, .profiles, reads: [], CompletionsCommand.run),
      Command(ToolTable.man, .profiles, reads: [], ManCommand.run),
    ]
  }
}
