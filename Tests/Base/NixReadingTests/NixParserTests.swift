import NixReading
import Testing

@Suite struct NixParserTests {
  private func parse(_ text: String) -> NixSyntax? { NixParser.parse(NixTokenizer(Array(text.utf8)).tokens) }

  @Test(arguments: [
    "{ }", "{ }: { }", "{ a, b ? { c = 1; }, ... }@d: a", "d@{ a }: a", "a: b: a b",
    "let inherit (a) b \"c\"; inherit d; e.\"f\".${g} = 1; in rec { h = e; }",
    "with a; assert b -> !c; if d ? e.f && -1 < 2 then [ a.b or c (d e) ] else { or = 1; }.or",
    "a // b ++ c |> d", "[ ./a/${b}/c <d> https://e.example ''${f}'' ]",
  ])
  func `accepts every kind of expression`(text: String) {
    #expect(parse(text) != nil)
  }

  @Test(arguments: [
    "", "{ a = 1 }", "{ a; }", "a b;", "let a = 1;", "[ a: b ]", "if a then b", "\"a", "a \u{e9}",
  ])
  func `refuses what is not one expression`(text: String) {
    #expect(parse(text) == nil)
  }

  @Test(arguments: [
    (#""a\n\"\${b}""#, "a\n\"${b}"), ("''\n  a\n\n    b\n  ''", "a\n\n  b\n"),
    (#"''a'''b''${c}''\t''"#, "a''b${c}\t"), ("''''", ""),
  ])
  func `a plain string has its value`(text: String, expected: String) {
    #expect(parse(text)?.stringValue == expected)
  }
}
