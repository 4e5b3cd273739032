import Bundles
import Testing

@Suite struct KeptLinesTests {
  private func recipe(_ text: String) -> FileRecipe {
    FileRecipe(owner: "root", mode: 0o600, quoting: .text, parts: [.text(text)], keep: ["monitor", "id"])
  }

  @Test(arguments: [
    ("monitor a 2\n", "monitor a 3\n", "monitor a 2\n", ["-monitor a 2", "+monitor a 3"]),
    ("monitor a 2\n", "monitor a 3\n", "monitor b 2\n", ["+monitor a 3"]),
    ("monitor a 2\n", "monitor a 2\n  monitor c 2\n", "monitor a 2\n", ["+monitor c 2"]),
    ("monitor a 2\n", "port 1\n", "monitor b 2\n", ["-monitor a 2"]),
    ("monitor a 2\n", "port 1\n", "id 7\n", []),
    ("monitor a 2\n", "monitor a 3\n", "monitor a 3\n", []),
    ("monitor a 2\nport 1\n", "monitor a 2\nport 2\n", "monitor b 2\nid 7\n", []),
  ])
  func `only a change of the profile that the file will lack is held back`(
    old: String, new: String, file: String, held: [String]
  ) throws {
    let lines = try #require(KeptLines(of: recipe(new), at: "etc/conf"))
    #expect(
      lines.held(since: recipe(old), by: Array(file.utf8)).map { ($0.stays ? "-" : "+") + $0.line } == held)
  }

  @Test func `overwriting one beginning leaves the daemon's other lines`() throws {
    let content = try recipe("monitor a 3\nid 1\n").content(
      replacing: Array("id 7\nmonitor b 2\nmonitor c 2\n".utf8), overwriting: ["monitor"]
    ) { _ in nil }
    #expect(String(decoding: content, as: UTF8.self) == "monitor a 3\nid 7\n")
  }
}
