import Bundles
import Testing

@testable import Deployment

struct ChangedFilesTests {
  private func plan(added: [String] = [], changed: [String] = [], removed: [String] = []) -> ReleasePlan {
    var plan = ReleasePlan()
    (plan.added, plan.changed, plan.removed) = (added, changed, removed)
    return plan
  }

  @Test func `each file is listed once, with what happens to it`() {
    let plans = [
      plan(added: ["etc/new", "etc/both"], removed: ["opt/old\u{1b}[2J"]),
      plan(added: ["etc/new"], changed: ["etc/both"]),
    ]
    #expect(
      ChangedFiles(plans).lines == [
        "files that change:", "  ~ /etc/both", "  + /etc/new", "  - /opt/old [2J",
      ])
    #expect(ChangedFiles([plan()]).lines == [])
  }

  @Test func `thousands of files do not hide the few others`() {
    let many = (0..<3000).map { "opt/web/lib/\($0 % 50)/\($0).js" }
    let changes = plan(
      added: many, changed: ["opt/web/server", "etc/web.ini"], removed: ["opt/web/lib/old.js"])
    #expect(
      ChangedFiles([changes]).lines == [
        "files that change (--format json lists all 3003):", "  ~ /etc/web.ini",
        "  ~ /opt/web/lib/  3000 added, 1 removed", "  ~ /opt/web/server",
      ])
  }

  @Test(arguments: [2, 5, 20, 21, 400])
  func `the list is bounded however wide the tree is`(width: Int) {
    let paths = (0..<2000).map { "\($0 % width)/\($0 / width % width)/\($0)" }
    #expect(ChangedFiles([plan(changed: paths)]).lines.count <= ChangedFiles.lineLimit + 1)
  }
}
