internal import CommandLineKit

/// `imagegen import` groups the commands that write node files.
struct ImportCommand: CommandGroup {
  static let spec: CommandSpec = .init(
    "import", summary: "write node files from tables or from discovered machines",
    discussion:
      "Checks the fleet first, and writes all files or none. A file that exists only gains missing keys.",
    examples: [.init("imagegen import csv delivery.csv profiles/rack", "write a node's file for each row")])

  static let scope: CommandScope = .outside
  static let commonOptions: CommonOptions = [.secrets, .identity, .talk]
  static let subcommands: [any Command.Type] = [ImportCSVCommand.self, ImportDiscoveredCommand.self]
}
