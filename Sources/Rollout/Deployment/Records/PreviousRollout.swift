internal import Diagnostics
internal import Encodings
internal import FleetAccess
internal import Host
internal import NodeConnections
internal import RolloutPlanning

/// The record of the last rollout as planning uses it. A damaged record is only a warning unless the rollout
/// is being resumed, so it never blocks a rollback.
struct PreviousRollout: Sendable {
  private(set) var record: RunRecord?
  private(set) var warnings: Report = .init()
  private let isResuming: Bool
  private let suggestions: CommandSuggestions

  /// Reads the record. Throws if `isResuming` is set and there is no rollout that can be resumed.
  init(readingFrom directory: String, isResuming: Bool, suggestions: CommandSuggestions) throws {
    self.isResuming = isResuming
    self.suggestions = suggestions
    do {
      record = try RunRecord.read(in: directory)
      if record?.hasDamagedEntries == true { addDamageWarning(path: "\(directory)/\(RunRecord.fileName)") }
    } catch StoredRecord.ReadError.damaged(let path) {
      guard !isResuming else {
        throw CommandFailure(
          status: .findings, message: "\(path) is damaged, so the last rollout cannot be resumed",
          help: "check in `\(suggestions.command(.history))` why it stopped, then "
            + "run `\(suggestions.command(.deploy))` for a new plan")
      }
      addDamageWarning(path: path)
    }
    if isResuming { try requireResumableRecord(in: directory) }
  }

  /// Forgets the last rollout if another checkout has changed its nodes since. Throws instead if it is being resumed.
  mutating func discardIfOutdated(snapshot: FleetSnapshot, checkout: Checkout) throws {
    guard let change = record?.laterChange(in: snapshot, checkout: checkout) else { return }
    guard !isResuming else {
      throw CommandFailure(
        status: .findings,
        message:
          "another checkout has changed the nodes since that rollout: \(change.to.version) was \(change.attribution)",
        help: "run `\(suggestions.command(.history))`, then `\(suggestions.command(.deploy))` for a new plan")
    }
    record = nil
  }

  /// Throws if there is no record, or if its rollout was rolled back.
  private func requireResumableRecord(in directory: String) throws {
    guard let record else {
      throw CommandFailure(
        status: .findings, message: "\(directory) has no earlier rollout",
        help: "run `\(suggestions.command(.deploy))`")
    }
    guard !record.isRolledBack else {
      throw CommandFailure(
        status: .findings, message: "the last rollout was fully or partly rolled back",
        help: "run `\(suggestions.command(.rollback, "--last", "--yes"))` to finish that, or "
          + "`\(suggestions.command(.deploy, "--yes"))` to roll out again")
    }
  }

  private mutating func addDamageWarning(path: String) {
    warnings.add(
      Diagnostic(
        HistoryRules.damagedRecord,
        "\(path) is damaged, so this plan may miss nodes or tasks of the last rollout", at: nil,
        help:
          "check in `\(suggestions.command(.history))` whether it finished; if this warning appears again, "
          + "run `rm \(shellWord(path))`"))
  }
}
