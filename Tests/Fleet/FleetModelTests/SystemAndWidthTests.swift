import Diagnostics
import FleetModel
import Testing

@Suite struct AtOnceTests {
  @Test(arguments: [("2", 2), ("25%", 3), ("1%", 1), ("100%", 12), ("30", 30)])
  func `a number or a share limits twelve nodes`(text: String, limit: Int) {
    #expect(AtOnce(text)?.limit(of: 12) == limit)
    #expect(AtOnce(text)?.description == text)
  }

  @Test(arguments: ["", "%", "0", "0%", "101%", "-1", "+1", "02", "2.5", "25 %", "99999999999999999999"])
  func `other texts are refused`(text: String) { #expect(AtOnce(text) == nil) }
}

@Suite struct KnownSystemTests {
  private static let written = Origin.profile(Span(source: SourceID(index: 0), start: 0, end: 1))

  @Test(arguments: [
    ("ubuntu", "22.04", true, 249), ("debian", "13", true, 252), ("debian", "11", true, 252),
    ("debian", "11", false, 240),
  ])
  func `a target with systemd 252 is only sure of what its system has`(
    id: String, version: String, isWritten: Bool, least: Int
  ) {
    let target = Target(
      system: Sourced(.distribution(id: id, version: version), Self.written),
      systemdVersion: Sourced(252, isWritten ? Self.written : .standard("target.systemd")),
      architecture: Sourced(.x86_64, Self.written))
    #expect(target.leastSystemdVersion == least)
  }
}
