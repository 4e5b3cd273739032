import Diagnostics
import Synchronization
import Testing

struct SideBySideTests {
  @Test(arguments: [0, 17, 64, 1_001], [1, 2, 7])
  func `results keep the order of the elements, with no more at work than allowed`(count: Int, jobs: Int)
    async
  {
    let working = Mutex((now: 0, most: 0))
    let squares = await Array(0..<count).mapped(jobs: jobs) { number in
      working.withLock { $0 = ($0.now + 1, max($0.most, $0.now + 1)) }
      defer { working.withLock { $0.now -= 1 } }
      return number * number
    }
    #expect(squares == (0..<count).map { $0 * $0 })
    #expect(working.withLock { $0.most } <= jobs)
  }

  @Test func `a failure stops none of the others`() async {
    struct Odd: Error, Equatable { let number: Int }
    let halves = await [1, 2, 3, 4].tryingEach { number throws(Odd) in
      guard number.isMultiple(of: 2) else { throw Odd(number: number) }
      return number / 2
    }
    #expect(halves == [.failure(Odd(number: 1)), .success(1), .failure(Odd(number: 3)), .success(2)])
  }
}
