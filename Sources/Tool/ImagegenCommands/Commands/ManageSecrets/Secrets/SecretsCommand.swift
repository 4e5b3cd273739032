internal import CommandLineKit
internal import Diagnostics
internal import FleetAccess
internal import FleetModel
internal import Pipeline
internal import SecretKeeping
internal import SecretStore

/// `imagegen secrets` generates the secrets that a fleet lacks, and renews and rotates its certificates.
struct SecretsCommand: Command {
  private enum Options {
    static let check: OptionSpec = .init(
      "check", help: "report missing or invalid secrets and create nothing; exit with 1 if there are any")
    static let renew: OptionSpec = .init(
      "renew", help: "renew all certificates of nodes and clients now, with the names of today's profiles")
    static let newKeys: OptionSpec = .init(
      "new-keys", help: "as --renew, and each certificate gets a new private key")
    static let client: OptionSpec = .init(
      "client", .many("NAME"), help: "generate a client certificate for a person or an application")
    static let ca: OptionSpec = .init(
      "ca", .one("CA"), help: "CA that signs for --client; default: the only one")
    static let rotate: OptionSpec = .init(
      "rotate", .one("CA"), help: "replace this CA in three steps; deploy each before the next")
    static let step: OptionSpec = .init(
      "step", .choice(["trust", "sign", "retire"]),
      help: "step of --rotate: trust both CAs, sign with the new one, or stop trusting the old one")
    static let releaseKey: OptionSpec = .init(
      "release-key", .one("NAME"),
      help: "only generate another key that signs bundles, keys/release-NAME.key, if it does not exist")
    static let secondStore: OptionSpec = .init(
      "second-store",
      help:
        "let the secret store in --secrets exist beside the fleet's own, for staging or a test; nodes that trust another refuse it"
    )
    static let startAnew: OptionSpec = .init(
      "start-anew", help: "after a real loss: list what a new secret store costs, ask, and create it")
  }

  static let spec: CommandSpec = .init(
    "secrets", summary: "generate, set, show and rotate secrets and certificates",
    discussion: """
      Generates certificate authorities, node certificates, host keys, passwords and the key that signs \
      bundles. Renews certificates that expire within 30 days, with the same keys. No other command creates \
      secrets. A CA key of your own may be PEM, DER or PKCS#12, and stays encrypted if it is. The file of an \
      intermediate CA's certificate must also contain those of the CAs above it, up to the root. A run \
      that fails changes nothing.
      """,
    usage: "[FLEET]",
    operands: [
      OperandSpec(
        "FLEET", .any, help: "the fleet, with --check also one of its nodes; default: the only fleet")
    ],
    options: [
      Options.check, Options.renew, Options.newKeys, Options.client, Options.ca, Options.rotate, Options.step,
      Options.releaseKey, Options.secondStore, Options.startAnew,
      .yes.withHelp("do not ask before --start-anew"),
      .passphraseFile, .caKey,
    ],
    examples: [
      .init("imagegen secrets plasmacloud", "generate plasmacloud's missing secrets"),
      .init("imagegen secrets --check plasmacloud", "list them without creating any"),
      .init(
        "imagegen secrets plasmacloud --client alice", "generate keys/client.alice.cluster.crt and its key"),
      .init(
        "imagegen secrets plasmacloud --secrets staging --second-store", "create a secret store for staging"),
    ])

  static let scope: CommandScope = .fleet
  static let commonOptions: CommonOptions = [.store, .talk]
  static let subcommands: [any Command.Type] = [
    SecretsSetCommand.self, SecretsShowCommand.self, SecretsReplaceCommand.self, SecretsRenameCommand.self,
    SecretsRemoveCommand.self, SecretsRekeyCommand.self, SecretsAcceptCommand.self,
    SecretsRestoreCommand.self, SecretsRecoverCommand.self, SecretsAdoptCommand.self,
  ]

  private let fleetName: String?
  private let onlyChecks: Bool
  private let renewsAll: Bool
  private let replacesKeys: Bool
  private let clientNames: [String]
  private let clientAuthority: String?
  private let rotatedAuthority: String?
  private let rotationStep: RotationStep?
  private let releaseKeyName: String?
  private let allowsSecondStore: Bool
  private let startsAnew: Bool
  private let authorityKeys: AuthorityKeyOptions
  private let consent: ConsentOptions
  /// The result of validating the options for certificates. Errors in the profiles are reported before it.
  private let certificateValidation: Result<Void, any Error>

