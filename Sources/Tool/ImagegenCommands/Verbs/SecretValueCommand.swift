internal import CommandLineKit
internal import Diagnostics
internal import Encodings
internal import FleetAccess
internal import FleetModel
internal import Host
internal import SecretGeneration
internal import SecretKeeping
internal import SecretStore

/// `imagegen secrets set`, `show` and `replace`.
struct SecretValueCommand {
  enum Action: String, CaseIterable {
    case set, show, replace
  }

  private let arguments: ParsedArguments
  private let fleet: StoreSession
  /// What follows the fleet's name.
  private let name: String

  static func run(_ action: Action, _ session: Session) throws(CommandFailure) -> ExitStatus {
    let arguments = session.arguments
    // No message repeats what may be a value.
    guard arguments.operands.count == 1, !arguments.operands[0].contains("=") else {
      throw .usage(
        "secrets \(action) takes one name: NAME or FLEET/NAME",
        help: action == .set
          ? "a value comes from the terminal, standard input or --from FILE, as others can read a command line"
          : "join the fleet and the name with a slash, such as shop/db-password")
    }
    let words: (fleet: String?, name: String) = StoreSession.parts(of: arguments.operands[0])
    guard let fleet = try StoreSession(session, fleet: words.fleet, naming: "FLEET/NAME") else {
      return .findings
    }
    let command = SecretValueCommand(arguments: arguments, fleet: fleet, name: words.name)
    return switch action {
    case .set: try command.set()
    case .show: try command.show()
    case .replace: try command.replace()
    }
  }

  private func set() throws(CommandFailure) -> ExitStatus {
    let (secret, completion) = (try single(), try fleet.completion())
    let isNew = (try? fleet.store.state(of: secret.file)) == .missing
    if !isNew { try confirm(secret) }
    let value = try value(for: secret)
    return try fleet.finish(next: nil, delivery: isNew ? nil : delivery(of: secret)) {
      () throws(SecretError) in
      try completion.set(secret, to: value)
    }
  }

  private func replace() throws(CommandFailure) -> ExitStatus {
    let (values, completion) = (try values(), try fleet.completion())
    try confirm(values[0])
    return try fleet.finish(next: nil, delivery: delivery(of: values[0])) { () throws(SecretError) in
      try completion.replace(values)
    }
  }

  private func show() throws(CommandFailure) -> ExitStatus {
    guard SecretFile(name) == nil || !arguments.flag("node") else {
      throw .usage("\(name) names one file of the secret store", help: "remove --node")
    }
    let files = if let file = SecretFile(name) { [file] } else { Array(try single().files.reversed()) }
    var bytes: [UInt8] = []
    for file in files { bytes += try fleet.attempt { () throws(SecretError) in try fleet.store.read(file) } }
    let member = JSONValue.Member("base64", .string(String(decoding: Base64.standard(bytes), as: UTF8.self)))
    guard HostTerminal.isTerminal(.standardOutput) else { return try fleet.answer(bytes, json: member) }
    guard String(validating: bytes, as: UTF8.self) != nil,
      bytes.allSatisfy({ $0 >= 32 || [9, 10, 13].contains($0) })
    else {
      throw .usage("\(name) is not text", help: "redirect it to a file, or pipe it into base64")
    }
    return try fleet.answer(bytes.last == 10 ? bytes : bytes + [10], json: member)
  }

  private func delivery(of secret: DeclaredSecret) -> String {
    secret.declaration.powerUse == nil
      ? "run `\(fleet.next.command(.deploy, "--secrets-only"))`"
      : "run `\(fleet.next.command(.powerStatus))` once the BMC has this password too"
  }

  private func confirm(_ secret: DeclaredSecret) throws(CommandFailure) {
    if let risk = fleet.secrets.risk(ofReplacing: secret) { try fleet.confirm(risk, "Replace it?") }
  }

  private func value(for secret: DeclaredSecret) throws(CommandFailure) -> SuppliedValue {
    let (paths, limit) = (arguments.values("from"), SecretFolder.limit)
    guard paths.count < 2 || secret.kind == .givenCertificate else {
      throw .usage("only a given-certificate takes several files", help: "use --from once")
    }
    guard !paths.isEmpty || !HostTerminal.isTerminal(0) else { return .line(try typedValue(for: secret)) }
    do throws(HostError) {
      guard !paths.isEmpty else { return .line(try HostStream.readStandardInput(limit: limit)) }
      return .files(
        try paths.map { path throws(HostError) in
          SuppliedFile(try StoreSession.input(path, namedBy: "--from", limit: limit), named: path)
        })
    } catch {
      guard error.isLackOfSpace else { throw .environment(error) }
      throw CommandFailure(
        status: .findings, message: "\(error.path) \(SecretFlaw.tooLarge.message), the limit of a secret",
        help: nil)
    }
  }

  private func typedValue(for secret: DeclaredSecret) throws(CommandFailure) -> [UInt8] {
    let unfit = CommandFailure.usage(
      "a terminal takes one line of text, of at most 1,000 bytes", help: "use --from FILE, or a pipe")
    guard secret.kind != .givenCertificate, secret.kind != .key32 else { throw unfit }
    let line = HostQuestion.hiddenAnswer(to: "Value of \(secret.name) (one line): ") ?? []
    guard line.count <= 1000, !line.starts(with: "-----BEGIN ".utf8) else { throw unfit }
    return line
  }

  /// The values that the name and --node mean: at least one.
  private func values() throws(CommandFailure) -> [DeclaredSecret] {
    let declared = fleet.secrets.fleet.secrets.keys.map(\.description).sorted()
    guard declared.contains(name) else {
      let renamed: String? = Name(name).flatMap(fleet.store.newName)?.description
      throw CommandFailure(
        status: .findings, message: "\(fleet.secrets.fleet.name.value) declares no secret \(name)",
        help: (renamed ?? Suggestion.nearest(to: name, in: declared)).map { "did you mean \($0)?" }
          ?? "add `secrets: {NAME: {kind: given}}` to fleet.yaml")
    }
    let node = arguments.value("node")
    let all = fleet.secrets.declared.filter { $0.name.description == name }
    let meant = all.filter { node == nil || $0.node?.description == node }
    guard meant.isEmpty else { return meant }
    if let only = all.first, only.node == nil {
      throw .usage("all nodes share \(name)", help: "remove --node")
    }
    throw CommandFailure(
      status: .findings, message: "no node\(node.map { " named \($0)" } ?? "") uses \(name)",
      help: "name it under credentials in a service of the node")
  }

  private func single() throws(CommandFailure) -> DeclaredSecret {
    let values = try values()
    guard values.count == 1 else { throw .usage("each node has its own \(name)", help: "add --node NODE") }
    return values[0]
  }
}
