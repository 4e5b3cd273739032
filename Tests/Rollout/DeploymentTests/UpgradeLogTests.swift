import Bundles
import Testing

@testable import Deployment

struct UpgradeLogTests {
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
