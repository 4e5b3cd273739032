public import Diagnostics

/// What becomes of profiles that have errors.
public enum ProfileReading: Sendable {
  /// Nothing is made of a file that has one.
  case strict
  /// An error that stops only releases counts as a warning, so that an operator can restart services and send secrets.
  case lenient
  /// As `lenient`, and other wrong entries are left out, so that an operator can still reach the nodes. Nothing may be
  /// built from the result.
  case salvaging

  /// Returns findings with the severities that they have in this reading.
  public func weigh(_ report: Report) -> Report {
    self == .strict ? report : report.settingSeverity(to: .warning, where: \.stopsOnlyReleases)
  }
}
