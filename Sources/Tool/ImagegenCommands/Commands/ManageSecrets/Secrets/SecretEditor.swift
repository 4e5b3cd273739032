internal import Diagnostics
internal import FleetAccess
internal import FleetModel
internal import Host
internal import Pipeline
internal import Profiles
internal import SecretKeeping
internal import SecretStore

/// Changes a secret in the profiles and in the secret store, for `secrets rename` and `secrets remove`.
///
/// The profiles change first, so that a second run can finish the first.
struct SecretEditor {
  private let session: Session
  let fleet: StoreSession
  private let name: Name

  var declared: [Name: SecretDeclaration] { fleet.secrets.fleet.secrets }
  var deployCommand: String { "`\(fleet.next.command(.deploy))`" }

  /// Loads the secret's fleet, and throws if it has no such secret. If the profiles have errors, prints them and returns nil.
  init?(secret name: Name, fleetName: String?, in session: Session) throws {
    guard let fleet = try StoreSession(session, fleet: fleetName, naming: "FLEET/NAME") else { return nil }
    self.session = session
    self.fleet = fleet
    self.name = name
    let known = try fleet.attempt(fleet.store.secretNames) + declared.keys.sorted()
    guard !known.contains(name), (try? fleet.store.lines(of: .removal(of: name))) == nil else { return }
    throw CommandFailure(
      status: .findings, message: "\(fleet.secrets.fleet.name.value) has no secret \(name)",
      help: Suggestion.nearest(to: name.description, in: known.map(\.description)).map {
        "did you mean \($0)?"
      }
        ?? "use a name that fleet.yaml has under `secrets`")
  }

  /// Returns the secret that an operand names as `NAME` or `FLEET/NAME`, or throws if that name is invalid.
  static func parseName(_ operand: String) throws -> Name {
    guard let name = Name(StoreSession.splitName(operand).name) else {
      throw CommandFailure.usage("the name of a secret has lower-case letters, digits and hyphens")
    }
    return name
  }

  /// Returns the places in the profiles that name the secret, or nil if they no longer declare it.
  func findMentions() throws -> SecretMentions? {
    guard let secret = declared[name] else { return nil }
    let found = try SecretMentions(of: secret, in: fleet.profiles)
    guard found.inheritedPlaces.isEmpty else {
      throw CommandFailure(
        status: .findings,
        message: "\(name) belongs to a fleet that this one uses: \(found.inheritedPlaces.abridged())",
        help: "run the command for that fleet first, then for this one")
    }
    return found
  }

  /// Edits the profiles and then the store. Undoes the edits if the profiles no longer pass or the store fails.
  ///
  /// - Parameter delivery: The advice on how the change reaches the nodes.
  func apply(
    _ edits: [SecretMentions.Change], delivery: String,
    changingStore work: (StoreCompletion) throws(SecretError) -> StoreOutcome
  ) throws -> ExitStatus {
    let undo = try HostFile.rewriteReversibly(edits)
    defer { undo.discard() }
    let status: Result<ExitStatus, CommandFailure> = Result { () throws(CommandFailure) in
      guard
        let edited = try StoreSession(
          session, fleet: fleet.secrets.fleet.name.value.description, naming: "FLEET/NAME")
      else {
        return .findings
      }
      let completion = try edited.makeCompletion()
      return try edited.finish(next: nil, delivery: delivery) { () throws(SecretError) in
        var outcome = try work(completion)
        guard !outcome.report.hasErrors else { return outcome }
        outcome.notes =
          edits.map { "changed \($0.path)" } + outcome.notes
          + makeNotesForOtherFleets(using: edits.map(\.path))
        if outcome.notes.isEmpty { outcome.notes = ["nothing is left of \(name) in \(fleet.store.path)"] }
        return outcome
      }
    }
    if (try? status.get()) != .done, !edits.isEmpty {
      try undo.perform()
      session.tell("the profiles stay as they were")
    }
    return try status.get()
  }

  /// Returns a note for each other fleet that `uses` the edited profiles, and has a store of its own.
  private func makeNotesForOtherFleets(using paths: [String]) -> [String] {
    guard !paths.isEmpty else { return [] }
    let all: [FleetSelection.Part] =
      (try? FleetSelection(profiles: session.profiles, operands: [], reading: .salvaging))?.parts ?? []
    return all.map(\.context).filter { paths.contains(where: $0.profiles.includes) }
      .map(\.fleet.name.value).filter { $0 != fleet.secrets.fleet.name.value }
      .map { "fleet \($0) uses these profiles: run the same command for \($0)/\(name)" }
  }
}
