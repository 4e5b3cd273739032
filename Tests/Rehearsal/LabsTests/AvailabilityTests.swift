import FleetModel
import Testing

@testable import Labs

@Suite struct AvailabilityTests {
  /// What a node prints whose service is ready, or not, at each of these seconds.
  private func output(_ samples: KeyValuePairs<String, Bool>) -> [UInt8] {
    let lines = samples.map { time, isReady in
      #"\#(time) {"services":[{"unit":"web.service","live":true,"ready":\#(isReady)}]}"#
    }
    return Array(lines.joined(separator: "\n").utf8)
  }

  @Test func `gaps count together only while they overlap`() throws {
    let (first, second) = (try #require(Name("web1")), try #require(Name("web2")))
    let early = output(["1.00": true, "1.10": false, "1.20": false, "1.50": true, "9.00": true])
    let apart = Availability([first: early, second: output(["1.00": true, "2.00": false, "2.10": true])])
    #expect(apart.longestGap(of: first) == 400 && apart.longestGap(of: second) == 100)
    #expect(apart.fewest(of: [first, second], with: ["web.service"], that: \.isReady) == 1)
    let together = Availability([first: early, second: output(["1.00": true, "1.40": false, "2.10": true])])
    #expect(together.fewest(of: [first, second], with: ["web.service"], that: \.isReady) == 0)
    #expect(together.fewest(of: [first, second], with: ["web.service"], that: \.isLive) == 2)
  }
}
