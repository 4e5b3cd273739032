internal import CommandLineKit
internal import Diagnostics
internal import FleetAccess
internal import FleetModel
internal import Pipeline
internal import SecretKeeping
internal import SecretStore

/// `imagegen secrets`: the only verb that makes secrets.
enum SecretsCommand {
  /// `secrets WORD` means the fleet of that name where there is one, although WORD is a subcommand too. And a subcommand
  /// may follow `--`, as when it was an operand. `nil` for all other command lines.
  static func formerReading(of words: [String]) -> ParseOutcome? {
    guard words.contains(ToolTable.secrets.name) else { return nil }
    var tool: ToolSpec = ToolTable.tool
    guard let index = tool.commands.firstIndex(where: { $0.name == ToolTable.secrets.name }) else {
      return nil
    }
    let verbs: [String] = tool.commands[index].subcommands.map(\.name)
    tool.commands[index].subcommands = []
    guard case .run(let arguments) = tool.parse(words), arguments.verb == ToolTable.secrets.name,
      let word = arguments.operands.first, verbs.contains(word)
    else { return nil }
    if arguments.operands.count == 1 {
      return (try? FleetSelection(profiles: Session(arguments).profiles, fleet: word)) == nil
        ? nil : .run(arguments)
    }
    guard let end = words.firstIndex(of: "--"), words.dropFirst(end + 1).first == word else { return nil }
    var moved: [String] = words
    moved.swapAt(end, end + 1)
    return ToolTable.tool.parse(moved)
  }

  static func run(_ session: Session) throws(CommandFailure) -> ExitStatus {
    let arguments = session.arguments
    // No message repeats what may be a value.
    guard arguments.operands.count < 2 else {
      let near: String? = Suggestion.nearest(
        to: arguments.operands[0], in: session.command.spec.subcommands.map(\.name))
      throw .usage(
        "secrets takes one fleet, or a subcommand and a name",
        help: near.map { "did you mean `\(imagegen: .secrets, $0)`?" } ?? "see `imagegen secrets --help`")
    }
    if arguments.flag("second-store") {
      try arguments.refuse(["release-key", "check"], in: "--second-store")
    }
    try arguments.refuse(["from", "node"], in: "secrets FLEET")
    if arguments.flag("start-anew") {
      try arguments.allow(
        ["start-anew", "yes", "ca-key", "passphrase-file"], of: ToolTable.secrets, in: "--start-anew")
      guard !arguments.operands.isEmpty else { throw .usage("--start-anew needs the name of the fleet") }
    } else {
      try arguments.refuse(["yes"], in: "secrets FLEET")
    }
    guard
      let fleet = try StoreSession(
        session, fleet: arguments.operands.first, naming: "`\(imagegen: .secrets, "FLEET")`",
        takesNode: arguments.flag("check"))
    else { return .findings }
    let options = try CertificateChoices(arguments, fleet: fleet.secrets.fleet)
    var completion = try fleet.completion()
    if arguments.flag("second-store") { completion.allowSecondStore() }
    if !arguments.flag("check") { completion.choose(options) }
    if let word = arguments.value("release-key") {
      guard let name = Name(word) else {
        throw .usage("--release-key needs a name of lower-case letters, digits and hyphens, not \(word)")
      }
      completion.restrict(toReleaseKey: name)
    }
    if arguments.flag("start-anew") { return try startAnew(completion, fleet) }
    let next = options.rotation.map { authority, step in
      let then = step.next.map {
        ", then `\(fleet.next.command(.secrets, "--rotate", authority.name.value.description, "--step", $0.rawValue))`"
      }
      return
        "run `\(fleet.next.command(.deploy, "--secrets-only", "--yes"))`\(then ?? " to finish the rotation")"
    }
    return try fleet.finish(next: next) { () throws(SecretError) in
      try arguments.flag("check") ? completion.check() : completion.run()
    }
  }

  private static func startAnew(_ completion: StoreCompletion, _ fleet: StoreSession) throws(CommandFailure)
    -> ExitStatus
  {
    let start = try fleet.attempt { () throws(SecretError) in try NewStart(completion) }
    try fleet.confirm((["starting anew costs:"] + start.costs).joined(separator: "\n  - "), "Start anew?")
    return try fleet.finish(
      next:
        "run `\(fleet.next.adoptCommand)`, which rescues the secrets that the nodes still have",
      start.run)
  }
}
