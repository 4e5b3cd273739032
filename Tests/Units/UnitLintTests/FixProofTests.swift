import Diagnostics
import Testing
import UnitGraphs

@testable import UnitLint

/// Fixes of units that work leave them working.
@Suite struct FixProofTests {
  private func settle(_ text: String) -> (texts: [String], again: Int) {
    func run(_ target: LintTarget) -> LintFixes.Settled {
      LintFixes.settle(target) { UnitLint.run($0, stock: .standard.amongOthers) }
    }
    let once = run(LintTarget(LintHarness.entries(text)))
    return (Self.texts(of: once.target), run(once.target).count)
  }

  private static let run = "[Service]\nExecStart=/bin/sleep 100\n[Install]\nWantedBy=multi-user.target\n"

  /// The other unit, a socket or a third unit already says who comes first.
  @Test(arguments: [
    "# a.service\n[Unit]\nBindsTo=b.service\n\(run)# b.service\n[Unit]\nRequires=a.service\nAfter=a.service\n\(run)",
    "# a.service\n[Unit]\nBindsTo=b.service\nBefore=b.service\n\(run)# b.service\n\(run)",
    "# x.socket\n[Unit]\nBindsTo=x.service\n[Socket]\nListenStream=/run/x\n[Install]\nWantedBy=sockets.target\n"
      + "# x.service\n[Service]\nExecStart=/bin/sleep 1\n",
    "# a.service\n[Unit]\nRequires=b.service\n\(run)# b.service\n[Unit]\nAfter=a.service\n\(run)",
    "# a.service\n[Unit]\nRequires=c.service\nAfter=b.service\n\(run)# b.service\n[Unit]\nAfter=c.service\n\(run)"
      + "# c.service\n\(run)",
  ])
  func `an order that exists is not turned round`(text: String) {
    let settled = settle(text)
    let before = LintHarness.entries(text).map { entry in
      if case .file(let bytes) = entry.content { String(decoding: bytes, as: UTF8.self) } else { "" }
    }
    #expect(settled.texts == before)
  }

  @Test(arguments: [
    "[unit]\nRequires=docker.service\n", "[Unit]\nrequires=docker.service\n",
    "[Service]\nRequires=docker.service\n",
    "[Service]\nConditionPathExists=/a\n", "[Unit]\nUser=web\n",
    "[Service]\nExecStartPre=/bin/a %FIND_PORT\n",
    "[Unit]\nDefaultDependencies=no\nBefore=sysinit.target\nRequires=other.service\n",
    "[Unit]\nBefore=network-pre.target\nRequires=docker.service\n",
    "[Service]\nType=oneshot\nRestart=always\n", "[Service]\nRuntimeDirectory=/run/lock\n",
    "[Service]\nExecStop=/bin/printf 'stopped %n'\n",
  ])
  func `a safe fix does not change whether a unit starts`(lines: String) {
    let found = UnitLint.run(LintTarget(LintHarness.entries(lines + Self.run)), stock: .standard.amongOthers)
    #expect(found.diagnostics.contains { $0.fix != nil })
    #expect(settle(lines + Self.run).texts.joined().contains(lines))
  }

  @Test(arguments: [
    ("Environment=DESC=my app LOG=debug", "Environment=DESC=my app LOG=debug"),
    ("Environment=OPTS=-a -b -Dc.d=e", "Environment=\"OPTS=-a -b -Dc.d=e\""),
    ("ExecStop=/bin/sh -c 'date +%m >/log/%n-%H'", "ExecStop=/bin/sh -c 'date +%%m >/log/%n-%H'"),
    ("ExecStop=/bin/printf %s %n", "ExecStop=/bin/printf %%s %n"),
    ("StateDirectory=/var/lib/web", "StateDirectory=web"),
  ])
  func `an unsafe fix leaves the rest of its line as it works`(line: String, fixed: String) {
    let text = "[Service]\n\(line)\n" + Self.run
    #expect(settle(text).texts == [text])
    let source = SourceID(index: 0)
    let result = LintFixes.apply(LintHarness.lint(text), to: [source: Array(text.utf8)], withUnsafe: true)
    let after = result.texts[source].map { String(decoding: $0, as: UTF8.self) } ?? text
    #expect(after.contains("\n\(fixed)\n"), "\(after)")
  }

  @Test func `of two units that require each other neither gets an order`() {
    let settled = settle(
      "# a.service\n[Unit]\nRequires=b.service\n\(Self.run)# b.service\n[Unit]\nRequires=a.service\n\(Self.run)"
    )
    #expect(settled.texts.filter { $0.contains("After=") }.isEmpty, "\(settled.texts)")
    #expect(settled.again == 0)
  }

  @Test func `what a unit is for stays`() {
    let once =
      "[Service]\nExecStart=/bin/import-dump\nRestart=on-failure\n[Install]\nWantedBy=multi-user.target\n"
    #expect(settle(once).texts == [once])
    // The line beside the mistyped one was meant.
    let typo = once.replacing("Restart=on-failure", with: "Restrat=always\nRestartSec=30")
    #expect(settle(typo).texts == [typo])
  }

