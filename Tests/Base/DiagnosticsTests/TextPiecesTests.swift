import Diagnostics
import Testing

struct TextPiecesTests {
  @Test(arguments: ["", "/", "a", "/usr//lib/", "größe/名前"], [true, false])
  func `the pieces are those of the standard library`(text: String, omitEmpty: Bool) {
    #expect(
      text.pieces(at: "/", omitEmpty: omitEmpty)
        == text.split(separator: "/", omittingEmptySubsequences: omitEmpty))
  }

  @Test func `tabs and both kinds of line break separate words`() {
    #expect(" ./a.nix\r\n\t./ü.nix\n]".spaceSeparatedWords == ["./a.nix", "./ü.nix", "]"])
  }
}
