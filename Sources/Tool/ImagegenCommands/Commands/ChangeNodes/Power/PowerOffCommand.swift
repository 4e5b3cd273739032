internal import CommandLineKit
internal import Diagnostics
internal import Power

/// `imagegen power off` shuts machines down.
struct PowerOffCommand: Command {
  static let spec: CommandSpec = PowerCommand.makeChangeSpec(
    named: "off", summary: "shut machines down",
    discussion:
      "Asks each system to shut down, and fails if it has not. Quorum groups keep their majority.",
    options: [PowerOptions.hard, PowerOptions.interrupt],
    example: .init("imagegen power off node01", "show the plan, and ask"))

  static let scope: CommandScope = .hardware
  static let commonOptions: CommonOptions = .all

  private let options: PowerOptions

  init(_ arguments: ParsedArguments, in session: Session) throws {
    options = try PowerOptions(arguments, in: session) { _, isHard in .off(isHard: isHard) }
  }

  nonisolated(nonsending) func run(in session: Session) async throws -> ExitStatus {
    try await PowerRunner.run(with: options, in: session)
  }
}
