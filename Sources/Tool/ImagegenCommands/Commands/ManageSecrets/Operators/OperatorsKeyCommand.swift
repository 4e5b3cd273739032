internal import CommandLineKit
internal import Diagnostics
internal import Encodings
internal import SecretStore

/// `imagegen operators key` prints the key of the secret store.
struct OperatorsKeyCommand: Command {
  static let spec: CommandSpec = .init(
    "key", summary: "print the secret store's key, for $IMAGEGEN_STORE_KEY in CI",
    options: [OperatorsCommand.fleetOption],
    examples: [.init("imagegen operators key", "print it, to paste it into a secret variable")])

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
    let store = fleet.store
    guard store.isSealed else {
      throw CommandFailure(
        status: .findings, message: "\(store.path) is not encrypted, so it has no key",
        help: "run `\(imagegen: .operatorsAdd, "NAME", "PUBLIC-KEY-FILE")` first")
    }
    let key = try fleet.attempt(store.currentKey)
    return try fleet.answer(Array(key.utf8) + [10], json: .init("key", .string(key)))
  }
}
