internal import CommandLineKit
internal import Diagnostics
internal import Power

/// `imagegen power reset` resets machines without a clean shutdown.
struct PowerResetCommand: Command {
  static let spec: CommandSpec = PowerCommand.makeChangeSpec(
    named: "reset", summary: "reset machines without a clean shutdown",
    discussion:
      "Switches a machine on that is off. With --boot, it cuts the power first. Quorum groups keep their majority.",
    options: [
      PowerOptions.boot, PowerOptions.from, PowerOptions.hard.withHelp("cut the power, then switch it on"),
      PowerOptions.interrupt,
    ],
    example: .init(
      "imagegen power reset node01 --boot network --from /srv/pxe", "boot node01 from the network"))

  static let scope: CommandScope = .hardware
  static let commonOptions: CommonOptions = .all

  private let options: PowerOptions

  init(_ arguments: ParsedArguments, in session: Session) throws {
    options = try PowerOptions(arguments, in: session) { device, isHard in
      device != nil || isHard ? .powerCycle(from: device) : .reset
    }
  }

  nonisolated(nonsending) func run(in session: Session) async throws -> ExitStatus {
    try await PowerRunner.run(with: options, in: session)
  }
}
