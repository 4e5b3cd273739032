import NixReading
import SeededRandom
import Testing

@Suite struct NixTokenizerTests {
  private func tokens(_ text: String) -> [NixToken] { NixTokenizer(Array(text.utf8)).tokens }

  @Test(arguments: [
    ("a/b", ["a/b"]), ("a / b", ["a", "/", "b"]), ("a//b", ["a", "//", "b"]), ("1/2", ["1/2"]),
    ("x:x", ["x:x"]), ("x: x", ["x", ":", "x"]), ("a_b:c", ["a_b", ":", "c"]),
    ("https://a.example/*b#c", ["https://a.example/*b"]),
    ("<a/b> < c", ["<a/b>", "<", "c"]), ("~/a ../b /c", ["~/a", "../b", "/c"]),
    ("a.b-c'.d", ["a", ".", "b-c'", ".", "d"]), ("1.5e-3 .5 1. 0.a", ["1.5e-3", ".5", "1.", "0", ".", "a"]),
    ("{ ... }: a->b", ["{", "...", "}", ":", "a-", ">", "b"]),
    ("a # b\rc /* d */ e", ["a", "c", "e"]),
    (#""a\"$${b}\${c}""#, ["\"", #"a\"$${b}\${c}"#, "\""]),
    (#""a${"b${c}"}""#, ["\"", "a", "${", "\"", "b", "${", "c", "}", "\"", "}", "\""]),
    (#"''a''${b}'''''\'c${d}''"#, ["''", #"a''${b}'''''\'c"#, "${", "d", "}", "''"]),
    ("./a/${b}.nix c", ["./a/", "${", "b", "}", ".nix", "", "c"]),
  ])
  func `splits source as Nix does`(text: String, expected: [String]) {
    #expect(tokens(text).map(\.spelling) == expected)
    #expect(NixTokenizer(Array(text.utf8)).problem == nil)
  }

  @Test(arguments: [
    ("{ a = [ 1 2 ]; }", "{a=[1\n\t2];}"), ("a\r\n# b\r\nc\r\n", "a /* d */ c"),
    ("\"${ a /* b */ }\"", "\"${a}\""),
  ])
  func `comments and layout leave the tokens equal`(first: String, second: String) {
    #expect(tokens(first) == tokens(second))
  }

  @Test(arguments: [
    ("''\n a\n  b\n''", "''\n a\n b\n''"), ("''\n a\r\n''", "''\n a\n''"), ("\"a # b\"", "\"a # c\""),
    ("''/* a */''", "''/* b */''"), ("./a${b}", "./a ${b}"), ("./${a}b", "./${a} b"), ("[ 1 2 ]", "[ 12 ]"),
    ("\u{feff}{ }", "{ }"), ("\"\u{e9}\"", "\"e\u{301}\""), ("\"a", "\"b"), ("/* a", "/* b"), ("} a", "} b"),
  ])
  func `anything else makes them differ`(first: String, second: String) {
    #expect(tokens(first) != tokens(second))
  }

  @Test func `bytes that are not UTF-8 are kept`() {
    #expect(NixTokenizer([0x22, 0xfe, 0x22]).tokens != NixTokenizer([0x22, 0xff, 0x22]).tokens)
    #expect(NixTokenizer([0xfe]).tokens.map(\.kind) == [.invalid])
  }

  @Test(arguments: ["[", "(", "{a=", "\"${", "a: ", "a.", "-", "let a=", "a.b or ", "./${", "<a"])
  func `a long repetition is read, and too deep a one is not parsed`(piece: String) {
    let all = tokens(String(repeating: piece, count: 20_000))
    #expect(all.count >= 20_000)
    #expect(NixParser.parse(all) == nil)
  }

  @Test func `random input has its tokens in order`() {
    var random = SeededGenerator(seed: 1)
    let pieces = [
      "\"", "''", "'", "\\", "$", "${", "{", "}", "/", "*", "#", "\n", ".", "a", "1", ":", "<", "~", "=", ";",
    ]
    for _ in 0..<5000 {
      let all = tokens((0..<12).compactMap { _ in pieces.randomElement(using: &random) }.joined())
      #expect(zip(all, all.dropFirst()).allSatisfy { $0.bytes.endIndex <= $1.bytes.startIndex })
      if let expression = NixParser.parse(all) { #expect(expression.range.upperBound <= all.count) }
    }
  }
}
