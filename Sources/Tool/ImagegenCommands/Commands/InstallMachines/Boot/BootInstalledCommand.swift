internal import CommandLineKit
internal import Diagnostics
internal import NetbootPublishing

/// `imagegen boot installed` marks nodes as installed, so that they boot from their disks.
struct BootInstalledCommand: Command {
  static let spec: CommandSpec = .init(
    "installed", summary: "mark nodes as installed: they boot from disk",
    usage: "NODE... | --all --to DIR",
    operands: [BootCommand.nodesOperand], options: [BootCommand.allNodesOption, .pxeDirectory],
    examples: [.init("imagegen boot installed node01 --to /srv/pxe", "let node01 boot from its disk")])

  static let scope: CommandScope = .outside
  static let commonOptions: CommonOptions = BootCommand.commonOptions

  /// The nodes to mark. If there are none, all are marked.
  private let nodeNames: [String]
  private let location: RootLocation

  init(_ arguments: ParsedArguments, in session: Session) throws {
    try arguments.requireNodesOrAll()
    nodeNames = arguments.operands
    location = try RootLocation(warningAbout: arguments.requirePXEDirectory())
  }

  nonisolated(nonsending) func run(in session: Session) async throws -> ExitStatus {
    try await location.perform(.installed, on: nodeNames, in: session)
    return .done
  }
}
