import Hardening
import SystemdUnits
import Testing

@testable import Pipeline

/// What is remembered of one service is true of the next.
@Suite struct ExposureMemoTests {
  @Test(arguments: ["plasmacloud", "unibus"]) func servicesShareOnlyWhatIsTrueOfBoth(folder: String) throws {
    let fleet = try ProjectFleet(folder)
    let memo = ExposureMemo()
    for node in fleet.nodes {
      for unit in try ProjectFleet.units(of: node) where unit.name.hasSuffix(".service") {
        #expect(memo.score(of: unit) == Exposure.score(of: unit).tenths, "\(unit.name)")
      }
    }
  }
}
