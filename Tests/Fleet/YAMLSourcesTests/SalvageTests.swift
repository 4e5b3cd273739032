import Testing
import YAMLSources

@Suite struct SalvageTests {
  @Test(arguments: [
    ("a: 1\nb: [x\nc: 3\n", [["b"]]),
    ("a:\n  b: {x\n  c: 3\nd: 4\n", [["a", "b"]]),
    ("a:\n  b:\n    c: 'x\n    d: 1\n", [["a", "b", "c"]]),
    ("a: 1\n  b: 2\nc: 3\n", [["a"], ["b"]]),
    ("a: 1\na: 2\n", [["a"]]),
    ("<<<<<<< HEAD\na: 1\n=======\na: 2\n>>>>>>> other\n", []),
  ])
  func onlyTheWrongEntriesAreLost(text: String, lost: [[String]]) {
    let salvage = YAMLSalvage(Array(text.utf8))
    #expect(salvage.lost == lost)
    #expect(salvage.bytes.count == text.utf8.count)
  }
}
