public import Diagnostics

extension UnitLintRules {
  /// The notes about units that do what they say, and that could only be written in another way.
  public static let tastes: [Code] = [
    RepeatedLines.section.code,
    MovedDirective.former.code,
    ValueShapes.quotedText.code,
    UnstartableUnits.deepSlice.code,
    ServiceTypes.noPIDFile.code,
    Preparations.sleep.code,
    PlacesOfFiles.unused.code,
    Preparations.directory.code,
    StopCommands.needless.code,
    RestartRules.onFailure.code,
    RestartRules.never.code,
    StartLimits.reached.code,
    StopRules.zero.code,
    StopRules.children.code,
    EnvironmentRules.optional.code,
    NetworkOnline.leftToOthers.code,
  ]
}

extension LintSettings {
  /// Whether a rule states a taste that nobody has asked for. It still runs, so that what ignores it stays in use.
  public func isUnaskedTaste(_ code: Code) -> Bool {
    selected.isEmpty && severities[code] == nil && UnitLintRules.tastes.contains(code)
  }
}
