import Bundles
import Encodings
import Testing

/// Files that a node makes: secrets in their places, and lines that belong to the daemon.
@Suite struct FileRecipeTests {
  private func recipe(_ quoting: FileRecipe.Quoting, isLine: Bool = true, isURL: Bool = false) -> FileRecipe {
    let secret = FileRecipe.Secret(path: "etc/key", isLine: isLine, isPercentEncoded: isURL)
    return FileRecipe(
      owner: "db", mode: 0o600, quoting: quoting, parts: [.text("\""), .secret(secret), .text("\"")], keep: []
    )
  }

  private func text(_ recipe: FileRecipe, _ secret: String = "", replacing former: String? = nil) throws
    -> String
  {
    let bytes = try recipe.content(replacing: former.map { Array($0.utf8) }) { _ in Array(secret.utf8) }
    return String(decoding: bytes, as: UTF8.self)
  }

  @Test func `a string of JSON gives back any secret`() throws {
    let secret = String(decoding: UInt8(0)...127, as: UTF8.self) + "ä\n"
    let written = try text(recipe(.string, isLine: false), secret)
    #expect(try JSONReader.parse(Array(written.utf8)).text == secret)
  }

  @Test func `each place has its own escapes`() throws {
    let secret = #"a "$b`\/ä"# + "\r\n"
    #expect(try text(recipe(.text), secret) == #""a "$b`\/ä""#)
    #expect(try text(recipe(.variable), secret) == #""a \"\$b\`\\/ä""#)
    #expect(try text(recipe(.text, isURL: true), secret) == #""a%20%22%24b%60%5C%2F%C3%A4""#)
  }

  @Test(
    arguments: [
      (.text, [97, 10, 98], "contains a line break"), (.variable, [0], "contains a NUL byte"),
      (.string, [255], "is not valid UTF-8"), (.text, nil, "is missing"),
    ] as [(FileRecipe.Quoting, [UInt8]?, String)])
  func `a secret that does not fit its place is refused`(
    quoting: FileRecipe.Quoting, secret: [UInt8]?, reason: String
  ) {
    let flaw = #expect(throws: FileRecipe.Flaw.self) {
      try recipe(quoting).content(replacing: nil) { _ in secret }
    }
    #expect(flaw?.reason == reason)
  }

  @Test(
    arguments: [
      (nil, "port 2\nreplicaof a\nsave no\n"), ("port 1\n", "port 2\nsave no\n"),
      ("port 1\nextra\n  replicaof b", "port 2\n  replicaof b\nsave no\n"),
      ("known x\nreplicaof b\nknown y\n", "port 2\nreplicaof b\nsave no\nknown x\nknown y\n"),
    ] as [(String?, String)])
  func `the daemon's lines stay, and so does their absence`(former: String?, expected: String) throws {
    let recipe = FileRecipe(
      owner: "db", mode: 0o600, quoting: .text, parts: [.text("port 2\nreplicaof a\nsave no\n")],
      keep: ["replicaof", "known"])
    #expect(try text(recipe, replacing: former) == expected)
    #expect(try text(recipe, replacing: expected) == expected)
  }

  @Test func `a recipe is read as it was written, and leads to no file outside the node`() {
    let written = recipe(.variable, isURL: true)
    #expect(FileRecipe(reading: written.bytes) == written)
    for (old, new) in [("etc/key", "../key"), ("600", "4755"), ("variable", "shell")] {
      let changed = String(decoding: written.bytes, as: UTF8.self).replacing(old, with: new)
      #expect(FileRecipe(reading: Array(changed.utf8)) == nil, "\(new)")
    }
  }
}
