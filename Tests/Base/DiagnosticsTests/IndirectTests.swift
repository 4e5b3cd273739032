import Diagnostics
import Testing

struct IndirectTests {
  private struct Holder: Hashable {
    @Indirect var numbers: [Int] = [1]
  }

  @Test func `a change reaches no copy`() {
    var first = Holder()
    var (second, third) = (first, first)
    let fourth = first
    first.numbers.append(2)
    second.numbers[0] = 3
    third.numbers = []
    #expect([first, second, third, fourth].map(\.numbers) == [[1, 2], [3], [], [1]])
  }

  @Test func `a value with one holder is changed in place`() {
    final class Token {}
    struct Owner { @Indirect var token = Token() }
    var owner = Owner()
    // An array asks the same of its buffer before it appends.
    let isAlone = isKnownUniquelyReferenced(&owner.token)
    #expect(isAlone)
  }

  @Test func `holders compare by their values`() {
    #expect(Holder() != Holder(numbers: [2]))
    #expect(Set([Holder(), Holder(), Holder(numbers: [2])]).count == 2)
  }
}
