internal import CommandLineKit
internal import Diagnostics
internal import LanguageServer

extension Command {
  /// In the order of the help.
  static let all: [Command] =
    building.headed("Write profiles and build nodes") + machines.headed("Install machines")
    + changing.headed("Change running nodes") + looking.headed("Inspect running nodes")
    + keeping.headed("Manage secrets") + units.headed("Inspect units and boots")
    + reference.headed("Reference and editors")

  private static var building: [Command] {
    [
      Command(ToolTable.initialize, .profiles, reads: [.project, .quiet], waiting: InitCommand.run),
      Command(
        ToolTable.check, .profiles, reads: [.project, .talk], formats: ["sarif", "github", "junit"],
        CheckCommand.run),
      Command(ToolTable.build, .fleet, reads: .all, waiting: BuildCommand.run),
      Command(ToolTable.diff, .fleet, reads: [.project, .identity, .findings], DiffCommand.run),
      Command(
        ReviewCommand.spec, .profiles, reads: [.jobs, .format, .quiet], formats: ["markdown"],
        waiting: ReviewCommand.run),
      Command(ToolTable.list, .profiles, reads: [.profiles, .findings], ListCommand.run),
      Command(ToolTable.pin, .profiles, reads: [.project, .talk], PinCommand.run),
      Command(ImportCommand.spec, .outside, reads: [.secrets, .identity, .talk], waiting: ImportCommand.run),
    ]
  }

  private static var machines: [Command] {
    [
      Command(
        ImageCommand.spec, .outside, reads: .all, formats: ImageCommand.formats, waiting: ImageCommand.run),
      Command(ToolTable.install, .fleet, reads: .all, waiting: RackCommand.run),
      Command(ToolTable.publish, .outside, reads: [.store, .jobs, .talk], waiting: PublishCommand.run),
      Command(ToolTable.boot, .outside, reads: [.store, .jobs, .talk], waiting: PublishCommand.run),
      Command(ToolTable.prove, .outside, reads: [.store, .jobs, .talk], waiting: ProveCommand.run),
      Command(ToolTable.serve, .outside, reads: [.jobs, .talk], waiting: ServeCommand.run),
    ]
  }

  private static var changing: [Command] {
    [
      ToolTable.deploy, ToolTable.rollback, ToolTable.restart, ToolTable.upgrade, ToolTable.remove,
      ToolTable.eject,
    ].map(
      rollout) + [
        Command(DiskCommand.spec, .outside, reads: .all, waiting: DiskCommand.run),
        Command(PowerTable.spec, .hardware, reads: .all, waiting: PowerCommand.run),
        Command(ToolTable.lab, .lab, reads: [.profiles, .out, .talk], waiting: LabCommand.run),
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
        } + storeChanges
          + [ToolTable.restoreSecret, ToolTable.recoverSecret, ToolTable.adoptNodes].map(rollout),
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
    ]
  }

  private static var units: [Command] {
    [
      Command(
        ToolTable.lint, .profiles, reads: [.project, .talk], formats: ["sarif", "github", "junit"],
        waiting: LintCommand.run),
      Command(
        ToolTable.graph, .fleet, reads: [.profiles, .findings], formats: ["dot", "mermaid", "svg"],
        GraphCommand.run),
      Command(
        ToolTable.simulate, .fleet, reads: [.profiles, .jobs, .findings], formats: ["svg"],
        SimulateCommand.run),
      Command(ToolTable.bringUp, .fleet, reads: [.profiles, .jobs, .findings], waiting: BringUpCommand.run),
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

  private static func rollout(_ spec: CommandSpec) -> Command {
    Command(spec, .fleet, reads: .all, waiting: DeployCommand.run)
  }
}
