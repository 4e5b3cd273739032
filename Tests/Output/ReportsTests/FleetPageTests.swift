import FleetModel
import Host
import Reports
import Requirements
import Testing

@Suite(.requires(.python)) struct FleetPageTests {
  /// The links of a page, and the text of each; fails where an element stays open or something is fetched.
  private static let reader = """
    import html.parser, sys
    class Page(html.parser.HTMLParser):
        def __init__(self):
            super().__init__(); self.open = []; self.links = []; self.ids = []
        def handle_starttag(self, tag, attributes):
            assert tag not in ("script", "link", "img", "iframe", "object"), tag
            values = dict(attributes)
            if tag not in ("br", "meta"): self.open.append(tag)
            if tag == "a": self.links.append([values["href"], ""])
            if "id" in values: self.ids.append(values["id"])
        def handle_endtag(self, tag):
            assert self.open.pop() == tag, tag
        def handle_data(self, data):
            if "a" in self.open: self.links[-1][1] += data
    page = Page(); page.feed(sys.stdin.read()); page.close()
    assert not page.open, page.open
    assert [path[1:] for path, _ in page.links if path[0] == "#"] == page.ids, page.ids
    for path, text in page.links: print(path, text)
    """

  private func links(_ page: [UInt8]) throws -> [String] {
    let result = try HostProgram.run(["python3", "-c", Self.reader], input: page)
    try #require(result.status == 0, "\(String(decoding: result.errors, as: UTF8.self))")
    return String(decoding: result.output, as: UTF8.self).split(separator: "\n").map(String.init)
  }

  @Test func `the page of a fleet leads to all there is`() throws {
    let fixture = try Fixture(system: .nixos(stateVersion: "25.11"), joining: 1)
    var built: [Name: FleetPage.Entry] = [:]
    for (index, entry) in fixture.fleet.roster.prefix(3).enumerated() {
      built[entry.name.value] = FleetPage.Entry(hasPage: index != 1, warnings: index, notes: 1)
    }
    let page = FleetPage.html(
      for: fixture.fleet, nodes: fixture.nodes, built: built, hasFlake: true,
      findings: [
        PageFinding(
          severity: "warning", code: "FL999", message: "<b>&", place: "fleet.yaml:3", help: "remove it")
      ])
    let links = try links(page)
    for link in [
      "RUNBOOK.md Runbook", "fleet.json Fleet as JSON", "flake/flake.nix Flake", "#nodes Nodes",
      "#groups Quorum groups",
      "#ports Ports", "#findings Findings", "node01/report/index.html node01", "node02/manifest.json node02",
      "node01/report/index.html#findings 1 note", "node03/report/index.html#findings 2 warnings, 1 note",
    ] { #expect(links.contains(link), "\(link)") }
    // The node that was never built, and what it would be found at.
    #expect(!links.contains { $0.contains("node04") })
    let text = String(decoding: page, as: UTF8.self)
    for part in [
      "<td>not built</td>", "<td>2 of 3</td>", "<code>tcp/8443</code>", "node01, node02, node03, node04",
      "<mark>warning</mark>", "&lt;b&gt;&amp;. To fix it: remove it", "<code>fleet.yaml:3</code>",
    ] { #expect(text.contains(part), "\(part)") }
  }

  @Test func `a fleet without groups, ports and findings has a page`() throws {
    var fleet = try Fixture(system: .nixos(stateVersion: "25.11")).fleet
    fleet.groups = [:]
    #expect(
      try links(FleetPage.html(for: fleet, nodes: [], built: [:])).filter { $0.hasPrefix("#") } == [
        "#nodes Nodes"
      ])
  }
}
