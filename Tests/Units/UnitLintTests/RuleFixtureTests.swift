import Diagnostics
import Testing

@testable import UnitLint

@Suite struct RuleFixtureTests {
  /// The rules whose only correct input is the one in their manual.
  private static let codesWithoutNearMisses: Set<String> = [
    "EX007", "GR014", "SE005", "SE013", "SY009", "SY021", "SY022", "SY090", "SY091", "TI003", "TI020",
  ]

  @Test func `every fixture names an existing rule`() {
    let codes = Set(UnitLintRules.all.map(\.code.description))
    for fixture in RuleFixture.all {
      #expect(codes.contains(fixture.code), "no rule has the code \(fixture.code)")
    }
  }

  @Test func `no rule has two fixtures`() {
    for (code, fixtures) in Dictionary(grouping: RuleFixture.all, by: \.code) {
      #expect(fixtures.count == 1, "\(code) has several fixtures")
    }
  }

  @Test func `every rule has near misses unless it is exempt`() {
    let codes = Set(UnitLintRules.rules.map(\.rule.code.description))
    let uncoveredCodes = codes.filter { RuleFixture.named($0).nearMisses.isEmpty }
    #expect(uncoveredCodes == Self.codesWithoutNearMisses)
  }
}
