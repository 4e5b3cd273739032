import Bundles
import FleetModel
import Testing

@testable import Deployment

struct GoodStateTests {
  private func problem(_ claims: LeaderCheck.Claim...) -> String? {
    LeaderCheck.problem(in: Array(zip(["a", "b", "c"].compactMap { Name($0) }, claims)))
  }

  @Test func `a service needs exactly one leader`() {
    #expect(problem(.follows, .leads, .follows) == nil)
    #expect(problem(.follows, .follows, .follows) == "no leader among a, b, c")
    #expect(problem(.leads, .unknown, .leads) == "2 leaders: a, c")
    #expect(problem(.follows, .unknown, .follows) == nil)
  }

  @Test func `an upgrade counts only the nodes on which a package has changed`() {
    var (changed, held) = (UpgradeResult(), UpgradeResult())
    changed.upgraded = [.init(name: "haproxy", from: "1", to: "2")]
    held.keptBack = [.init(name: "haproxy", from: "1", to: "2", isHeld: true)]
    #expect(UpgradeResult(held.json) == held)
    #expect(UpgradeLog.summary(of: [changed, changed]) == "2 nodes upgraded")
    #expect(UpgradeLog.summary(of: [UpgradeResult()]) == "no package changed on 1 node")
    #expect(UpgradeLog.summary(of: [changed, held]) == "1 of 2 nodes upgraded, with 1 package kept back,")
  }
}
