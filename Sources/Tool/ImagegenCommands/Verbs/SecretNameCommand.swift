internal import CommandLineKit
internal import Diagnostics
internal import FleetAccess
internal import FleetModel
internal import Host
internal import Pipeline
internal import Profiles
internal import SecretKeeping
internal import SecretStore

/// `imagegen secrets rename` and `remove`. The profiles change first, so that a second run can finish the first.
struct SecretNameCommand {
  static let rename: CommandSpec = CommandSpec(
    "rename", summary: "rename a secret, in the profiles and in the secret store",
    discussion: """
      The value stays, and services read it under the credentials that they have. If you have already changed the \
      profiles, only the secret store changes. The nodes follow with the next release.
      """,
    operands: [
      OperandSpec("NAME", .one, help: ToolTable.secretName), OperandSpec("NEW", .one, help: "its new name"),
    ],
    options: [
      .yes(help: "do not ask before replacing a value that NEW has already")
    ],
    examples: [.init("imagegen secrets rename shop/data data-key", "rename a key without changing it")])

  static let remove: CommandSpec = CommandSpec(
    "remove", summary: "delete a secret from fleet.yaml, the secret store and later the nodes",
    discussion: """
      Names the places that still use it, and changes nothing while there are any. `deploy` deletes it from each node \
      once no kept release needs it. For a key32 or the passphrase of a disk it asks, and the secret store keeps the value as \
      replaced-TIME.NAME.
      """,
    operands: [OperandSpec("NAME", .one, help: ToolTable.secretName)],
    options: [.yes(help: "do not ask before removing a key that encrypts data")],
    examples: [.init("imagegen secrets remove shop/old-token", "delete a token that no service uses")])

  private let session: Session
  private let fleet: StoreSession
  private let name: Name

  private var declared: [Name: SecretDeclaration] { fleet.secrets.fleet.secrets }
  private var deploy: String { "`\(fleet.next.command(.deploy))`" }

  static func run(_ session: Session) throws(CommandFailure) -> ExitStatus {
    let words: [(fleet: String?, name: String)] = session.arguments.operands.map(StoreSession.parts)
    guard let name = Name(words[0].name), let last = Name(words[words.count - 1].name) else {
      throw .usage("the name of a secret has lower-case letters, digits and hyphens")
    }
    let several: CommandFailure = .usage(
      "a secret cannot move to another fleet",
      help: "pipe `\(imagegen: .secretsShow)` into `\(imagegen: .secretsSet)`")
    guard let fleet = try StoreSession(session, refusingSeveralFleets: several) else { return .findings }
    let command: SecretNameCommand = SecretNameCommand(session: session, fleet: fleet, name: name)
    try command.checkName()
    return try words.count == 2 ? command.rename(to: last) : command.remove()
  }

  private func checkName() throws(CommandFailure) {
    let known: [Name] = try fleet.attempt(fleet.store.secretNames) + declared.keys.sorted()
    guard !known.contains(name), (try? fleet.store.lines(of: .removal(of: name))) == nil else { return }
    throw CommandFailure(
      status: .findings, message: "\(fleet.secrets.fleet.name.value) has no secret \(name)",
      help: Suggestion.nearest(to: name.description, in: known.map(\.description)).map {
        "did you mean \($0)?"
      }
        ?? "use a name that fleet.yaml has under `secrets`")
  }

  private func rename(to new: Name) throws(CommandFailure) -> ExitStatus {
    guard new != name else { throw .usage("\(name) has that name already", help: "give another one") }
    guard declared[name] == nil || declared[new] == nil else {
      throw CommandFailure(
        status: .findings, message: "fleet.yaml has another secret named \(new)",
        help: "choose a name that is free")
    }
    guard declared[name] != nil || declared[new] != nil else {
      throw CommandFailure(
        status: .findings, message: "fleet.yaml declares neither \(name) nor \(new)",
        help: "declare \(new) under `secrets` first")
    }
    let completion: StoreCompletion = try fleet.completion()
    if let cost = try fleet.attempt({ () throws(SecretError) in try completion.cost(ofRenaming: name, to: new)
    }) {
      try fleet.confirm(cost, "Rename it?")
    }
    return try change(
      try mentions()?.renaming(to: new) ?? [], delivery: "the nodes follow with the next \(deploy)"
    ) {
      completion throws(SecretError) in try completion.rename(name, to: new)
    }
  }

