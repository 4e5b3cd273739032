internal import CommandLineKit
internal import Diagnostics
internal import FleetModel
internal import Host
internal import SecretGeneration
internal import SecretKeeping
internal import SecretStore

/// `imagegen secrets set` stores a value that the operator supplies.
struct SecretsSetCommand: Command {
  enum Options {
    static let from: OptionSpec = .init(
      "from", .many("FILE"),
      help: "take the value from FILE, byte for byte; a given-certificate takes its chain and its key")
  }

  static let spec: CommandSpec = .init(
    "set", summary: "store a value from the terminal, standard input or a file",
    discussion:
      "Also creates what the fleet still lacks. One trailing newline of standard input is dropped.",
    usage: "NAME",
    operands: [SecretSelection.operand],
    options: [Options.from, SecretSelection.node, SecretSelection.yes] + AuthorityKeyOptions.specs,
    examples: [
      .init("imagegen secrets set mail-token", "ask for the value, without echo"),
      .init(
        "imagegen secrets set shop/site --from fullchain.pem --from privkey.pem",
        "store a certificate and its key"),
    ])

  static let scope: CommandScope = .fleet
  static let commonOptions: CommonOptions = SecretsCommand.commonOptions

  private let selection: SecretSelection
  private let paths: [String]
  private let authorityKeys: AuthorityKeyOptions
  private let consent: ConsentOptions

  init(_ arguments: ParsedArguments, in session: Session) throws {
    selection = try SecretSelection(
      arguments,
      help:
        "a value comes from the terminal, standard input or --from FILE, as others can read a command line")
    paths = arguments.values(of: Options.from)
    authorityKeys = AuthorityKeyOptions(arguments)
    consent = ConsentOptions(arguments)
  }

  func run(in session: Session) throws -> ExitStatus {
    guard let fleet = try selection.openStore(in: session) else { return .findings }
    let secret = try selection.findOnlyValue(in: fleet)
    let completion = try fleet.makeCompletion(with: authorityKeys)
    let isNew = (try? fleet.store.state(of: secret.file)) == .missing
    if !isNew { try fleet.confirmReplacement(of: secret, consent: consent) }
    let value = try readValue(for: secret)
    return try fleet.finish(next: nil, delivery: isNew ? nil : fleet.suggestDelivery(of: secret)) {
      () throws(SecretError) in
      try completion.set(secret, to: value)
    }
  }

  /// Reads the new value from the files of `--from`, or else from standard input or the terminal.
  private func readValue(for secret: DeclaredSecret) throws -> SuppliedValue {
    let limit = SecretFolder.limit
    guard paths.count < 2 || secret.kind == .givenCertificate else {
      throw CommandFailure.usage("only a given-certificate takes several files", help: "use --from once")
    }
    guard !paths.isEmpty || !HostTerminal.isTerminal(0) else { return .line(try promptForValue(for: secret)) }
    do throws(HostError) {
      guard !paths.isEmpty else { return .line(try HostStream.readStandardInput(limit: limit)) }
      return .files(
        try paths.map { path throws(HostError) in
          SuppliedFile(try StoreSession.readInput(at: path, namedBy: "--from", limit: limit), named: path)
        })
    } catch {
      guard error.isLackOfSpace else { throw CommandFailure.environment(error) }
      throw CommandFailure(
        status: .findings, message: "\(error.path) \(SecretFlaw.tooLarge.message), the limit of a secret",
        help: nil)
    }
  }

  /// Asks for one line at the terminal without echo, or throws if the secret cannot be typed.
  private func promptForValue(for secret: DeclaredSecret) throws -> [UInt8] {
    let unfit = CommandFailure.usage(
      "a terminal takes one line of text, of at most 1,000 bytes", help: "use --from FILE, or a pipe")
    guard secret.kind != .givenCertificate, secret.kind != .key32 else { throw unfit }
    let line = HostQuestion.hiddenAnswer(to: "Value of \(secret.name) (one line): ") ?? []
    guard line.count <= 1000, !line.starts(with: "-----BEGIN ".utf8) else { throw unfit }
    return line
  }
}
