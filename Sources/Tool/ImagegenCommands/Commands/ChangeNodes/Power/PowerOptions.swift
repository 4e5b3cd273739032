internal import CommandLineKit
internal import DiagnosticRendering
internal import Diagnostics
internal import NetbootPublishing
internal import Power

/// The options that the commands of `power` share.
struct PowerOptions {
  static let pin: OptionSpec = .pin.withHelp("trust the key of a node's Redfish BMC if it is this sha256//…")
  static let interrupt: OptionSpec = .interrupt.withHelp("allow this quorum group to lose its majority")
  static let hard: OptionSpec = .init("hard", help: "cut the power without a clean shutdown")
  static let boot: OptionSpec = .init(
    "boot", .choice(BootDevice.allCases.map(\.rawValue)),
    help: "device for this start; network needs --from")
  static let from: OptionSpec = .init(
    "from", .one("ROOT"),
    help: "PXE directory, as DIR or [USER@]HOST:DIR; the plan shows what it would wipe")
  static let timeout: OptionSpec = .init(
    "timeout", .one("TIME"), defaultValue: "\(BMCSurvey.seconds)",
    help: "timeout for each step of a machine, in seconds or with a unit")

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

  /// Reads and validates the options.
  ///
  /// - Parameter chooseChange: Returns the command's change for the values of `--boot` and `--hard`.
  init(
    _ arguments: ParsedArguments, in session: Session,
    chooseChange: (_ device: BootDevice?, _ isHard: Bool) -> PowerChange?
  ) throws {
    let device = arguments.value(of: Self.boot).flatMap(BootDevice.init)
    nodeNames = arguments.operands
    change = chooseChange(device, arguments.contains(Self.hard))
    bootRoot = try arguments.value(of: Self.from).map { try RootLocation($0) }
    if device == .network, bootRoot == nil {
      throw CommandFailure.usage(
        "--boot network needs --from: a machine that is armed there wipes its disks",
        help: "add --from with the PXE directory, as DIR or [USER@]HOST:DIR")
    }
    timeoutInSeconds =
      change == nil ? BMCSurvey.seconds : try arguments.parseTimeoutInSeconds(of: Self.timeout)
    pins = try arguments.values(of: Self.pin).map { text in
      if let pin = BMCPin(text) { return pin }
      throw CommandFailure.usage(
        "--pin needs NODE=sha256//…, not \(text)",
        help: "run `\(imagegen: .powerStatus)`, which prints the keys")
    }
    interruptedGroups = arguments.values(of: Self.interrupt)
    consent = ConsentOptions(arguments, mayAsk: session.format == .text)
    repeatedArguments =
      arguments.operands
      + arguments.repeatedArguments(for: Self.boot, Self.from, Self.interrupt, Self.timeout, Self.hard)
      + consent.repeatedArguments
  }
}
