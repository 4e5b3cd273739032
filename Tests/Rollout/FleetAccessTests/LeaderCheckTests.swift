import FleetModel
import Testing

@testable import FleetAccess

struct LeaderCheckTests {
  private func problem(_ claims: LeaderCheck.Claim...) -> String? {
    LeaderCheck.problem(in: Array(zip(["a", "b", "c"].compactMap { Name($0) }, claims)))
  }

  @Test func `a service needs exactly one leader`() {
    #expect(problem(.follows, .leads, .follows) == nil)
    #expect(problem(.follows, .follows, .follows) == "no leader among a, b, c")
    #expect(problem(.leads, .unknown, .leads) == "2 leaders: a, c")
    #expect(problem(.follows, .unknown, .follows) == nil)
  }
}
