import Testing

@Suite struct SwiftTextTests {
  @Test(arguments: [
    ("a // { \"\n}", "a \n}"),
    ("a /* /* { */ } */ b", "a b"),
    (#"x = "{ \" }" + y"#, "x =  + y"),
    (#"x = "\(f("{", { $0 }))" + y"#, "x =  + y"),
    (##"x = #"\(a " { "# + y"##, "x =  + y"),
    (##"x = #"\#(g("}"))"# + y"##, "x =  + y"),
    ("x = \"\"\"\n  { \"q\" \\(h(\"}\"))\n  \"\"\" + y", "x = \n\n + y"),
    ("#if os(Linux)\n#endif", "#if os(Linux)\n#endif"),
  ]) func onlyCodeIsLeft(source: String, expected: String) {
    let code = String(decoding: SwiftText(source).code, as: UTF8.self)
    func squeezed(_ text: String) -> [[Substring]] {
      text.split(separator: "\n", omittingEmptySubsequences: false).map { $0.split(separator: " ") }
    }
    #expect(squeezed(code) == squeezed(expected))
    #expect(code.utf8.count == source.utf8.count)
  }

  @Test func importsAreFound() {
    let source = """
      import A
      public import B
      @testable private import struct C.D
      // import E
      let text = "import F"
      """
    #expect(SwiftText(source).imports == ["A", "B", "C"])
    #expect(SwiftText(upToLastImport: source).imports == ["A", "B", "C"])
  }
}
