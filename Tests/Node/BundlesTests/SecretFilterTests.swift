import Bundles
import Encodings
import SeededRandom
import Testing

@Suite struct SecretFilterTests {
  private func blanked(_ text: String, of secret: String) -> String {
    var filter = SecretFilter()
    filter.add(Array(secret.utf8))
    return String(decoding: filter.blanked(Array(text.utf8)), as: UTF8.self)
  }

  @Test(arguments: [
    "p\"w/é 'x'&😀", #"p\"w\/\u00e9 'x'\u0026\ud83d\ude00"#, "p%22w%2f%C3%A9%20%27x%27%26%F0%9F%98%80",
    "p%22w/%C3%A9+'x'%26%F0%9F%98%80", #"p"w/\xc3\xa9 \'x\'&\xf0\x9f\x98\x80"#,
    #"p\"w/\303\251 'x'&\U0001f600"#,
    "p&quot;w/&#233; &#x27;x&apos;&amp;😀", "p\"w/é ''x''&😀", #"p"w/é '\''x'\''&😀"#, #"p\\\"w/é 'x'&😀"#,
    "cCJ3L8OpICd4Jybwn5iA", "7022772FC3A92027782726F09F9880",
    "70 22 77 2f c3 a9 20 27 78 27 26 f0 9f 98 80", "70:22:77:2F:C3:A9:20:27:78:27:26:F0:9F:98:80",
  ])
  func `each usual form is blanked, and nothing beside it`(form: String) {
    #expect(blanked("100% a+b=<\(form)>\\n\n", of: "p\"w/é 'x'&😀\n") == "100% a+b=<[secret]>\\n\n")
  }

  @Test func `a long part, a line of a value and the rest of a wrapped line are blanked`() {
    let key = "0123456789abcdefghijklmnopqrstuvwxyz"
    #expect(blanked("got 0123456789abcdefg…", of: key) == "got [secret]…")
    #expect(blanked("x 0123456789abcdefghijklmnopq\nrstuvwxyz y", of: key) == "x [secret]\n[secret] y")
    #expect(blanked("line 2: hunter2-x!", of: "user: me\nhunter2-x\n") == "line 2: [secret]!")
    #expect(blanked("port 01234 is abcdefgh", of: key) == "port 01234 is abcdefgh")
    #expect(blanked("a yes", of: "yes") == "a yes")
  }

  @Test func `a random value is found within Base64 at any place, and other text stays`() {
    var random = SeededGenerator(seed: SeededGenerator.seed)
    for _ in 0..<200 {
      let bytes = { (count: Int) in (0..<count).map { _ in UInt8(33 + random.below(94)) } }
      let (value, before, after) = (bytes(8 + Int(bytes(1)[0]) % 40), bytes(Int(bytes(1)[0]) % 9), bytes(7))
      var filter = SecretFilter()
      filter.add(value)
      for text in [
        Base64.standard(before + value + after), Base64.urlSafe(before + value + after),
        before + value + after,
      ] {
        #expect(filter.secrets(in: text).contains { $0.count >= value.count })
      }
      let other = bytes(300)
      #expect(filter.blanked(other) == other)
    }
  }
}
