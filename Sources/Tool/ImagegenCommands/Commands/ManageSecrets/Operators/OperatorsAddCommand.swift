internal import CommandLineKit
internal import Diagnostics
internal import Encodings
internal import FleetAccess
internal import FleetModel
internal import Host
internal import SecretKeeping
internal import SecretStore

/// `imagegen operators add` lets a public key open the secret store.
struct OperatorsAddCommand: Command {
  static let spec: CommandSpec = .init(
    "add", summary: "let a key open the secret store; the first one, your own, encrypts it",
    operands: [
      OperatorsCommand.nameOperand,
      OperandSpec(
        "FILE", .one,
        help: "their public key, of ssh-ed25519, ssh-rsa, age or one of its plugins; - for standard input"
      ),
    ], options: [OperatorsCommand.fleetOption],
    examples: [
      .init(
        "imagegen operators add laptop ~/.ssh/id_ed25519.pub", "encrypt the secret store for your own key"
      )
    ])

  static let scope: CommandScope = .fleet
  static let commonOptions: CommonOptions = OperatorsCommand.commonOptions

  private let operatorName: String
  private let keyPath: String
  private let fleetName: String?
  private let fleetArguments: [String]

  init(_ arguments: ParsedArguments, in session: Session) {
    operatorName = arguments.operands[0]
    keyPath = arguments.operands[1]
    fleetName = arguments.value(of: OperatorsCommand.fleetOption)
    fleetArguments = arguments.repeatedArguments(for: OperatorsCommand.fleetOption)
  }

  func run(in session: Session) throws -> ExitStatus {
    guard let fleet = try OperatorsCommand.openStore(ofFleet: fleetName, in: session) else {
      return .findings
    }
    let name = try OperatorsCommand.parseOperatorName(operatorName, help: suggestOperandOrder())
    let bytes: [UInt8]
    do throws(HostError) {
      bytes = try StoreSession.readInput(at: keyPath, namedBy: "the last operand", limit: 1 << 16)
    } catch {
      throw CommandFailure(
        status: .environment, message: error.message,
        help: "name a file that has the public key, or pipe the key into the command and name -")
    }
    let next =
      fleet.store.isSealed
      ? "" : "; `\(fleet.next.command(.build))` takes the plain secrets out of the results"
    return try fleet.finish(next: "\(name) is an operator\(next)") {
      () throws(SecretError) in
      try StoreChange(fleet.store, for: fleet.secrets).add(
        operator: name, key: OperatorKey(bytes, of: keyPath))
    }
  }

  /// Returns a help line if the file was typed before the name. Any other word is not repeated, as it may be a key.
  private func suggestOperandOrder() -> String? {
    let (file, name) = (operatorName, keyPath)
    guard Name(name) != nil, file == "-" || (try? HostFile.status(file)) != nil else { return nil }
    let words = ([name, file] + fleetArguments).map(shellWord)
    return "change the order of the operands: `\(imagegen: .operatorsAdd, words.joined(separator: " "))`"
  }
}
