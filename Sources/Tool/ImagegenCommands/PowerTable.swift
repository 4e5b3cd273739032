internal import CommandLineKit
internal import Power

/// How `imagegen power` is typed.
enum PowerTable {
  static let spec: CommandSpec = CommandSpec(
    "power", summary: "query or control the power of machines through their BMCs",
    subcommands: [
      CommandSpec(
        "status", summary: "show which machines are on",
        discussion: "Also checks that each BMC accepts its password, and has its node's machine.",
        operands: [OperandSpec("NODE", .any, help: "node name, FLEET/NODE or a fleet; default: all nodes")],
        options: [pin], examples: [.init("imagegen power status", "query all BMCs")]),
      change(
        "on", summary: "switch machines on", "Leaves a machine that is on as it is.", options: boot,
        example: .init("imagegen power on node01 --yes", "switch node01 on")),
      change(
        "off", summary: "shut machines down",
        "Asks each system to shut down, and fails if it has not. Quorum groups keep their majority.",
        options: [OptionSpec("hard", help: "cut the power without a clean shutdown"), interrupt],
        example: .init("imagegen power off node01", "show the plan, and ask")),
      change(
        "reset", summary: "reset machines without a clean shutdown",
        "Switches a machine on that is off. With --boot, it cuts the power first. Quorum groups keep their majority.",
        options: boot + [OptionSpec("hard", help: "cut the power, then switch it on"), interrupt],
        example: .init(
          "imagegen power reset node01 --boot network --from /srv/pxe", "boot node01 from the network")),
    ],
    examples: [.init("imagegen power reset node01", "restart a machine that hangs")])

  private static let pin: OptionSpec = OptionSpec(
    "pin", .many("NODE=FINGERPRINT"), help: "trust the key of a node's Redfish BMC if it is this sha256//…")
  private static let interrupt: OptionSpec = OptionSpec(
    "interrupt", .many("GROUP"), help: "allow this quorum group to lose its majority")
  private static let boot: [OptionSpec] = [
    OptionSpec(
      "boot", .choice(BootDevice.allCases.map(\.rawValue)),
      help: "device for this start; network needs --from"),
    OptionSpec(
      "from", .one("ROOT"),
      help: "PXE directory, as DIR or [USER@]HOST:DIR; the plan shows what it would wipe"),
  ]

  private static func change(
    _ name: String, summary: String, _ discussion: String, options: [OptionSpec], example: CommandSpec.Example
  ) -> CommandSpec {
    CommandSpec(
      name, summary: summary,
      discussion: discussion
        + " Checks all BMCs before it switches any, shows its plan, and asks at a terminal. It ends when it has read the new states back.",
      operands: [OperandSpec("NODE", .oneOrMore, help: "node name, FLEET/NODE or a fleet")],
      options: options + [
        pin,
        OptionSpec(
          "timeout", .one("TIME"), standard: "\(BMCSurvey.seconds)",
          help: "timeout for each step of a machine, in seconds or with a unit"),
        OptionSpec("yes", help: "switch without asking"), OptionSpec("dry-run", help: "only show the plan"),
      ], examples: [example])
  }
}
