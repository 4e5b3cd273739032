internal import CommandLineKit
internal import Diagnostics
internal import NetbootPublishing

/// `imagegen boot retire` removes nodes from a boot server.
struct BootRetireCommand: Command {
  static let spec: CommandSpec = .init(
    "retire", summary: "remove nodes from the boot server, and forget their history",
    usage: "NODE... --to DIR",
    operands: [OperandSpec("NODE", .oneOrMore, help: BootCommand.nodesOperand.help)],
    options: [.pxeDirectory],
    examples: [.init("imagegen boot retire node03 --to /srv/pxe", "serve nothing to node03 any more")])

  static let scope: CommandScope = .outside
  static let commonOptions: CommonOptions = BootCommand.commonOptions

  private let nodeNames: [String]
  private let location: RootLocation

  init(_ arguments: ParsedArguments, in session: Session) throws {
    nodeNames = arguments.operands
    location = try RootLocation(warningAbout: arguments.requirePXEDirectory())
  }

  nonisolated(nonsending) func run(in session: Session) async throws -> ExitStatus {
    try await location.perform(.retire, on: nodeNames, in: session)
    return .done
  }
}
