public import Diagnostics
internal import FleetModel
internal import Host
internal import SecretGeneration
public import SecretStore

/// What a command did to a store, or why it did nothing.
public struct StoreOutcome: Sendable {
  public var report: Report
  /// For people.
  public var notes: [String]
  /// Whether a check has found something to create.
  public var isIncomplete = false
  /// Whether a file of the store has changed.
  public internal(set) var hasChanged = false

  public init(report: Report = Report(), notes: [String] = []) { (self.report, self.notes) = (report, notes) }
}

/// The way of every command into a store: is it the fleet's, then the change in a draft, then all of it or nothing.
public struct StoreChange {
  /// What the store's identity has to say.
  enum Ownership {
    /// It has to be the fleet's store.
    case required
    /// It may be that of a further signer.
    case optional
    /// It becomes the fleet's store.
    case taken
    /// It becomes a second store, unless it is the fleet's.
    case second
  }

  /// How long to wait for another run, in seconds.
  private static let patience = 60

  let store: SecretFolder
  let secrets: FleetSecrets
  var ownership = Ownership.required
  var offlineKeys: [OfflineKey] = []

  public init(_ store: SecretFolder, for secrets: FleetSecrets) {
    (self.store, self.secrets) = (store, secrets)
  }

  /// Tries the work, and writes nothing.
  func rehearse(_ work: (SecretFolder, StoreIdentity) throws(SecretError) -> StoreOutcome) throws(SecretError)
    -> (draft: SecretFolder, outcome: StoreOutcome)
  {
    let draft: SecretFolder = store.draft
    if ownership == .second, try !store.isSecond() {
      guard try !identity(of: store).names(store) else {
        throw .refused(
          "\(store.path) is the fleet's own store",
          help: "name another directory with --secrets, or remove --second-store")
      }
      try draft.markAsSecond()
    }
    let identity: StoreIdentity = try identity(of: ownership == .second ? draft : store)
    if store.keyring.isExplicit { try store.unlock() }
    let refusal = ownership == .required ? identity.findings(ofOther: store) : Report()
    guard !refusal.hasErrors else { return (draft, StoreOutcome(report: refusal)) }
    let outcome = try work(draft, identity)
    if draft.hasChanges { try draft.noteInInventory(identity.files(in: draft)) }
    return (draft, outcome)
  }

  /// Does the work unless it reports an error. Only a run that has something to write takes the lock, so one that fails
  /// leaves no trace, and a store that is complete may be read-only.
  func apply(_ work: (SecretFolder, StoreIdentity) throws(SecretError) -> StoreOutcome) throws(SecretError)
    -> StoreOutcome
  {
    let revision = store.revision
    var (draft, outcome) = try rehearse(work)
    if draft.hasChanges && !outcome.report.hasErrors || store.revision != revision {
      try store.locked(patience: Self.patience) { () throws(SecretError) in
        if store.revision != revision { (draft, outcome) = try rehearse(work) }
        guard !outcome.report.hasErrors else { return }
        for key in offlineKeys {
          if let path = try key.saveIfNew() {
            outcome.notes.append("created \(path): keep it offline, and out of git")
          }
        }
        outcome.hasChanged = draft.hasChanges
        try draft.commit()
      }
    }
    guard !outcome.report.hasErrors else {
      return StoreOutcome(report: outcome.report, notes: ["nothing was changed"])
    }
    try recordIdentity(&outcome)
    if store.isSealed { try share(&outcome) }
    return outcome
  }

  /// Pins the host keys that the store gives to nodes.
  func pinHostKeys() throws(SecretError) -> [String] {
    guard !secrets.hosts.isEmpty else { return [] }
    let count = try store.locked(patience: Self.patience) { () throws(SecretError) in
      try SecretError.onHost { () throws(HostError) in try HostKeyPins.write(for: secrets.hosts, in: store) }
    }
    return count == 0
      ? [] : ["pinned \(count) host key\(count == 1 ? "" : "s") in \(store.path)/\(HostKeyPins.name)"]
  }

  private func identity(of store: SecretFolder) throws(SecretError) -> StoreIdentity {
    try ownership == .taken ? StoreIdentity(new: secrets, for: store) : StoreIdentity(of: secrets, for: store)
  }

  private func recordIdentity(_ outcome: inout StoreOutcome) throws(SecretError) {
    let identity = try identity(of: store)
    guard !identity.findings(ofOther: store).hasErrors else { return }
    do throws(SecretError) {
      guard try identity.record(store) else { return }
      outcome.notes.append("wrote \(identity.path): commit it")
      if !store.isSealed {
        outcome.notes.append(
          "\(store.path) is ignored by git until `\(imagegen: .operatorsAdd)` encrypts it")
      }
    } catch {
      outcome.report.add(
        Diagnostic(
          StoreRules.otherStore, "other checkouts cannot know of this store: \(error.message)", at: nil,
          help: "run `\(imagegen: .secrets, secrets.name)` where the profiles are writable",
          severity: .warning))
    }
  }

  /// Makes an encrypted store ready for its commit.
  private func share(_ outcome: inout StoreOutcome) throws(SecretError) {
    let count = try store.removePlainCopies()
    if count > 0 {
      outcome.notes.append(
        "opened and compared \(count) sealed file\(count == 1 ? "" : "s"), and deleted the plain text")
    }
    outcome.notes += try store.admitToGit().map { "changed \($0), so that git takes \(store.path)" }
    outcome.report.merge(store.findings(of: secrets.fleet).warnings)
    outcome.report.merge(try SharingAdvice(store: store, secrets: secrets).report())
  }
}
