internal import CommandLineKit
internal import Diagnostics

/// `imagegen power status` shows which machines are on.
struct PowerStatusCommand: Command {
  static let spec: CommandSpec = .init(
    "status", summary: "show which machines are on",
    discussion: "Also checks that each BMC accepts its password, and has its node's machine.",
    operands: [OperandSpec("NODE", .any, help: "node name, FLEET/NODE or a fleet; default: all nodes")],
    options: [PowerOptions.pin], examples: [.init("imagegen power status", "query all BMCs")])

  static let scope: CommandScope = .hardware
  static let commonOptions: CommonOptions = .all

  private let options: PowerOptions

  init(_ arguments: ParsedArguments, in session: Session) throws {
    options = try PowerOptions(arguments, in: session) { _, _ in nil }
  }

  nonisolated(nonsending) func run(in session: Session) async throws -> ExitStatus {
    try await PowerRunner.run(with: options, in: session)
  }
}
