import Diagnostics
import Testing

struct ByteKeyTests {
  @Test func `different bytes with the same checksum are different keys`() {
    let values = [ByteKey([1, 0]): "first", ByteKey([0, 31]): "second"]
    #expect(values[ByteKey([1, 0])] == "first")
    #expect(values[ByteKey([0, 31])] == "second")
    #expect(values[ByteKey([31])] == nil)
  }
}
