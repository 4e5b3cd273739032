import Bundles
import Diagnostics
import Host
import Repository
import Testing

@testable import AllRules

/// The manuals of the node's rules, and the table that docs/reference/node-rules.md has of them.
@Suite struct NodeRulePageTests {
  @Test(arguments: NodeRule.allCases)
  func `a manual has the code of its rule, and says when to skip it if that is possible`(rule: NodeRule) {
    #expect(RuleCatalogue.rule(rule.rawValue) == Rule(rule))
    #expect(rule.manual.skipWhen.isEmpty != rule.isWaivable)
  }

  @Test func `the page lists every rule`() throws {
    let path = Repository.root + "/docs/reference/node-rules.md"
    let former = String(decoding: try HostFile.read(path, limit: 1 << 20), as: UTF8.self)
    var paragraphs = former.split(separator: "\n\n", omittingEmptySubsequences: false).map(String.init)
    let table = try #require(paragraphs.firstIndex { $0.hasPrefix("| rule |") })
    let rows = NodeRule.allCases.map { rule in
      let skip = rule.isWaivable ? "yes" : "no"
      return
        "| \(rule.rawValue) | \(rule.manual.name) | \(rule.code.rawValue) | \(skip) | \(rule.manual.finds) |"
    }
    paragraphs[table] = (["| rule | name | status | skip | finds |", "|---|---|---|---|---|"] + rows).joined(
      separator: "\n")
    let page = paragraphs.joined(separator: "\n\n")
    if former != page, HostEnvironment.value("IMAGEGEN_RECORD") != nil {
      try HostFile.write(Array(page.utf8), to: path, mode: 0o644)
    }
    let isCurrent = former == page
    #expect(isCurrent, "docs/reference/node-rules.md differs: IMAGEGEN_RECORD=1 writes its table anew")
  }
}
