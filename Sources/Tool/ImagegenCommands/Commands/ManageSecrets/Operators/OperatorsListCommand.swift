internal import CommandLineKit
internal import Diagnostics
internal import Encodings
internal import SecretStore

/// `imagegen operators list` shows who can open the secret store.
struct OperatorsListCommand: Command {
  static let spec: CommandSpec = .init(
    "list", summary: "show who can open the secret store", options: [OperatorsCommand.fleetOption],
    examples: [
      .init("imagegen operators list --fleet unibus", "show who can open the secret store of unibus")
    ])

  static let scope: CommandScope = .fleet
  static let commonOptions: CommonOptions = OperatorsCommand.commonOptions

  private let fleetName: String?

  init(_ arguments: ParsedArguments, in session: Session) {
    fleetName = arguments.value(of: OperatorsCommand.fleetOption)
  }

  func run(in session: Session) throws -> ExitStatus {
    guard let fleet = try OperatorsCommand.openStore(ofFleet: fleetName, in: session) else {
      return .findings
    }
    if !fleet.store.isSealed {
      session.tell("\(fleet.store.path) is not encrypted, so it has no operators")
    }
    let operators = try fleet.attempt { () throws(SecretError) in try Operators(of: fleet.store) }.current
    let values = operators.map {
      JSONValue.object(["name": .string("\($0.name)"), "key": .string("\($0.key)")])
    }
    return try fleet.answer(
      Array(TextTable.text(operators.map { ["\($0.name)", $0.key.fingerprint] }).utf8),
      json: .init("operators", .array(values)))
  }
}
