/// The inputs that test a lint rule beyond the examples in its manual. `LintHarness` describes their format.
struct RuleFixture: Sendable {
  let code: String
  /// Correct units that resemble the rule's example. The rule must not report them.
  let nearMisses: [String]
  /// Units that the rule must report. If the manual abridges its example, the first is that example in full.
  let fires: [String]

  init(_ code: String, nearMisses: [String] = [], fires: [String] = []) {
    self.code = code
    self.nearMisses = nearMisses
    self.fires = fires
  }

  static let all: [RuleFixture] = [
    syntax, graph, install, commands, lifeCycle, variables, security, templates, dropIns, triggers, mounts,
  ].flatMap { $0 }

  /// Returns the fixture for a rule's code, or an empty fixture if the rule has none.
  static func named(_ code: String) -> RuleFixture {
    all.first { $0.code == code } ?? RuleFixture(code)
  }
}
