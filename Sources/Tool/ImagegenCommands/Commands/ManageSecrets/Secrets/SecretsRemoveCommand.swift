internal import CommandLineKit
internal import Diagnostics
internal import FleetModel
internal import Profiles
internal import SecretKeeping
internal import SecretStore

/// `imagegen secrets remove` deletes a secret from the profiles and from the secret store.
struct SecretsRemoveCommand: Command {
  static let spec: CommandSpec = .init(
    "remove", summary: "delete a secret from fleet.yaml, the secret store and later the nodes",
    discussion: """
      Names the places that still use it, and changes nothing while there are any. `deploy` deletes it from each node \
      once no kept release needs it. For a key32 or the passphrase of a disk it asks, and the secret store keeps the value as \
      replaced-TIME.NAME.
      """,
    operands: [OperandSpec("NAME", .one, help: SecretSelection.nameHelp)],
    options: [.yes.withHelp("do not ask before removing a key that encrypts data")],
    examples: [.init("imagegen secrets remove shop/old-token", "delete a token that no service uses")])

  static let scope: CommandScope = .fleet
  static let commonOptions: CommonOptions = SecretsCommand.commonOptions

  private let name: Name
  private let fleetName: String?
  private let consent: ConsentOptions

  init(_ arguments: ParsedArguments, in session: Session) throws {
    name = try SecretEditor.parseName(arguments.operands[0])
    fleetName = StoreSession.splitName(arguments.operands[0]).fleet
    consent = ConsentOptions(arguments)
  }

  func run(in session: Session) throws -> ExitStatus {
    guard let editor = try SecretEditor(secret: name, fleetName: fleetName, in: session) else {
      return .findings
    }
    let mentions = try editor.findMentions()
    let completion = try editor.fleet.makeCompletion()
    if let uses = mentions?.uses, !uses.isEmpty {
      throw CommandFailure(
        status: .findings, message: "\(name) is still used at \(uses.joined(separator: ", "))",
        help: "delete these references, and run the command again")
    }
    let risk = try editor.fleet.attempt { () throws(SecretError) in
      try completion.risk(ofRemoving: name)
    }
    if let risk { try editor.fleet.confirm(risk, question: "Remove it?", consent: consent) }
    return try editor.apply(
      mentions?.undeclaring ?? [],
      delivery: "\(editor.deployCommand) deletes it from each node once no kept release needs it"
    ) {
      completion throws(SecretError) in try completion.remove(name, keeps: risk != nil)
    }
  }
}
