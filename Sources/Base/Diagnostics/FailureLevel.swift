/// The findings that make a command fail, as `--fail-on` names them.
public enum FailureLevel: String, CaseIterable, Sendable {
  case note
  case warning
  /// Errors, and ordering cycles that are warnings.
  case cycle
  case error

  /// Returns whether a finding makes the command fail.
  public func includes(_ finding: Diagnostic) -> Bool {
    switch self {
    case .note: true
    case .warning: finding.severity >= .warning
    case .cycle: finding.severity >= (finding.isOrderingCycle ? .warning : .error)
    case .error: finding.severity == .error
    }
  }
}
