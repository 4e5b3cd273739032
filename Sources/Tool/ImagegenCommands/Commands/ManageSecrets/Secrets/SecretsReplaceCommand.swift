internal import CommandLineKit
internal import Diagnostics
internal import SecretKeeping
internal import SecretStore

/// `imagegen secrets replace` generates a new value for a secret.
struct SecretsReplaceCommand: Command {
  static let spec: CommandSpec = .init(
    "replace", summary: "rotate a secret: generate a new value", usage: "NAME",
    operands: [SecretSelection.operand],
    options: [SecretSelection.node, SecretSelection.yes],
    examples: [
      .init("imagegen secrets replace db-password", "generate another password, for the next deploy")
    ])

  static let scope: CommandScope = .fleet
  static let commonOptions: CommonOptions = SecretsCommand.commonOptions

  private let selection: SecretSelection
  private let consent: ConsentOptions

  init(_ arguments: ParsedArguments, in session: Session) throws {
    selection = try SecretSelection(arguments)
    consent = ConsentOptions(arguments)
  }

  func run(in session: Session) throws -> ExitStatus {
    guard let fleet = try selection.openStore(in: session) else { return .findings }
    let values = try selection.findValues(in: fleet)
    let completion = try fleet.makeCompletion()
    try fleet.confirmReplacement(of: values[0], consent: consent)
    return try fleet.finish(next: nil, delivery: fleet.suggestDelivery(of: values[0])) {
      () throws(SecretError) in
      try completion.replace(values)
    }
  }
}
