internal import CommandLineKit
internal import Diagnostics
internal import SecretKeeping
internal import SecretStore

/// `imagegen secrets accept` keeps secrets that a former operator knows, and silences the warning about them.
struct SecretsAcceptCommand: Command {
  static let spec: CommandSpec = .init(
    "accept", summary: "keep a secret without rotating it, and silence the warning",
    discussion:
      "This applies to the operators who have left so far. The warning returns when another operator leaves.",
    operands: [
      OperandSpec("NAME", .oneOrMore, help: "as the help of CE058 names it; with several fleets, FLEET/NAME")
    ],
    examples: [.init("imagegen secrets accept shop/data-key", "keep a key that encrypts data")])

  static let scope: CommandScope = .fleet
  static let commonOptions: CommonOptions = SecretsCommand.commonOptions

  private let names: [String]
  private let fleetName: String?

  init(_ arguments: ParsedArguments, in session: Session) throws {
    names = arguments.operands.map { StoreSession.splitName($0).name }
    let several: CommandFailure = .usage(
      "secrets accept cannot be used with several fleets", help: "name one fleet at a time")
    fleetName = try StoreSession.findFleetName(in: arguments.operands, ifSeveral: several)
  }

  func run(in session: Session) throws -> ExitStatus {
    guard let fleet = try StoreSession(session, fleet: fleetName, naming: "FLEET/NAME") else {
      return .findings
    }
    return try fleet.finish(next: nil) { () throws(SecretError) in
      try StoreChange(fleet.store, for: fleet.secrets).accept(names)
    }
  }
}
