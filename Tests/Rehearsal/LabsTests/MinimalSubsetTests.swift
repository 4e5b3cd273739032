import Testing

@testable import Labs

struct MinimalSubsetTests {
  @Test(arguments: [[], [0], [99], [3, 4], [0, 50, 99], [10, 20, 30, 40, 50]])
  func `it finds the needed elements in few runs, and repeats none`(needed: [Int]) async {
    var runs: [[Int]] = []
    let found = await MinimalSubset.find(in: Array(0..<100)) { subset in
      runs.append(subset)
      return needed.allSatisfy(subset.contains)
    }
    #expect(found == needed)
    #expect(runs.count <= 1 + 9 * needed.count)
    #expect(Set(runs).count == runs.count)
  }

  @Test func `of two elements that both help, the earlier one is chosen`() async {
    #expect(await MinimalSubset.find(in: Array(0..<20)) { $0.contains(7) || $0.contains(15) } == [7])
  }
}
