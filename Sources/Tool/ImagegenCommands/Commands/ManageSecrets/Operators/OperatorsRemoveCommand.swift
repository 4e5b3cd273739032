internal import CommandLineKit
internal import Diagnostics
internal import FleetAccess
internal import SecretKeeping
internal import SecretStore

/// `imagegen operators remove` revokes the key of an operator.
struct OperatorsRemoveCommand: Command {
  static let spec: CommandSpec = .init(
    "remove", summary: "give the secret store a new key, and list what an operator could read",
    operands: [OperatorsCommand.nameOperand],
    options: [OperatorsCommand.fleetOption],
    examples: [.init("imagegen operators remove laptop", "revoke the key of a lost laptop")])

  static let scope: CommandScope = .fleet
  static let commonOptions: CommonOptions = OperatorsCommand.commonOptions

  private let operatorName: String
  private let fleetName: String?

  init(_ arguments: ParsedArguments, in session: Session) {
    operatorName = arguments.operands[0]
    fleetName = arguments.value(of: OperatorsCommand.fleetOption)
  }

  func run(in session: Session) throws -> ExitStatus {
    guard let fleet = try OperatorsCommand.openStore(ofFleet: fleetName, in: session) else {
      return .findings
    }
    let name = try OperatorsCommand.parseOperatorName(operatorName)
    let next = """
      \(name) is no longer an operator, but can read the old values in git's history. End their access to the
      repository, and delete their keys from `access`. Then run `\(fleet.next.rekeyCommand)`, commit, and deploy.
      """
    return try fleet.finish(next: next) { () throws(SecretError) in
      try StoreChange(fleet.store, for: fleet.secrets).remove(operator: name)
    }
  }
}
