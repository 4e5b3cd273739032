internal import Diagnostics
internal import UnitGraphs
internal import UnitLint

/// Corrects the findings of single directories by those of the graphs that they share. Nothing proves that two
/// directories are for one host, so no error comes or goes.
enum ProjectFindings {
  /// What is the same cycle in two graphs.
  private enum Key: Hashable {
    case place(Code, Span?)
    /// It may be told from another of its lines, and by another rule.
    case edges(Set<String>, in: Set<SourceID>)
  }

  static func of(_ hosts: [HostUnits], lint: (HostUnits) -> Report) -> Report {
    var hosts = hosts
    var graphs: [HostUnits] = []
    // These count only for their cycles.
    var doubtfulGraphs: [HostUnits] = []
    if hosts.count > 1 {
      let mentions = mentionsOfServices(in: hosts)
      for var project in UnitProject.all(of: hosts) {
        project.introduceDirectories(mentions: mentions)
        for (position, host) in zip(project.positions, project.hosts) { hosts[position] = host }
        graphs += project.graphs
        doubtfulGraphs += project.graphsOfRivalRoles
      }
      doubtfulGraphs += UnitProject.graphsOfAllUserUnits(in: hosts)
    }
    let alone: Report = hosts.reduce(into: Report()) { $0.merge(lint($1)) }
    let together =
      graphs.flatMap { lint($0).diagnostics }
      + doubtfulGraphs.flatMap { lint($0).diagnostics.filter(\.isPath) }
    guard !graphs.isEmpty || !together.isEmpty else { return alone }
    var worst: [Key: Severity] = [:]
    func record(_ finding: Diagnostic) {
      for key in keys(of: finding) { worst[key] = max(worst[key] ?? .note, finding.severity) }
    }
    for finding in alone.diagnostics { record(finding) }
    let told: [Span?: [Diagnostic]] = Dictionary(grouping: alone.diagnostics, by: \.span)
    let again: [Span?: [Diagnostic]] = Dictionary(grouping: together, by: \.span)
    var gained: Report = Report()
    for finding in together.filter(\.holdsAcrossDirectories).map(lowered) {
      if finding.isPath {
        if keys(of: finding).compactMap({ worst[$0] }).contains(where: { $0 >= finding.severity }) {
          continue
        }
        record(finding)
      } else if isAmong(finding, told, own: again) {
        continue
      }
      gained.add(finding)
    }
    let judged: Set<SourceID> = Set(graphs.flatMap { $0.files.asked ?? [] })
    var kept: Report = alone.filter { finding in
      guard finding.severity < .error, let span = finding.span, judged.contains(span.source) else {
        return true
      }
      if finding.isPath { return keys(of: finding).allSatisfy { worst[$0] == finding.severity } }
      return !finding.mayBeRefutedElsewhere || isAmong(finding, again, own: told)
    }
    kept.merge(gained)
    return kept
  }

  /// Returns for each service the positions of the hosts whose files name it.
  private static func mentionsOfServices(in hosts: [HostUnits]) -> [String: [Int]] {
    var mentions: [String: [Int]] = [:]
    for (position, host) in hosts.enumerated() {
      for name in servicesNamed(in: host.files.entries) { mentions[name, default: []].append(position) }
    }
    return mentions
  }

  /// The services that some files, or links that enable them, name.
  private static func servicesNamed(in entries: [UnitFolderEntry]) -> Set<String> {
    var names: Set<String> = []
    for entry in entries {
      guard case .file(let bytes) = entry.content else {
        names.insert(String(entry.path.split(separator: "/").last ?? ""))
        continue
      }
      for line in bytes.split(separator: 0x0a) where line.first != UInt8(ascii: "#") {
        for word in line.split(whereSeparator: { $0 <= 0x20 || $0 == UInt8(ascii: "=") })
        where word.suffix(8).elementsEqual(".service".utf8) {
          names.insert(String(decoding: word, as: UTF8.self))
        }
      }
    }
    return names
  }

  private static func keys(of finding: Diagnostic) -> [Key] {
    guard finding.isPath else { return [] }
    return [
      .place(finding.code, finding.span),
      .edges(Set(finding.related.map(\.message)), in: Set(finding.related.map(\.span.source))),
    ]
  }

  /// Whether another run has a finding too. A message may change with the graph, so it only counts where the other run
  /// finds less in that line.
  private static func isAmong(
    _ finding: Diagnostic, _ other: [Span?: [Diagnostic]], own: [Span?: [Diagnostic]]
  ) -> Bool {
    let messages: ([Span?: [Diagnostic]]) -> Set<String> = { run in
      Set(run[finding.span, default: []].filter { $0.code == finding.code }.map(\.message))
    }
    return messages(other).contains(finding.message) || messages(other).count >= messages(own).count
  }

  private static func lowered(_ finding: Diagnostic) -> Diagnostic {
    var lowered: Diagnostic = finding
    lowered.severity = min(finding.severity, .warning)
    lowered.fix = finding.fix.map { Fix(.unsafe, $0.edits) }
    lowered.help = [finding.help, "this assumes that one host has the units of several directories"]
      .compactMap(\.self).joined(separator: "; ")
    return lowered
  }
}
