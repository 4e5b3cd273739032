public import Diagnostics

/// What the units in a project's other directories mean for a finding.
extension Diagnostic {
  /// Whether it is worth telling if only several directories together show it. Units that claim the same port or name,
  /// or that exclude each other, are more likely meant for different hosts.
  public var holdsAcrossDirectories: Bool {
    if isPath { return true }
    // It takes the place of a warning, which a baseline may list.
    if code == NetworkOnline.leftToOthers.code || code == NetworkOnline.leftToRestarts.code { return true }
    guard severity > .note, let entry = UnitLintRules.byCode[code]?.entry else { return false }
    if case .host = entry.check { return false }
    return code != ConflictRules.enabled.code && code != MaskedUnits.rule.code
  }

  private static let betweenUnits: Set<Code> = Set(
    (UnitLintRules.graph + UnitLintRules.triggers).flatMap(\.rules).map(\.code))

  /// Whether it misses something that a unit or a drop-in in another directory may supply.
  public var mayBeRefutedElsewhere: Bool {
    // It has compared the names of all directories already, and knows which are beside the unit.
    if code == MisnamedUnits.rule.code { return false }
    if code == UnusedSuppression.rule.code || Self.betweenUnits.contains(code) { return true }
    return UnitLintRules.byCode[code]?.entry.missesSomething ?? false
  }
}
