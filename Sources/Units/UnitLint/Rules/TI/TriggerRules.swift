extension UnitLintRules {
  /// TI: timers, sockets and paths.
  static let triggers: [UnitRule] = [
    CalendarHabits.rules, SocketRules.rules, TimerRules.rules, Triggers.rules,
    [PathRules.unitRule, SocketDirectories.unitRule, TimerRequirements.unitRule],
  ].flatMap { $0 }
}
