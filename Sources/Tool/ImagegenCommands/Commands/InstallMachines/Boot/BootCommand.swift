internal import CommandLineKit

/// `imagegen boot` groups the commands that decide what the machines of a boot server boot next.
struct BootCommand: CommandGroup {
  static let spec: CommandSpec = .init(
    "boot", summary: "decide what the machines of a boot server boot next",
    discussion:
      "Works on a PXE directory that `imagegen publish` has written. Each change is a new generation of it.",
    examples: [
      .init("imagegen boot arm node01 --to /srv/pxe", "allow node01 to be installed"),
      .init("imagegen boot list --to /srv/pxe", "show the state of each machine"),
    ])

  static let scope: CommandScope = .outside
  static let commonOptions: CommonOptions = [.store, .jobs, .talk]
  static let subcommands: [any Command.Type] = [
    BootListCommand.self, BootArmCommand.self, BootDisarmCommand.self, BootInstalledCommand.self,
    BootReportsCommand.self, BootRetireCommand.self, BootRollbackCommand.self, BootCollectCommand.self,
    BootReceiveCommand.self,
  ]

  static let nodesOperand: OperandSpec = .init("NODE", .any, help: "node name, FLEET/NODE, or a fleet's name")
  static let allNodesOption: OptionSpec = .allNodes.withHelp("all nodes of the boot server")
}