  @Test(arguments: [
    ("# why\n", ""), (" --auth", ""), ("Nice=5", "Nice=6"), ("Nice=5\n", ""),
    ("[Unit]\n", "[Unit]\nAfter=b.service\n"),
    (" # B=2", "\n# B=2"), ("nice=7", "Nice=7"),
  ])
  func `a harmful fix is not written although its rule calls it safe`(old: String, new: String) {
    let text = "[Unit]\n[Service]\n# why\nExecStart=/bin/a --auth\nNice=5\nnice=7\nEnvironment=A=1 # B=2\n"
    let rule = Rule("XX001", "test", finds: "", why: "", example: "", instead: "")
    let span = Span(source: SourceID(index: 0), start: 0, end: text.utf8.count)
    func isProved(_ fixed: String) -> Bool {
      let finding = Diagnostic(rule, "wrong", at: span, fix: Fix(.safe, [.init(span, fixed)]))
      return !LintFixes.proved([finding], in: [LintTarget(LintHarness.entries(text))]) { _ in Report() }
        .isEmpty
    }
    #expect(isProved(text + "\n"))
    #expect(!isProved(text.replacing(old, with: new)))
  }

  /// Of each service's three fixes, one is safe, one would override a line, and one would bring a warning.
  @Test func `more units with unsafe fixes need no more trials`() {
    func countTrials(units: Int) -> Int {
      let lines = "[Service]\nnice=5\nUMask=0077\numask=0022\nExecStart=/sbin/sshd -D\ntype=forking\n"
      let target = LintTarget(LintHarness.entries((0..<units).map { "# s\($0).service\n\(lines)" }.joined()))
      let findings = UnitLint.run(target, stock: .standard.amongOthers).sorted
      #expect(findings.count { $0.fix?.applicability == .safe } == 3 * units)
      var trials = 0
      let proved = LintFixes.proved(findings, in: [target]) { targets in
        trials += 1
        return UnitLint.run(targets[0], stock: .standard.amongOthers)
      }
      #expect(proved.map { $0.fix?.edits.map(\.text) } == Array(repeating: ["Nice"], count: units))
      return trials
    }
    #expect(countTrials(units: 60) == countTrials(units: 2))
  }

  /// The fix of the harmful word brings an error in the file of the last word, whose own fix is safe.
  @Test(arguments: [["bad", "good"], ["good", "bad", "good", "good"], ["good", "good", "bad", "good"]])
  func `a fix is not blamed for the harm that another does in its file`(words: [String]) {
    let rule = Rule("XX001", "test", finds: "", why: "", example: "", instead: "")
    let entries = words.enumerated().map { index, word in
      UnitFolderEntry(
        path: "s\(index).service", content: .file(Array(word.utf8)), source: SourceID(index: UInt32(index)))
    }
    let settled = LintFixes.settle(LintTarget(entries)) { target in
      var report = Report()
      for (entry, word) in zip(target.entries, Self.texts(of: target)) {
        let span = Span(source: entry.source, start: 0, end: word.utf8.count)
        if word == "BAD" {
          report.add(
            Diagnostic(rule, "broken", at: Span(source: entries[words.count - 1].source, start: 0, end: 1)))
        } else if word != "GOOD" {
          report.add(Diagnostic(rule, word, at: span, fix: Fix(.safe, [.init(span, word.uppercased())])))
        }
      }
      return report
    }
    #expect(Self.texts(of: settled.target) == words.map { $0 == "good" ? "GOOD" : $0 })
  }

  @Test func `an unsafe fix of a shared drop-in does not hold back the fixes of its units`() {
    let unit = "[Service]\nExecStart=/bin/a\nUMask=0077\nnice=5\n"
    let dropIn = "[Service]\numask=0022\n"
    let settled = settle("# a-1.service\n\(unit)# a-2.service\n\(unit)# a-.service.d/mask.conf\n\(dropIn)")
    let fixed = unit.replacing("nice", with: "Nice")
    #expect(settled.texts == [fixed, fixed, dropIn])
  }

  private static func texts(of target: LintTarget) -> [String] {
    target.entries.map { entry in
      if case .file(let bytes) = entry.content { String(decoding: bytes, as: UTF8.self) } else { "" }
    }
  }

  /// A fix is tried with the units that it makes: here one brings an error, and one leaves its finding.
  @Test func `only proved fixes are written`() {
    let rule = Rule("XX001", "test", finds: "", why: "", example: "", instead: "")
    let bytes = Array("good bad vain".utf8)
    let source = SourceID(index: 0)
    func finding(_ word: String, _ start: Int) -> Diagnostic {
      let span = Span(source: source, start: start, end: start + word.utf8.count)
      return Diagnostic(rule, word, at: span, fix: Fix(.safe, [.init(span, word.uppercased())]))
    }
    let target = LintTarget([.init(path: "a.service", content: .file(bytes), source: source)])
    let settled = LintFixes.settle(target) { target in
      guard case .file(let bytes)? = target.entries.first?.content else { return Report() }
      let text = String(decoding: bytes, as: UTF8.self)
      var report = Report()
      for (word, start) in [("good", 0), ("bad", 5)] where text.contains(word) {
        report.add(finding(word, start))
      }
      report.add(finding("vain", 9))
      if text.contains("BAD") { report.add(Diagnostic(rule, "broken", at: nil)) }
      return report
    }
    guard case .file(let result)? = settled.target.entries.first?.content else { return }
    #expect(String(decoding: result, as: UTF8.self) == "GOOD bad vain")
    #expect(settled.count == 1)
  }
}
