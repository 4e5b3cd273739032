import Diagnostics
import Host
import Repository
import Testing

@testable import AllRules

/// docs/reference/rules.md: the rules that have no page of their own.
@Suite struct RulePageTests {
  private static let families = [
    ("PR", "profiles"), ("FL", "fleets"), ("DK", "disks"), ("NB", "network boot and installation"),
    ("NX", "NixOS"),
    ("BU", "bundles"), ("CE", "secrets and certificates"), ("BR", "the start of a fleet"), ("RO", "rollouts"),
    ("IM", "imports"),
    ("SY", "the linter's settings and baselines"),
  ]

  private func text(_ page: String) throws -> String {
    String(
      decoding: try HostFile.read(Repository.root + "/docs/reference/" + page, limit: 1 << 20), as: UTF8.self)
  }

  private var page: String {
    let introduction = """
      # Other rules

      Each finding of imagegen has a code, such as `FL031`. `imagegen explain FL031` prints why the rule exists, with an example
      and its correction. [Lint rules](lint-rules.md) has the rules for systemd units, and [node rules](node-rules.md) has
      those that a node checks before it installs a release.

      An error stops the command, a warning names something that is probably wrong, and a note is advice.

      <!-- Generated from the rules by RulePageTests. -->

      """
    let units = (try? text("lint-rules.md")) ?? ""
    return Self.families.reduce(introduction) { page, family in
      let rows = RuleCatalogue.all.filter {
        $0.code.family == family.0 && !units.contains("\n| \($0.code) |")
      }.map { rule in
        let finds = rule.finds.split(separator: "`", omittingEmptySubsequences: false).enumerated().map {
          index, part in
          index.isMultiple(of: 2) ? part.replacing("<", with: "&lt;") : part
        }.joined(separator: "`").replacing("|", with: "\\|").replacing("\n", with: " ")
        return "| \(rule.code) | \(rule.name) | \(rule.severity.rawValue) | \(finds) |\n"
      }
      return page + "\n## \(family.0): \(family.1)\n\n| code | name | severity | finds |\n|---|---|---|---|\n"
        + rows.joined()
    }
  }

  @Test func `the page is current`() throws {
    let isCurrent = (try? text("rules.md")) == page
    if !isCurrent, HostEnvironment.value("IMAGEGEN_RECORD") != nil {
      try HostFile.write(Array(page.utf8), to: Repository.root + "/docs/reference/rules.md", mode: 0o644)
    }
    #expect(isCurrent, "docs/reference/rules.md differs: IMAGEGEN_RECORD=1 writes it anew")
  }

  @Test func `every rule is on one of the pages`() throws {
    let rows = try (page + text("lint-rules.md") + text("node-rules.md")).split(separator: "\n")
    let listed = Set(rows.map { $0.dropFirst(2).prefix(5) })
    #expect(RuleCatalogue.all.map(\.code.description).filter { !listed.contains($0[...]) } == [])
  }
}
