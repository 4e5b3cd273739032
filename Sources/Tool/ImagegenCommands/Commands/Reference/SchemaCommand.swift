internal import CommandLineKit
internal import Diagnostics
internal import Encodings
internal import Profiles

/// `imagegen schema` prints the JSON Schema of profiles.
struct SchemaCommand: Command {
  static let spec: CommandSpec = .init(
    "schema", summary: "print the JSON Schema of profiles",
    examples: [
      .init("imagegen schema > profiles/imagegen.schema.json", "let editors validate and complete profiles")
    ]
  )

  static let scope: CommandScope = .profiles
  static let commonOptions: CommonOptions = []

  init(_ arguments: ParsedArguments, in session: Session) {}

  func run(in session: Session) throws -> ExitStatus {
    try Console.print(JSONSchema.document.pretty)
    return .done
  }
}
