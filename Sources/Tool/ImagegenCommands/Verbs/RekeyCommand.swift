internal import CommandLineKit
internal import Diagnostics
internal import FleetAccess
internal import FleetModel
internal import Profiles
internal import SecretKeeping
internal import SecretStore

/// `imagegen secrets rekey` and `accept`: the two answers to what a former operator knows.
enum RekeyCommand {
  static let rekey: CommandSpec = CommandSpec(
    "rekey", summary: "after `operators remove`: rotate the keys that can change without locking anyone out",
    discussion: """
      Replaces the release key, the CAs whose keys are in the secret store with their certificates, and the host keys of nodes \
      without NixOS, as far as a former operator knows them. The next `deploy` takes the nodes through the steps that this \
      needs. Passwords, user-supplied values, data keys and all else that others may depend on are only listed.
      """,
    operands: [OperandSpec("FLEET", .optional, help: "the fleet; default: the only one")],
    options: [
      OptionSpec("ca", .many("CA"), help: "replace this CA too, although its clients then need new files"),
      OptionSpec(
        "host-key", .many("NODE"),
        help: "replace this NixOS node's host key too, although other tools may decrypt with it"),
    ] + ToolTable.authorityKeys,
    examples: [.init("imagegen secrets rekey shop", "replace what can be replaced safely, and list the rest")]
  )

  static let accept: CommandSpec = CommandSpec(
    "accept", summary: "keep a secret without rotating it, and silence the warning",
    discussion:
      "This applies to the operators who have left so far. The warning returns when another operator leaves.",
    operands: [
      OperandSpec("NAME", .oneOrMore, help: "as the help of CE058 names it; with several fleets, FLEET/NAME")
    ],
    examples: [.init("imagegen secrets accept shop/data-key", "keep a key that encrypts data")])

  static func runRekey(_ session: Session) throws(CommandFailure) -> ExitStatus {
    let arguments: ParsedArguments = session.arguments
    guard
      let fleet = try StoreSession(
        session, fleet: arguments.operands.first, naming: "`\(imagegen: .secretsRekey, "FLEET")`")
    else {
      return .findings
    }
    var rekeying: Rekeying = Rekeying(try fleet.completion())
    rekeying.authorities = try names(
      arguments.values("ca"), of: "CA", among: Array(fleet.secrets.fleet.authorities.keys))
    rekeying.hostKeys = try names(
      arguments.values("host-key"), of: "node", among: fleet.profiles.nodes.map(\.name))
    return try fleet.finish(next: nil, delivery: "run `\(fleet.next.command(.deploy))`", rekeying.run)
  }

  static func runAccept(_ session: Session) throws(CommandFailure) -> ExitStatus {
    let names: [String] = session.arguments.operands.map { StoreSession.parts(of: $0).name }
    let several: CommandFailure = .usage(
      "secrets accept cannot be used with several fleets", help: "name one fleet at a time")
    guard let fleet = try StoreSession(session, refusingSeveralFleets: several) else { return .findings }
    return try fleet.finish(next: nil) { () throws(SecretError) in
      try StoreChange(fleet.store, for: fleet.secrets).accept(names)
    }
  }

  private static func names(_ words: [String], of kind: String, among known: [Name]) throws(CommandFailure)
    -> Set<Name>
  {
    let texts: [String] = known.map(\.description).sorted()
    if let word = words.first(where: { !texts.contains($0) }) {
      throw CommandFailure(
        status: .findings, message: "the fleet has no \(kind) \(word)",
        help: texts.isEmpty ? "remove the option" : "use one of: \(texts.abridged())")
    }
    return Set(words.compactMap { Name($0) })
  }
}
