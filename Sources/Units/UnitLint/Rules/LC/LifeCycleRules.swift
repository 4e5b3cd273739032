extension UnitLintRules {
  /// LC: how units start, stop and start again.
  static let lifeCycle: [UnitRule] = [
    ExitRules.rules, FailedRequirements.rules, PollLoops.rules, RestartRules.rules, StartLimits.rules,
    StayingActive.rules, StopRules.rules,
    [IdleSettings.unitRule, MarkerFiles.unitRule, QuorumGates.unitRule, SkippedDelay.unitRule],
  ].flatMap { $0 }
}
