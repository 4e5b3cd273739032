import FleetModel
import Testing

@testable import Pipeline

struct ArtifactCatalogueTests {
  @Test func everyOutputHasExactlyOneEntry() {
    #expect(ArtifactCatalogue.entries.compactMap(\.output).sorted() == Output.allCases.sorted())
  }

  @Test func onlyTheGivenOutputsAreListedInTheOrderOfTheirRows() {
    let paths = OutputLocation.locations(of: [.units, .files, .nixos, .netboot]).map {
      $0.path(fleetDirectory: "out/shop", nodeDirectory: "out/shop/web")
    }
    #expect(paths == ["out/shop/web/netboot", "out/shop/flake", "out/shop/web/units"])
  }
}
