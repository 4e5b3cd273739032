import Encodings
import Testing

@Suite struct ByteOrderMarkTests {
  @Test(arguments: [
    ("\u{feff}a", "a"), ("\u{feff}\u{feff}", "\u{feff}"), ("a\u{feff}", "a\u{feff}"), ("", ""),
  ])
  func `only one mark at the start is removed`(text: String, expected: String) {
    #expect(Array(text.utf8).removingByteOrderMark() == Array(expected.utf8))
  }

  @Test func `a part of the mark is not a mark`() {
    #expect([0xef, 0xbb].byteOrderMarkLength == 0)
  }
}
