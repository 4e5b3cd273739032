internal import CommandLineKit

/// `imagegen power` groups the commands that query the BMCs of nodes and switch their machines.
struct PowerCommand: CommandGroup {
  static let spec: CommandSpec = .init(
    "power", summary: "query or control the power of machines through their BMCs",
    examples: [.init("imagegen power reset node01", "restart a machine that hangs")])

  static let scope: CommandScope = .hardware
  static let commonOptions: CommonOptions = .all
  static let subcommands: [any Command.Type] = [
    PowerStatusCommand.self, PowerOnCommand.self, PowerOffCommand.self, PowerResetCommand.self,
  ]

  /// Returns the specification of `power on`, `power off` or `power reset`, with the options that they share.
  static func makeChangeSpec(
    named name: String, summary: String, discussion: String, options: [OptionSpec],
    example: CommandSpec.Example
  ) -> CommandSpec {
    CommandSpec(
      name, summary: summary,
      discussion: discussion
        + " Checks all BMCs before it switches any, shows its plan, and asks at a terminal. It ends when it has read the new states back.",
      operands: [OperandSpec("NODE", .oneOrMore, help: "node name, FLEET/NODE or a fleet")],
      options: options + [

        PowerOptions.pin, PowerOptions.timeout,
        .yes.withHelp("switch without asking"), .dryRun.withHelp("only show the plan"),
      ], examples: [example])
  }
}
