/// The result of recovering an interrupted transaction.
enum RecoveryOutcome: Equatable {
  /// No transaction was open.
  case noTransaction
  /// The node has the old release, as if nothing had been tried.
  case undone
  /// The node has the complete new release.
  case finished
  /// The node has the new release, and its transaction stays open until somebody confirms it.
  case unconfirmed
}
