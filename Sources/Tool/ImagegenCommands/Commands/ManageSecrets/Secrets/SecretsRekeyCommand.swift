internal import CommandLineKit
internal import Diagnostics
internal import FleetAccess
internal import FleetModel
internal import Profiles
internal import SecretKeeping

/// `imagegen secrets rekey` rotates the keys that a former operator knows.
struct SecretsRekeyCommand: Command {
  private enum Options {
    static let ca: OptionSpec = .init(
      "ca", .many("CA"), help: "replace this CA too, although its clients then need new files")
    static let hostKey: OptionSpec = .init(
      "host-key", .many("NODE"),
      help: "replace this NixOS node's host key too, although other tools may decrypt with it")
  }

  static let spec: CommandSpec = .init(
    "rekey", summary: "after `operators remove`: rotate the keys that can change without locking anyone out",
    discussion: """
      Replaces the release key, the CAs whose keys are in the secret store with their certificates, and the host keys of nodes \
      without NixOS, as far as a former operator knows them. The next `deploy` takes the nodes through the steps that this \
      needs. Passwords, user-supplied values, data keys and all else that others may depend on are only listed.
      """,
    operands: [OperandSpec("FLEET", .optional, help: "the fleet; default: the only one")],
    options: [Options.ca, Options.hostKey] + AuthorityKeyOptions.specs,
    examples: [.init("imagegen secrets rekey shop", "replace what can be replaced safely, and list the rest")]
  )

  static let scope: CommandScope = .fleet
  static let commonOptions: CommonOptions = SecretsCommand.commonOptions

  private let fleetName: String?
  private let authorityNames: [String]
  private let nodeNames: [String]
  private let authorityKeys: AuthorityKeyOptions

  init(_ arguments: ParsedArguments, in session: Session) {
    fleetName = arguments.operands.first
    authorityNames = arguments.values(of: Options.ca)
    nodeNames = arguments.values(of: Options.hostKey)
    authorityKeys = AuthorityKeyOptions(arguments)
  }

  func run(in session: Session) throws -> ExitStatus {
    guard
      let fleet = try StoreSession(
        session, fleet: fleetName, naming: "`\(imagegen: .secretsRekey, "FLEET")`")
    else {
      return .findings
    }
    var rekeying = Rekeying(try fleet.makeCompletion(with: authorityKeys))
    rekeying.authorities = try resolveNames(
      authorityNames, of: "CA", among: Array(fleet.secrets.fleet.authorities.keys))
    rekeying.hostKeys = try resolveNames(nodeNames, of: "node", among: fleet.profiles.nodes.map(\.name))
    return try fleet.finish(next: nil, delivery: "run `\(fleet.next.command(.deploy))`", rekeying.run)
  }

  /// Returns the words as names, or throws if one is not among the known names of this kind, such as `CA`.
  private func resolveNames(_ words: [String], of kind: String, among known: [Name]) throws -> Set<Name> {
    let texts = known.map(\.description).sorted()
    if let word = words.first(where: { !texts.contains($0) }) {
      throw CommandFailure(
        status: .findings, message: "the fleet has no \(kind) \(word)",
        help: texts.isEmpty ? "remove the option" : "use one of: \(texts.abridged())")
    }
    return Set(words.compactMap { Name($0) })
  }
}
