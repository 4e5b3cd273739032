internal import CommandLineKit
internal import Diagnostics
internal import FleetModel
internal import Profiles
internal import SecretKeeping
internal import SecretStore

/// `imagegen secrets rename` renames a secret in the profiles and in the secret store.
struct SecretsRenameCommand: Command {
  static let spec: CommandSpec = .init(
    "rename", summary: "rename a secret, in the profiles and in the secret store",
    discussion: """
      The value stays, and services read it under the credentials that they have. If you have already changed the \
      profiles, only the secret store changes. The nodes follow with the next release.
      """,
    operands: [
      OperandSpec("NAME", .one, help: SecretSelection.nameHelp),
      OperandSpec("NEW", .one, help: "its new name"),
    ],
    options: [
      .yes.withHelp("do not ask before replacing a value that NEW has already")
    ],
    examples: [.init("imagegen secrets rename shop/data data-key", "rename a key without changing it")])

  static let scope: CommandScope = .fleet
  static let commonOptions: CommonOptions = SecretsCommand.commonOptions

  private let name: Name
  private let newName: Name
  private let fleetName: String?
  private let consent: ConsentOptions

  init(_ arguments: ParsedArguments, in session: Session) throws {
    name = try SecretEditor.parseName(arguments.operands[0])
    newName = try SecretEditor.parseName(arguments.operands[1])
    let several: CommandFailure = .usage(
      "a secret cannot move to another fleet",
      help: "pipe `\(imagegen: .secretsShow)` into `\(imagegen: .secretsSet)`")
    fleetName = try StoreSession.findFleetName(in: arguments.operands, ifSeveral: several)
    consent = ConsentOptions(arguments)
  }

  func run(in session: Session) throws -> ExitStatus {
    guard let editor = try SecretEditor(secret: name, fleetName: fleetName, in: session) else {
      return .findings
    }
    let declared = editor.declared
    guard newName != name else {
      throw CommandFailure.usage("\(name) has that name already", help: "give another one")
    }
    guard declared[name] == nil || declared[newName] == nil else {
      throw CommandFailure(
        status: .findings, message: "fleet.yaml has another secret named \(newName)",
        help: "choose a name that is free")
    }
    guard declared[name] != nil || declared[newName] != nil else {
      throw CommandFailure(
        status: .findings, message: "fleet.yaml declares neither \(name) nor \(newName)",
        help: "declare \(newName) under `secrets` first")
    }
    let completion = try editor.fleet.makeCompletion()
    let cost = try editor.fleet.attempt { () throws(SecretError) in
      try completion.cost(ofRenaming: name, to: newName)
    }
    if let cost { try editor.fleet.confirm(cost, question: "Rename it?", consent: consent) }
    let edits = try editor.findMentions()?.renaming(to: newName) ?? []
    return try editor.apply(edits, delivery: "the nodes follow with the next \(editor.deployCommand)") {
      completion throws(SecretError) in try completion.rename(name, to: newName)
    }
  }
}
