import CompanionLint
import Diagnostics
import Host
import Repository
import Testing
import UnitGraphs

@testable import UnitLint

/// docs/reference/lint-rules.md: every rule of the linter, from its manual, and what of the catalogue is no rule.
@Suite struct RuleListTests {
  @Test func `the page lists every rule`() throws {
    let page = RuleListPage.text
    let path = Repository.root + "/docs/reference/lint-rules.md"
    let former = try HostFile.status(path) == nil ? [] : try HostFile.read(path, limit: 1 << 20)
    if former != Array(page.utf8), HostEnvironment.value("IMAGEGEN_RECORD") != nil {
      try HostFile.write(Array(page.utf8), to: path, mode: 0o644)
    }
    #expect(
      String(decoding: former, as: UTF8.self) == page,
      "docs/reference/lint-rules.md differs: read the difference, then IMAGEGEN_RECORD=1 writes the page anew"
    )
  }

  /// Every number of the catalogue is a rule or has a reason why it is none, and never both.
  @Test func `the catalogue is complete`() {
    let known = Set(UnitLintRules.all.map(\.code.description))
    let leftOut = Set(LeftOutRules.reasons.map(\.code))
    #expect(leftOut.count == LeftOutRules.reasons.count)
    #expect(known.isDisjoint(with: leftOut))
    for code in LeftOutRules.catalogue {
      #expect(known.contains(code) || leftOut.contains(code), "\(code) is neither a rule nor left out")
    }
  }
}

/// The page's text.
private enum RuleListPage {
  static var text: String {
    let rules = UnitLintRules.all + TagRules.all + CompanionRules.all
    var lines = [
      "# Lint rules", "",
      "`imagegen lint` checks systemd units with these \(rules.count) rules. `imagegen explain CODE` prints the manual of a",
      "rule, with its reason and an example. `imagegen lint --fix` applies _safe_ fixes. _Unsafe_ fixes may change what a",
      "unit does: the JSON and SARIF formats contain them for you to review. [Linting](../lint/linting.md) describes the",
      "command.",
    ]
    for (family, title) in families {
      let members = rules.filter { $0.code.family == family }
      lines += [
        "", "## \(family): \(title)", "", "| code | name | severity | finds | fix |", "|---|---|---|---|---|",
      ]
      for rule in members {
        let severity =
          rule.severity.rawValue + (UnitLintRules.tastes.contains(rule.code) ? ", on request" : "")
        lines.append(
          "| \(rule.code) | \(rule.name) | \(severity) | \(cell(rule.finds)) | \(fix(of: rule)) |"
        )
      }
    }
    if !LeftOutRules.reasons.isEmpty {
      lines += ["", "## Unused codes", ""] + LeftOutRules.reasons.map { "- \($0.code): \($0.reason)" }
    }
    return lines.joined(separator: "\n") + "\n"
  }

  private static let families = [
    ("SY", "how a unit file is written"), ("GR", "what units need of each other, and in what order"),
    ("IN", "links, aliases and [Install]"), ("EX", "the programs that units start"),
    ("LC", "how units start, stop and start again"),
    ("EN", "the variables and files that programs start with"),
    ("SE", "secrets, users and sandboxes"), ("TP", "templates and their instances"), ("DR", "drop-ins"),
    ("TI", "timers, sockets and paths"), ("MT", "mounts, automounts and swaps"),
    ("QD", "Quadlets"), ("NW", ".network, .netdev and .link files"), ("TF", "tmpfiles.d"),
    ("SU", "sysusers.d"),
  ]

  private static func cell(_ text: String) -> String { text.replacing("|", with: "\\|") }

  private static func findings(in text: String, of rule: Rule) -> [Diagnostic] {
    guard CompanionRules.all.contains(rule) else {
      return LintHarness.lint(text, LintHarness.settings(for: rule.code))
    }
    var (files, entries): ([CompanionFile], [UnitFolderEntry]) = ([], [])
    for (index, part) in text.split(separator: "# ").enumerated() {
      let name: String = String(part.prefix { $0 != "\n" })
      let (bytes, source) = (Array(part.dropFirst(name.count).utf8), SourceID(index: UInt32(index)))
      if let file = CompanionFile(path: "/" + name, bytes: bytes, form: .source, source: { source }) {
        files.append(file)
      } else {
        entries.append(UnitFolderEntry(path: name, content: .file(bytes), source: source))
      }
    }
    return HostCompanions(files, among: CompanionSet(files))
      .lint(with: UnitSet(entries: entries), asked: nil, LintSettings(), stock: .standard).diagnostics
  }

  /// The best fix that the rule's example and the texts that it fires on get.
  private static func fix(of rule: Rule) -> String {
    let texts = [rule.example] + RuleFixture.named(rule.code.description).fires
    let fixes = texts.flatMap { findings(in: $0, of: rule) }.filter {
      $0.code == rule.code
    }.compactMap(
      \.fix?.applicability)
    if fixes.contains(where: { $0 == .safe }) { return "safe" }
    return fixes.contains(where: { $0 == .unsafe }) ? "unsafe" : ""
  }
}
