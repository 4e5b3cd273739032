internal import CommandLineKit
internal import Diagnostics
internal import Encodings
internal import NetbootPublishing

/// `imagegen boot rollback` publishes the content of an earlier generation again.
struct BootRollbackCommand: Command {
  static let spec: CommandSpec = .init(
    "rollback",
    summary: "publish an earlier generation's content again; nodes keep their install state",
    discussion:
      "Without a generation, it undoes the last change of the images, even if that was a rollback.",
    usage: "[GENERATION] --to DIR",
    operands: [OperandSpec("GENERATION", .optional, help: "number from `boot list`")],
    options: [.pxeDirectory],
    examples: [
      .init("imagegen boot rollback --to /srv/pxe", "roll back to the previous images"),
      .init("imagegen boot rollback 12 --to /srv/pxe", "roll back to those of generation 12"),
    ])

  static let scope: CommandScope = .outside
  static let commonOptions: CommonOptions = BootCommand.commonOptions

  private let location: RootLocation
  /// The generation to return to, or nil to undo the last change of the images.
  private var generation: Int?

  init(_ arguments: ParsedArguments, in session: Session) throws {
    location = try RootLocation(warningAbout: arguments.requirePXEDirectory())
    guard let text = arguments.operands.first else { return }
    guard let generation = Int(text), generation > 0 else {
      throw CommandFailure.usage(
        "\(shellWord(text)) is not the number of a generation",
        help: "run `\(imagegen: .bootList, "--to", shellWord(location.text))` to see them")
    }
    self.generation = generation
  }

  nonisolated(nonsending) func run(in session: Session) async throws -> ExitStatus {
    if let generation {
      let outcome = try await location.open(secrets: session.secrets, jobs: session.jobs).rollBack(
        to: generation)
      location.log(outcome, in: session)
    } else {
      try await location.perform(.rollback, on: [], in: session)
    }
    return .done
  }
}
