internal import CommandLineKit
internal import Diagnostics
internal import Power

/// `imagegen power on` switches machines on.
struct PowerOnCommand: Command {
  static let spec: CommandSpec = PowerCommand.makeChangeSpec(
    named: "on", summary: "switch machines on", discussion: "Leaves a machine that is on as it is.",
    options: [PowerOptions.boot, PowerOptions.from],
    example: .init("imagegen power on node01 --yes", "switch node01 on"))

  static let scope: CommandScope = .hardware
  static let commonOptions: CommonOptions = .all

  private let options: PowerOptions

  init(_ arguments: ParsedArguments, in session: Session) throws {
    options = try PowerOptions(arguments, in: session) { device, _ in .on(from: device) }
  }

  nonisolated(nonsending) func run(in session: Session) async throws -> ExitStatus {
    try await PowerRunner.run(with: options, in: session)
  }
}
