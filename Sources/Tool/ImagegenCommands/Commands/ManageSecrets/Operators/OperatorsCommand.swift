internal import CommandLineKit
internal import Diagnostics
internal import FleetModel

/// `imagegen operators` groups the commands that decide who can open a fleet's secret store.
struct OperatorsCommand: CommandGroup {
  static let fleetOption: OptionSpec = .fleet.withHelp("the fleet; default: the only one")
  static let nameOperand: OperandSpec = .init("NAME", .one, help: "the operator")

  static let spec: CommandSpec = .init(
    "operators", summary: "encrypt a fleet's secrets for git, and manage who can decrypt them",
    discussion: "The secret store is encrypted in the age format. Needs the program age.",
    examples: [
      .init(
        "imagegen operators add laptop ~/.ssh/id_ed25519.pub", "encrypt the secret store for your own key")
    ])

  static let scope: CommandScope = .fleet
  static let commonOptions: CommonOptions = [.store, .talk]
  static let subcommands: [any Command.Type] = [
    OperatorsAddCommand.self, OperatorsRemoveCommand.self, OperatorsListCommand.self,
    OperatorsKeyCommand.self,
  ]

  /// Loads a fleet, or the only one, and its store. If the profiles have errors, prints them and returns nil.
  static func openStore(ofFleet name: String?, in session: Session) throws -> StoreSession? {
    try StoreSession(session, fleet: name, naming: "--fleet FLEET")
  }

  /// Returns an operand as the name of an operator, or throws a usage error with `help` if it is invalid.
  static func parseOperatorName(_ word: String, help: String? = nil) throws -> Name {
    guard let name = Name(word) else {
      throw CommandFailure.usage(
        "an operator needs a name of lower-case letters, digits and hyphens\(word.utf8.count < 30 ? ", not \(word)" : "")",
        help: help)
    }
    return name
  }
}
