internal import CommandLineKit

/// The commands of imagegen, in the order of the help. Each section has a directory in `Commands`.
enum AllCommands {
  struct Section {
    let heading: String
    let commands: [any Command.Type]
  }

  static let sections: [Section] = [
    Section(
      heading: "Write profiles and build nodes",
      commands: [
        InitCommand.self, CheckCommand.self, BuildCommand.self, DiffCommand.self, ReviewCommand.self,
        ListCommand.self, PinCommand.self, ImportCommand.self,
      ]),
    Section(
      heading: "Install machines",
      commands: [
        ImageCommand.self, InstallCommand.self, PublishCommand.self, BootCommand.self, ProveCommand.self,
        ServeCommand.self,
      ]),
    Section(
      heading: "Change running nodes",
      commands: [
        DeployCommand.self, RollbackCommand.self, RestartCommand.self, UpgradeCommand.self,
        RemoveCommand.self, EjectCommand.self, DiskCommand.self, PowerCommand.self, LabCommand.self,
      ]),
    Section(
      heading: "Inspect running nodes",
      commands: [
        StatusCommand.self, HistoryCommand.self, LogsCommand.self, SSHCommand.self, ExecCommand.self,
        RunCommand.self,
      ]),
    Section(heading: "Manage secrets", commands: [SecretsCommand.self, OperatorsCommand.self]),
    Section(
      heading: "Inspect units and boots",
      commands: [LintCommand.self, GraphCommand.self, SimulateCommand.self, BringUpCommand.self]),
    Section(
      heading: "Reference and editors",
      commands: [
        ExplainCommand.self, SchemaCommand.self, LSPCommand.self, CompletionsCommand.self, ManCommand.self,
      ]),
  ]

  static let commands: [any Command.Type] = sections.flatMap { $0.commands }

  /// Returns the command with a name such as `build` or `boot list`. An unknown subcommand yields its group.
  static func findCommand(named name: String) -> (any Command.Type)? {
    let words = name.split(separator: " ").map(String.init)
    guard let command = commands.first(where: { $0.spec.name == words.first }) else { return nil }
    guard words.count > 1 else { return command }
    return command.subcommands.first { $0.spec.name == words[1] } ?? command
  }
}