  private func remove() throws(CommandFailure) -> ExitStatus {
    let (mentions, completion): (SecretMentions?, StoreCompletion) = (try mentions(), try fleet.completion())
    if let uses = mentions?.uses, !uses.isEmpty {
      throw CommandFailure(
        status: .findings, message: "\(name) is still used at \(uses.joined(separator: ", "))",
        help: "delete these references, and run the command again")
    }
    let risk: String? = try fleet.attempt { () throws(SecretError) in try completion.risk(ofRemoving: name) }
    if let risk { try fleet.confirm(risk, "Remove it?") }
    return try change(
      mentions?.undeclaring ?? [],
      delivery: "\(deploy) deletes it from each node once no kept release needs it"
    ) {
      completion throws(SecretError) in try completion.remove(name, keeps: risk != nil)
    }
  }

  /// `nil` if the profiles no longer have the name.
  private func mentions() throws(CommandFailure) -> SecretMentions? {
    guard let secret = declared[name] else { return nil }
    let found: SecretMentions
    do throws(HostError) { found = try SecretMentions(of: secret, in: fleet.profiles) } catch {
      throw .environment(error)
    }
    guard found.inheritedPlaces.isEmpty else {
      throw CommandFailure(
        status: .findings,
        message: "\(name) belongs to a fleet that this one uses: \(found.inheritedPlaces.abridged())",
        help: "run the command for that fleet first, then for this one")
    }
    return found
  }

  /// Edits the profiles, then the store; and undoes the first if they no longer pass, or the second fails.
  private func change(
    _ edits: [SecretMentions.Change], delivery: String,
    _ work: (StoreCompletion) throws(SecretError) -> StoreOutcome
  ) throws(CommandFailure) -> ExitStatus {
    do throws(HostError) { try HostFile.rewrite(edits) } catch { throw .environment(error) }
    let status: Result<ExitStatus, CommandFailure> = Result { () throws(CommandFailure) in
      guard
        let edited = try StoreSession(
          session, fleet: fleet.secrets.fleet.name.value.description, naming: "FLEET/NAME")
      else {
        return .findings
      }
      let completion: StoreCompletion = try edited.completion()
      return try edited.finish(next: nil, delivery: delivery) { () throws(SecretError) in
        var outcome: StoreOutcome = try work(completion)
        guard !outcome.report.hasErrors else { return outcome }
        outcome.notes = edits.map { "changed \($0.path)" } + outcome.notes + users(of: edits.map(\.path))
        if outcome.notes.isEmpty { outcome.notes = ["nothing is left of \(name) in \(fleet.store.path)"] }
        return outcome
      }
    }
    if (try? status.get()) != .done, !edits.isEmpty {
      do throws(HostError) { try HostFile.rewrite(edits.map { ($0.path, $0.bytes, $0.former) }) } catch {
        throw .environment(error)
      }
      session.tell("the profiles stay as they were")
    }
    return try status.get()
  }

  /// A note for each other fleet that `uses` the edited profiles, and has a store of its own.
  private func users(of paths: [String]) -> [String] {
    guard !paths.isEmpty else { return [] }
    let all: [FleetSelection.Part] =
      (try? FleetSelection(profiles: session.profiles, operands: [], reading: .salvaging))?.parts ?? []
    return all.map(\.context).filter { paths.contains(where: $0.profiles.includes) }
      .map(\.fleet.name.value).filter { $0 != fleet.secrets.fleet.name.value }
      .map { "fleet \($0) uses these profiles: run the same command for \($0)/\(name)" }
  }
}
