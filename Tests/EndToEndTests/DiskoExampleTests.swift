import Digests
import Host
import Repository
import Testing

/// disko's examples as profiles. What disko makes of them is recorded in a table by `Tests/Interop/disko-examples`, which needs
/// disko; here each node's file must still be the one that was held against it.
@Suite struct DiskoExampleTests {
  private static let folder = Repository.root + "/Tests/Output/DiskoExamples"

  @Test func `most of disko's examples are profiles with the same devices`() throws {
    let text = String(decoding: try HostFile.read(Self.folder + "/table", limit: 1 << 20), as: UTF8.self)
    let rows = text.split(separator: "\n").filter { !$0.hasPrefix("#") }.map {
      $0.split(separator: " ", maxSplits: 3).map(String.init)
    }
    #expect(rows.count == 39)
    let equal = rows.filter { $0.count == 4 && $0[1] == "equal" }
    #expect(equal.count >= 34)
    #expect(rows.allSatisfy { $0.count == 4 && ["equal", "refused"].contains($0[1]) })
    try Workplace.with { place in
      try place.require("build", "--all", "--profiles", Self.folder + "/fleet")
      let nodes = "\(place.out)/disko-examples/flake/nodes"
      #expect(try place.names("out/disko-examples/flake/nodes") == equal.map { $0[0] })
      for row in equal {
        let bytes = try HostFile.read("\(nodes)/\(row[0])/disko.nix", limit: 1 << 20)
        #expect(
          SHA256.digest(of: bytes).description == row[3],
          "\(row[0]) has another layout: run Tests/Interop/disko-examples with IMAGEGEN_RECORD=1")
      }
    }
  }
}
