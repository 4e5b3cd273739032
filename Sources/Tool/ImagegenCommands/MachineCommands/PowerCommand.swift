internal import CommandLineKit
internal import DiagnosticRendering
internal import Diagnostics
internal import NetbootPublishing
internal import Power

/// `imagegen power` queries the BMCs of nodes and switches their machines.
struct PowerCommand: MachineCommand {
  static let spec: CommandSpec = .init(
    "power", summary: "query or control the power of machines through their BMCs",
    subcommands: [
      CommandSpec(
        "status", summary: "show which machines are on",
        discussion: "Also checks that each BMC accepts its password, and has its node's machine.",
        operands: [OperandSpec("NODE", .any, help: "node name, FLEET/NODE or a fleet; default: all nodes")],
        options: [pinSpec], examples: [.init("imagegen power status", "query all BMCs")]),
      changeSpec(
        "on", summary: "switch machines on", discussion: "Leaves a machine that is on as it is.",
        options: bootSpecs,
        example: .init("imagegen power on node01 --yes", "switch node01 on")),
      changeSpec(
        "off", summary: "shut machines down",
        discussion:
          "Asks each system to shut down, and fails if it has not. Quorum groups keep their majority.",
        options: [OptionSpec("hard", help: "cut the power without a clean shutdown"), interruptSpec],
        example: .init("imagegen power off node01", "show the plan, and ask")),
      changeSpec(
        "reset", summary: "reset machines without a clean shutdown",
        discussion:
          "Switches a machine on that is off. With --boot, it cuts the power first. Quorum groups keep their majority.",
        options: bootSpecs + [OptionSpec("hard", help: "cut the power, then switch it on"), interruptSpec],
        example: .init(
          "imagegen power reset node01 --boot network --from /srv/pxe", "boot node01 from the network")),
    ],
    examples: [.init("imagegen power reset node01", "restart a machine that hangs")])

  private static let pinSpec: OptionSpec = .init(
    "pin", .many("NODE=FINGERPRINT"), help: "trust the key of a node's Redfish BMC if it is this sha256//…")
  private static let interruptSpec: OptionSpec = .init(
    "interrupt", .many("GROUP"), help: "allow this quorum group to lose its majority")
  private static let bootSpecs: [OptionSpec] = [
    OptionSpec(
      "boot", .choice(BootDevice.allCases.map(\.rawValue)),
      help: "device for this start; network needs --from"),
    OptionSpec(
      "from", .one("ROOT"),
      help: "PXE directory, as DIR or [USER@]HOST:DIR; the plan shows what it would wipe"),
  ]

  /// Returns the specification of `power on`, `power off` or `power reset`, with the options that they share.
  private static func changeSpec(
    _ name: String, summary: String, discussion: String, options: [OptionSpec], example: CommandSpec.Example
  ) -> CommandSpec {
    CommandSpec(
      name, summary: summary,
      discussion: discussion
        + " Checks all BMCs before it switches any, shows its plan, and asks at a terminal. It ends when it has read the new states back.",
      operands: [OperandSpec("NODE", .oneOrMore, help: "node name, FLEET/NODE or a fleet")],
      options: options + [
        pinSpec,
        OptionSpec(
          "timeout", .one("TIME"), standard: "\(BMCSurvey.seconds)",
          help: "timeout for each step of a machine, in seconds or with a unit"),
        .yes(help: "switch without asking"), .dryRun(help: "only show the plan"),
      ], examples: [example])
  }

  let nodeNames: [String]
  /// The requested change, which is nil for `power status`.
  let change: PowerChange?
  let bootRoot: RootLocation?
  let timeoutInSeconds: Int
  let pins: [BMCPin]
  let interruptedGroups: [String]
  let consent: ConsentOptions
  /// The arguments that repeat this command, without the pins.
  let repeatedArguments: [String]

  init(_ session: Session) throws {
    let arguments = session.arguments
    let device = arguments.value("boot").flatMap(BootDevice.init)
    let isHard = arguments.flag("hard")
    nodeNames = arguments.operands
    change =
      switch OfferedCommand.Verb(rawValue: arguments.verb) {
      case .powerOn: .on(from: device)
      case .powerOff: .off(isHard: isHard)
      case .powerReset: device != nil || isHard ? .powerCycle(from: device) : .reset
      default: nil
      }
    bootRoot = try arguments.value("from").map { try RootLocation($0) }
    if device == .network, bootRoot == nil {
      throw CommandFailure.usage(
        "--boot network needs --from: a machine that is armed there wipes its disks",
        help: "add --from with the PXE directory, as DIR or [USER@]HOST:DIR")
    }
    timeoutInSeconds = change == nil ? BMCSurvey.seconds : try arguments.timeoutInSeconds()
    pins = try arguments.values("pin").map { text in
      if let pin = BMCPin(text) { return pin }
      throw CommandFailure.usage(
        "--pin needs NODE=sha256//…, not \(text)",
        help: "run `\(imagegen: .powerStatus)`, which prints the keys")
    }
    interruptedGroups = arguments.values("interrupt")
    consent = ConsentOptions(arguments, mayAsk: session.format == .text)
    repeatedArguments =
      arguments.operands + arguments.words(of: "boot", "from", "interrupt", "timeout")
      + arguments.givenFlags("hard") + consent.repeatedArguments
  }

  nonisolated(nonsending) func run(in session: Session) async throws -> ExitStatus {
    let runner = try PowerRunner(options: self, session: session)
    if !runner.report.hasErrors { try runner.loadMachines() }
    if !runner.report.hasErrors {
      let survey = try await runner.queryMachines()
      if let change {
        try await runner.apply(change, to: survey)
      } else {
        try runner.printStates()
      }
    }
    return try runner.printResult()
  }
}
