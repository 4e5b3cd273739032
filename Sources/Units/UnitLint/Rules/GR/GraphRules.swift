extension UnitLintRules {
  /// GR: what units need of each other, and in what order.
  static let graph: [UnitRule] = [
    ConflictRules.rules, IdleOrders.rules, MissingUnits.rules, NetworkOnline.rules, NetworkOrder.rules,
    OrderingCycleRules.rules, Readiness.rules, RequirementOrder.rules, ShortLivedUnits.rules,
    UnstartableUnits.rules, WeakLinks.rules,
    [
      EarlySession.unitRule, EarlyShutdown.unitRule, FailureHandlers.unitRule, LaterCycles.unitRule,
      MalformedDependency.unitRule,
      MaskedUnits.unitRule,
      MisnamedUnits.unitRule, SelfDependency.unitRule, UnreachableUnit.unitRule, UnreachableUnit.daemonRule,
    ],
  ].flatMap { $0 }
}
