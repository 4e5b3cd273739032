internal import CommandLineKit

/// `imagegen disk` groups the commands for the disks of a running node.
struct DiskCommand: CommandGroup {
  static let spec: CommandSpec = .init(
    "disk", summary: "manage the disks of a running node",
    examples: [.init("imagegen disk replace node01 /dev/sdb", "put a new disk into the mirror of node01")])

  static let scope: CommandScope = .outside
  static let commonOptions: CommonOptions = .all
  static let subcommands: [any Command.Type] = [DiskReplaceCommand.self]
}
