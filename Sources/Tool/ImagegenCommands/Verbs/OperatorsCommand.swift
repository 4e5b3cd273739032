internal import CommandLineKit
internal import Diagnostics
internal import Encodings
internal import FleetAccess
internal import FleetModel
internal import Host
internal import SecretKeeping
internal import SecretStore

/// `imagegen operators`: who can open a fleet's store.
struct OperatorsCommand {
  private let fleet: StoreSession

  private var store: SecretFolder { fleet.store }
  private var change: StoreChange { StoreChange(store, for: fleet.secrets) }

  static func run(_ session: Session) throws(CommandFailure) -> ExitStatus {
    let words = session.arguments.operands
    guard
      let fleet = try StoreSession(session, fleet: session.arguments.value("fleet"), naming: "--fleet FLEET")
    else {
      return .findings
    }
    let command = OperatorsCommand(fleet: fleet)
    switch session.arguments.verb {
    case "operators add":
      return try command.add(name(words[0], help: reordering(session.arguments)), keyFile: words[1])
    case "operators remove": return try command.remove(name(words[0]))
    case "operators key": return try command.key()
    default:
      if !fleet.store.isSealed {
        session.tell("\(fleet.store.path) is not encrypted, so it has no operators")
      }
      return try command.list()
    }
  }

  /// The help for a file before the name. Any other word is not repeated, as it may be a key.
  private static func reordering(_ arguments: ParsedArguments) -> String? {
    let (file, name): (String, String) = (arguments.operands[0], arguments.operands[1])
    guard Name(name) != nil, file == "-" || (try? HostFile.status(file)) != nil else { return nil }
    let words: [String] = ([name, file] + arguments.words(of: "fleet")).map(shellWord)
    return "change the order of the operands: `\(imagegen: .operatorsAdd, words.joined(separator: " "))`"
  }

  private static func name(_ word: String, help: String? = nil) throws(CommandFailure) -> Name {
    guard let name = Name(word) else {
      throw .usage(
        "an operator needs a name of lower-case letters, digits and hyphens\(word.utf8.count < 30 ? ", not \(word)" : "")",
        help: help)
    }
    return name
  }

  private func add(_ name: Name, keyFile path: String) throws(CommandFailure) -> ExitStatus {
    let bytes: [UInt8]
    do throws(HostError) {
      bytes = try StoreSession.input(path, namedBy: "the last operand", limit: 1 << 16)
    } catch {
      throw CommandFailure(
        status: .environment, message: error.message,
        help: "name a file that has the public key, or pipe the key into the command and name -")
    }
    let next =
      store.isSealed ? "" : "; `\(fleet.next.command(.build))` takes the plain secrets out of the results"
    return try fleet.finish(next: "\(name) is an operator\(next)") {
      () throws(SecretError) in
      try change.add(operator: name, key: OperatorKey(bytes, of: path))
    }
  }

  private func remove(_ name: Name) throws(CommandFailure) -> ExitStatus {
    let next = """
      \(name) is no longer an operator, but can read the old values in git's history. End their access to the
      repository, and delete their keys from `access`. Then run `\(fleet.next.rekeyCommand)`, commit, and deploy.
      """
    return try fleet.finish(next: next) { () throws(SecretError) in try change.remove(operator: name) }
  }

  private func key() throws(CommandFailure) -> ExitStatus {
    guard store.isSealed else {
      throw CommandFailure(
        status: .findings, message: "\(store.path) is not encrypted, so it has no key",
        help: "run `\(imagegen: .operatorsAdd, "NAME", "PUBLIC-KEY-FILE")` first")
    }
    let key = try fleet.attempt(store.currentKey)
    return try fleet.answer(Array(key.utf8) + [10], json: .init("key", .string(key)))
  }

  private func list() throws(CommandFailure) -> ExitStatus {
    let operators = try fleet.attempt { () throws(SecretError) in try Operators(of: store) }.current
    let values = operators.map {
      JSONValue.object(["name": .string("\($0.name)"), "key": .string("\($0.key)")])
    }
    return try fleet.answer(
      Array(TextTable.text(operators.map { ["\($0.name)", $0.key.fingerprint] }).utf8),
      json: .init("operators", .array(values)))
  }
}
