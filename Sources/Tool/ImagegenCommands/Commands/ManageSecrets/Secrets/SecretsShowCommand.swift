internal import CommandLineKit
internal import Diagnostics
internal import Encodings
internal import Host
internal import SecretStore

/// `imagegen secrets show` prints the value of a secret.
struct SecretsShowCommand: Command {
  static let spec: CommandSpec = .init(
    "show", summary: "print a value", usage: "NAME",
    operands: [
      OperandSpec(
        "NAME", .oneOrMore,
        help: SecretSelection.nameHelp + "; or FLEET/DIRECTORY/FILE for any file of the secret store")
    ],
    options: [SecretSelection.node],
    examples: [.init("imagegen secrets show db-password", "print the password")])

  static let scope: CommandScope = .fleet
  static let commonOptions: CommonOptions = SecretsCommand.commonOptions

  private let selection: SecretSelection

  init(_ arguments: ParsedArguments, in session: Session) throws {
    selection = try SecretSelection(arguments)
  }

  func run(in session: Session) throws -> ExitStatus {
    guard let fleet = try selection.openStore(in: session) else { return .findings }
    let name = selection.name
    guard SecretFile(name) == nil || selection.nodeName == nil else {
      throw CommandFailure.usage("\(name) names one file of the secret store", help: "remove --node")
    }
    let files =
      if let file = SecretFile(name) { [file] } else {
        Array(try selection.findOnlyValue(in: fleet).files.reversed())
      }
    var bytes: [UInt8] = []
    for file in files { bytes += try fleet.attempt { () throws(SecretError) in try fleet.store.read(file) } }
    let member = JSONValue.Member("base64", .string(String(decoding: Base64.standard(bytes), as: UTF8.self)))
    guard HostTerminal.isTerminal(.standardOutput) else { return try fleet.answer(bytes, json: member) }
    guard String(validating: bytes, as: UTF8.self) != nil,
      bytes.allSatisfy({ $0 >= 32 || [9, 10, 13].contains($0) })
    else {
      throw CommandFailure.usage("\(name) is not text", help: "redirect it to a file, or pipe it into base64")
    }
    return try fleet.answer(bytes.last == 10 ? bytes : bytes + [10], json: member)
  }
}
