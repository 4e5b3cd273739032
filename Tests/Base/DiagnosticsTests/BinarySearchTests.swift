import Diagnostics
import Testing

struct BinarySearchTests {
  @Test(arguments: 0...9)
  func `the search finds what a walk finds`(count: Int) {
    let numbers = (0..<count).map { $0 / 2 }
    for limit in -1...5 {
      #expect(numbers.partitioningIndex { $0 > limit } == numbers.firstIndex { $0 > limit } ?? count)
    }
  }
}
