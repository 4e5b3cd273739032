import Diagnostics
import Testing
import UnitGraphs

@testable import UnitLint

@Suite struct LintFixesTests {
  private func fix(_ text: String, withUnsafe: Bool = false) -> (text: String, count: Int) {
    let entries = LintHarness.entries(text)
    guard case .file(let bytes)? = entries.first?.content else { return (text, 0) }
    let source = SourceID(index: 0)
    let result = LintFixes.apply(LintHarness.lint(text), to: [source: bytes], withUnsafe: withUnsafe)
    return (String(decoding: result.texts[source] ?? bytes, as: UTF8.self), result.applied.count)
  }

  @Test func `all fixes of a file are applied in one go`() {
    let (text, count) = fix(
      """
      [Unit]
      After=network-online.target
      Requires=dbus
      [Service]
      Timeoutsec=5
      ExecStart=/bin/server
      # keep
      Restart=on-failure # up
      After=time-sync.target
      [Install]
      WantedBy=multi-user.target
      """, withUnsafe: true)
    #expect(count >= 5)
    #expect(text.contains("Wants=network-online.target\n"))
    #expect(text.contains("Requires=dbus.service\n"))
    #expect(text.contains("Restart=on-failure\n") && text.contains("# keep\n"))
    #expect(text.contains("After=time-sync.target\n[Service]"))
  }

  @Test(
    arguments: [
      ("Restart=on-failure  # up", "# up\nRestart=on-failure"),
      ("  TimeoutSec=5\t; é", "  ; é\n  TimeoutSec=5"),
      ("Environment=A=1 \\\n# own\n  B=2 # last", "# last\nEnvironment=A=1 \\\n# own\n  B=2"),
    ], ["\n", "\r\n"])
  func `a comment after a value moves above its setting`(lines: (String, String), ending: String) throws {
    let unit = { (line: String) in "[Service]\nExecStart=/bin/true\n\(line)".replacing("\n", with: ending) }
    let (bytes, source) = (Array(unit(lines.0).utf8), SourceID(index: 0))
    let target = LintTarget([UnitFolderEntry(path: "a.service", content: .file(bytes), source: source)])
    let result = LintFixes.apply(UnitLint.run(target, LintHarness.settings).sorted, to: [source: bytes])
    #expect(String(decoding: try #require(result.texts[source]), as: UTF8.self) == unit(lines.1))
  }

  @Test(arguments: [
    "ExecStop=/bin/import --comment-char # --dry-run",
    "ExecStop=/bin/stop \\\n  --port 80 # public \\\n  --auth",
    "Environment=A=1 # first \\\n  B=2", "RuntimeDirectory=a \\ # first\nNice=5",
  ])
  func `a comment that may be more than one is left to the user`(line: String) {
    let found = LintHarness.lint("[Service]\nExecStart=/bin/true\n" + line).filter {
      [InlineComment.rule.code, InlineComment.kept.code].contains($0.code)
    }
    #expect(found.count == 1 && found.allSatisfy { $0.fix?.applicability != .safe })
  }

  @Test(arguments: [
    ("User=nobody", false), ("# who\n  User = nobody", false), ("[Install]", false), ("  --port=80", true),
  ])
  func `joining the line after a backslash is left to the user`(line: String, isRest: Bool) {
    let found = LintHarness.lint("[Service]\nExecStart=/bin/echo a \\ \n" + line)
    let finding = found.first { $0.code == BlankAfterBackslash.rule.code }
    #expect(finding?.fix?.applicability == .unsafe)
    #expect(finding?.help?.contains("or the backslash") == !isRest)
  }

  @Test func `fixing ends`() {
    var text =
      "[Unit]\nRequires=dbus.service\nBindsTo=basic.target, dbus\nAfter=network-online.target example.service\n"
      + "[Service]\nStartLimitBurst=5\nExecStart=/bin/date +%Q\nRestart=on-failure # up\nEnvironment=A=b c\n"
    for _ in 0..<6 { text = fix(text).text }
    #expect(fix(text).count == 0, "\(text)")
    #expect(text == fix(text).text)
  }
}
