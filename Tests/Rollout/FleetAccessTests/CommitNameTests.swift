import FleetAccess
import NodeConnections
import Testing

@Suite struct CommitNameTests {
  private let id = "3141592653589793238462643383279502884abc"

  @Test(arguments: ["3141", "314159265358"]) func `an abbreviation names its commit`(name: String) {
    #expect(NodeChange.Commit(id: id, isDirty: false).matches(name: name))
    #expect(NodeChange.Commit(id: id, isDirty: true).matches(name: name + "-dirty"))
    #expect(!NodeChange.Commit(id: id, isDirty: true).matches(name: name))
  }

  @Test func `a short abbreviation with a letter names its commit`() {
    #expect(NodeChange.Commit(id: "3af" + id.dropFirst(3), isDirty: false).matches(name: "3af"))
  }

  @Test(arguments: ["", "3", "314", "3-rc1"]) func `a short version names no commit`(version: String) {
    #expect(!NodeChange.Commit(id: id, isDirty: false).matches(name: version))
  }
}