  init(_ arguments: ParsedArguments, in session: Session) throws {
    // No message repeats what may be a value.
    guard arguments.operands.count < 2 else {
      let near = Suggestion.nearest(
        to: arguments.operands[0], in: Self.subcommands.map { $0.spec.name })
      throw CommandFailure.usage(
        "secrets takes one fleet, or a subcommand and a name",
        help: near.map { "did you mean `\(imagegen: .secrets, $0)`?" } ?? "see `imagegen secrets --help`")
    }
    if arguments.contains(Options.secondStore) {
      try arguments.rejectOptions([Options.releaseKey, Options.check], withoutEffectIn: "--second-store")
    }
    if arguments.contains(Options.startAnew) {
      let otherOptions = Self.spec.options.excluding([Options.startAnew, .yes, .caKey, .passphraseFile])
      try arguments.rejectOptions(otherOptions, withoutEffectIn: "--start-anew")
      guard !arguments.operands.isEmpty else {
        throw CommandFailure.usage("--start-anew needs the name of the fleet")
      }
    } else {
      try arguments.rejectOptions([.yes], withoutEffectIn: "secrets FLEET")
    }
    fleetName = arguments.operands.first
    onlyChecks = arguments.contains(Options.check)
    renewsAll = arguments.contains(Options.renew)
    replacesKeys = arguments.contains(Options.newKeys)
    clientNames = arguments.values(of: Options.client)
    clientAuthority = arguments.value(of: Options.ca)
    rotatedAuthority = arguments.value(of: Options.rotate)
    rotationStep = arguments.value(of: Options.step).flatMap(RotationStep.init)
    releaseKeyName = arguments.value(of: Options.releaseKey)
    allowsSecondStore = arguments.contains(Options.secondStore)
    startsAnew = arguments.contains(Options.startAnew)
    authorityKeys = AuthorityKeyOptions(arguments)
    consent = ConsentOptions(arguments)
    certificateValidation = Result { try Self.validateCertificateOptions(in: arguments) }
  }

  func run(in session: Session) throws -> ExitStatus {
    guard
      let fleet = try StoreSession(
        session, fleet: fleetName, naming: "`\(imagegen: .secrets, "FLEET")`", takesNode: onlyChecks)
    else { return .findings }
    try certificateValidation.get()
    let options = try resolveCertificateChoices(in: fleet.secrets.fleet)
    var completion = try fleet.makeCompletion(with: authorityKeys)
    if allowsSecondStore { completion.allowSecondStore() }
    if !onlyChecks { completion.choose(options) }
    if let word = releaseKeyName {
      guard let name = Name(word) else {
        throw CommandFailure.usage(
          "--release-key needs a name of lower-case letters, digits and hyphens, not \(word)")
      }
      completion.restrict(toReleaseKey: name)
    }
    if startsAnew { return try startAnew(with: completion, in: fleet) }
    let next = options.rotation.map { authority, step in
      let then = step.next.map {
        ", then `\(fleet.next.command(.secrets, "--rotate", authority.name.value.description, "--step", $0.rawValue))`"
      }
      return
        "run `\(fleet.next.command(.deploy, "--secrets-only", "--yes"))`\(then ?? " to finish the rotation")"
    }
    return try fleet.finish(next: next) { () throws(SecretError) in
      try onlyChecks ? completion.check() : completion.run()
    }
  }

  /// Throws a usage error if options for certificates and keys contradict each other or lack their companion.
  private static func validateCertificateOptions(in arguments: ParsedArguments) throws {
    for option in [Options.check, Options.releaseKey] {
      try arguments.rejectCombining(
        option, with: Options.renew, Options.newKeys, Options.client, Options.rotate)
    }
    guard arguments.contains(Options.rotate) == arguments.contains(Options.step) else {
      throw CommandFailure.usage(
        "--rotate and --step must be used together", help: "begin with --rotate CA --step trust")
    }
    if arguments.contains(Options.ca), !arguments.contains(Options.client) {
      throw CommandFailure.usage("--ca needs --client", help: "add --client NAME")
    }
    if arguments.contains(Options.releaseKey) {
      try arguments.rejectOptions([.caKey], withoutEffectIn: "--release-key")
    }
  }

  /// Returns the certificates to renew, issue or rotate, or throws if the options name an invalid client or CA.
  private func resolveCertificateChoices(in fleet: Fleet) throws -> CertificateChoices {
    var choices = CertificateChoices()
    choices.renewsAll = renewsAll
    choices.replacesKeys = replacesKeys
    for word in clientNames {
      guard let name = Name(word) else {
        throw CommandFailure.usage(
          "--client needs a name of lower-case letters, digits and hyphens, not \(word)")
      }
      choices.clients.append((name, try findAuthority(named: clientAuthority, in: fleet).name.value))
    }
    if let rotationStep {
      choices.rotation = (try findAuthority(named: rotatedAuthority, in: fleet), rotationStep)
    }
    return choices
  }

  /// Returns the CA with the given name, or the only one if the name is nil. Throws if there is no such CA.
  private func findAuthority(named word: String?, in fleet: Fleet) throws -> Authority {
    let found = fleet.authorities.values.filter { word == nil || $0.name.value.description == word }
    if found.count == 1 { return found[0] }
    let names = fleet.authorities.keys.map(\.description).sorted()
    throw CommandFailure.usage(
      word.map { "\(fleet.name.value) has no CA named \($0)" }
        ?? "--client needs --ca: \(fleet.name.value) has \(names.count) CAs",
      help: names.isEmpty
        ? "declare one under authorities in fleet.yaml" : "use one of: " + names.joined(separator: ", "))
  }

  /// Prints what a new secret store costs, and creates it if the operator agrees.
  private func startAnew(with completion: StoreCompletion, in fleet: StoreSession) throws -> ExitStatus {
    let start = try fleet.attempt { () throws(SecretError) in try NewStart(completion) }
    try fleet.confirm(
      (["starting anew costs:"] + start.costs).joined(separator: "\n  - "), question: "Start anew?",
      consent: consent)
    return try fleet.finish(
      next:
        "run `\(fleet.next.adoptCommand)`, which rescues the secrets that the nodes still have",
      start.run)
  }
}
