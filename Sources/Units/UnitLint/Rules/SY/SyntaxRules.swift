extension UnitLintRules {
  /// SY: how a unit file is written.
  static let syntax: [UnitRule] = [
    FileNames.rules, InvalidValue.rules, RepeatedLines.rules, SpecifiersInText.rules, ValueShapes.rules,
    WrongCase.rules,
    [
      AbsoluteDirectories.unitRule, BlankAfterBackslash.unitRule, CommandQuoting.unitRule,
      ConditionPaths.unitRule,
      DanglingContinuation.unitRule, DeprecatedDirectives.unitRule, Documentation.unitRule,
      IncompatibleSettings.unitRule, InvalidProgramPath.unitRule,
      InlineComment.unitRule, LineWithoutEquals.unitRule, MalformedSection.unitRule,
      MalformedSuppression.unitRule, MovedDirective.unitRule, NewerDirective.unitRule,
      ParentComponents.unitRule, RelativePaths.unitRule,
      RemovedDirective.unitRule, RepeatedSetting.unitRule, SettingBeforeSection.unitRule,
      SwallowedSetting.unitRule, UnknownArchitecture.unitRule, UnknownDirective.unitRule,
      UnknownNames.unitRule, UnknownSection.unitRule,
      UnknownSpecifier.unitRule, UnreadableLine.unitRule, UnusedSuppression.unitRule, WrongSection.unitRule,
    ],
  ].flatMap { $0 }
}
