internal import CommandLineKit
internal import Diagnostics
internal import NetbootPublishing

/// `imagegen boot collect` deletes the files that no recent generation needs.
struct BootCollectCommand: Command {
  static let spec: CommandSpec = .init(
    "collect", summary: "delete files that no generation of the last ten, or of the last day, needs",
    usage: "--to DIR", options: [.pxeDirectory],
    examples: [.init("imagegen boot collect --to /srv/pxe", "free the space of old generations")])

  static let scope: CommandScope = .outside
  static let commonOptions: CommonOptions = BootCommand.commonOptions

  private let location: RootLocation

  init(_ arguments: ParsedArguments, in session: Session) throws {
    location = try RootLocation(warningAbout: arguments.requirePXEDirectory())
  }

  nonisolated(nonsending) func run(in session: Session) async throws -> ExitStatus {
    try await location.perform(.collect, on: [], in: session)
    return .done
  }
}
