internal import CommandLineKit
internal import Diagnostics
internal import FleetAccess
internal import FleetModel
internal import SecretKeeping
internal import SecretStore

/// The secret that `secrets set`, `show` or `replace` names, and the node that `--node` chooses.
struct SecretSelection {
  static let nameHelp: String = "a secret of fleet.yaml; with several fleets, FLEET/NAME"
  /// The parser would repeat a surplus operand, which may be the value, so this one accepts several.
  static let operand: OperandSpec = .init("NAME", .oneOrMore, help: nameHelp)
  static let node: OptionSpec = .init(
    "node", .one("NODE"), help: "the node, for a secret with `per: node`")
  static let yes: OptionSpec = .yes.withHelp("do not ask before replacing a key that encrypts data")

  private let fleetName: String?
  /// The name of the secret, without that of its fleet.
  let name: String
  let nodeName: String?

  /// Reads the one operand, and throws a usage error with `help` if there are several.
  init(
    _ arguments: ParsedArguments,
    help: String = "join the fleet and the name with a slash, such as shop/db-password"
  ) throws {
    // No message repeats what may be a value.
    guard arguments.operands.count == 1, !arguments.operands[0].contains("=") else {
      throw CommandFailure.usage("\(arguments.verb) takes one name: NAME or FLEET/NAME", help: help)
    }
    (fleetName, name) = StoreSession.splitName(arguments.operands[0])
    nodeName = arguments.value(of: Self.node)
  }

  /// Loads the secret's fleet and its store. If the profiles have errors, prints them and returns nil.
  func openStore(in session: Session) throws -> StoreSession? {
    try StoreSession(session, fleet: fleetName, naming: "FLEET/NAME")
  }

  /// Returns the values that the name and `--node` select, or throws if there is none.
  func findValues(in fleet: StoreSession) throws -> [DeclaredSecret] {
    let declared = fleet.secrets.fleet.secrets.keys.map(\.description).sorted()
    guard declared.contains(name) else {
      let renamed = Name(name).flatMap(fleet.store.newName)?.description
      throw CommandFailure(
        status: .findings, message: "\(fleet.secrets.fleet.name.value) declares no secret \(name)",
        help: (renamed ?? Suggestion.nearest(to: name, in: declared)).map { "did you mean \($0)?" }
          ?? "add `secrets: {NAME: {kind: given}}` to fleet.yaml")
    }
    let node = nodeName
    let all = fleet.secrets.declared.filter { $0.name.description == name }
    let meant = all.filter { node == nil || $0.node?.description == node }
    guard meant.isEmpty else { return meant }
    if let only = all.first, only.node == nil {
      throw CommandFailure.usage("all nodes share \(name)", help: "remove --node")
    }
    throw CommandFailure(
      status: .findings, message: "no node\(node.map { " named \($0)" } ?? "") uses \(name)",
      help: "name it under credentials in a service of the node")
  }

  /// Returns the one value that the name and `--node` select, or throws if there is none or each node has its own.
  func findOnlyValue(in fleet: StoreSession) throws -> DeclaredSecret {
    let values = try findValues(in: fleet)
    guard values.count == 1 else {
      throw CommandFailure.usage("each node has its own \(name)", help: "add --node NODE")
    }
    return values[0]
  }
}

extension StoreSession {
  /// Returns the advice on how a new value of a secret reaches the nodes or the BMC.
  func suggestDelivery(of secret: DeclaredSecret) -> String {
    secret.declaration.powerUse == nil
      ? "run `\(next.command(.deploy, "--secrets-only"))`"
      : "run `\(next.command(.powerStatus))` once the BMC has this password too"
  }

  /// Throws if replacing a secret puts data at risk and the operator does not accept that.
  func confirmReplacement(of secret: DeclaredSecret, consent: ConsentOptions) throws {
    if let risk = secrets.risk(ofReplacing: secret) {
      try confirm(risk, question: "Replace it?", consent: consent)
    }
  }
}
