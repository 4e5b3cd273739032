internal import Diagnostics
internal import FleetModel

/// Checks that the directories, links and absent paths of a node agree with each other and with its files.
enum PathEntryCheck {
  static let rule: Rule = Rule(
    "FL137", "path-entry-conflict", stopsOnlyReleases: true,
    finds: "A directory, link or absent path where the node also gets something else.",
    why: "A path can only be one thing, and nothing can be installed below a link or an absent path.",
    example: "files: {site: {path: /etc/site, absent: true}, page: {path: /etc/site/page, text: hello}}",
    instead: "files: {site: {path: /etc/site, directory: true}, page: {path: /etc/site/page, text: hello}}")

  static func report(on node: Node) -> Report {
    let entries = [node.timeZoneLink].compactMap(\.self) + node.services.flatMap(\.pathEntries)
    var report = Report()
    guard !entries.isEmpty else { return report }
    var contents: [Sourced<TargetPath>] = []
    for service in node.services {
      contents += service.files.map(\.path)
      contents += service.directories.map(\.path)
      contents += service.downloads.map(\.path)
      contents += service.programs.map(\.path)
    }
    for (index, entry) in entries.enumerated() {
      let earlier = entries[..<index].first { $0.path.value == entry.path.value && $0.kind != entry.kind }
      let isDirectory = entry.directoryRights != nil
      let others = contents + entries.map(\.path).filter { $0.value != entry.path.value }
      let covered = others.first {
        isDirectory ? $0.value == entry.path.value : $0.value.isAtOrBelow(entry.path.value)
      }
      guard let other = earlier?.path ?? covered else { continue }
      report.add(
        Diagnostic(
          rule, "\(entry.path.value) is to be \(entry.summary), but another entry needs \(other.value)",
          at: entry.path.span, related: other.span.map { [Label("the other one is here", at: $0)] } ?? [],
          help: "remove one of the two, or change its path", node: node.name.value.description))
    }
    return report
  }
}
