internal import CommandLineKit
internal import Diagnostics
internal import NetbootPublishing

/// `imagegen boot disarm` cancels the pending installation of nodes.
struct BootDisarmCommand: Command {
  static let spec: CommandSpec = .init(
    "disarm", summary: "cancel the pending installation of nodes",
    discussion: """
      A node then boots what it did before it was armed. An installed node that is named and is not armed boots \
      the image instead of its disk, until `boot installed`.
      """,
    usage: "NODE... | --all --to DIR",
    operands: [BootCommand.nodesOperand], options: [BootCommand.allNodesOption, .pxeDirectory],
    examples: [.init("imagegen boot disarm --all --to /srv/pxe", "cancel all pending installations")])

  static let scope: CommandScope = .outside
  static let commonOptions: CommonOptions = BootCommand.commonOptions

  /// The nodes to disarm. If there are none, all are disarmed.
  private let nodeNames: [String]
  private let location: RootLocation

  init(_ arguments: ParsedArguments, in session: Session) throws {
    try arguments.requireNodesOrAll()
    nodeNames = arguments.operands
    location = try RootLocation(warningAbout: arguments.requirePXEDirectory())
  }

  nonisolated(nonsending) func run(in session: Session) async throws -> ExitStatus {
    try await location.perform(.disarm, on: nodeNames, in: session)
    return .done
  }
}
