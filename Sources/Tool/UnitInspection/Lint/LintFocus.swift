internal import Diagnostics
internal import Host
internal import UnitGraphs
internal import UnitLint

/// The files of a tree that `lint --within` reports on and fixes. The whole tree decides what is found.
struct LintFocus {
  /// The files that were named, or that are in a named directory.
  let sources: Set<SourceID>
  private let treeSources: Set<SourceID>

  /// Refuses a path that does not exist or is outside the tree. A file that the tree's lint leaves out is no error.
  ///
  /// - Parameter installed: The places of the files to which the paths give their names, as a playbook does.
  init(on paths: [String], and installed: [String], within tree: String, hosts: [HostUnits])
    throws(CommandFailure)
  {
    let top = HostFile.real(tree)
    var files = Set(installed)
    var directories: [String] = []
    for path in paths {
      let status: FileStatus?
      do throws(HostError) { status = try HostFile.status(path) } catch { throw .environment(error) }
      guard let status else { throw .usage("\(path) does not exist", help: "name a file below \(tree)") }
      let place = status.kind == .directory ? HostFile.real(path) : UnitPlaces.place(of: path)
      guard place == top || WorkingFolder.relative(place, to: top) != nil else {
        throw .usage("\(path) is not below \(tree)", help: "give --within a directory that contains it")
      }
      if status.kind == .directory { directories.append(place + "/") } else { files.insert(place) }
    }
    var sources = Set<SourceID>()
    for host in hosts {
      for (source, isAsked) in host.sources where isAsked {
        let places = [host.registry.path(of: source), host.linkedFiles[source]].compactMap {
          $0.map(UnitPlaces.place)
        }
        if places.contains(where: { files.contains($0) || directories.contains(where: $0.hasPrefix) }) {
          sources.insert(source)
        }
      }
    }
    self.sources = sources
    treeSources = Set(hosts.flatMap(\.sources).map(\.source))
  }

  /// Returns the same hosts, in which only the named files are asked about.
  func narrow(_ hosts: [HostUnits]) -> [HostUnits] {
    hosts.map { host in
      guard host.node == nil else { return host }
      var narrowed = host
      narrowed.files.asked = Set(
        host.sources.filter { $0.isAsked && sources.contains($0.source) }.map(\.source))
      narrowed.loaded = host.loaded
      return narrowed
    }
  }

  /// Returns the findings of the whole tree that involve a named file, and the cycles that it causes.
  func filter(_ report: Report, in hosts: [HostUnits], run: LintRun) -> Report {
    guard !report.diagnostics.allSatisfy(pointsToNamedFile) else { return report }
    // A drop-in may cause a finding in its unit's file, and a unit may be in a cycle by its defaults alone.
    let caused = Set(run.findings(in: narrow(hosts)).found.diagnostics.flatMap(Self.claims))
    let isInvolved = { pointsToNamedFile($0) || !caused.isDisjoint(with: Self.claims(of: $0)) }
    guard report.diagnostics.contains(where: { $0.isOrderingCycle && !isInvolved($0) }) else {
      return report.filter(isInvolved)
    }
    // A unit or a link may close a cycle of other units by starting them.
    var wholeRun = run
    wholeRun.relevantSources = nil
    let others = wholeRun.findings(in: removingNamedFiles(from: hosts)).found.diagnostics.filter(
      \.isOrderingCycle)
    let remaining = Dictionary(
      others.map { (Set($0.related.map(\.message)), $0.severity) }, uniquingKeysWith: max)
    return report.filter { finding in
      isInvolved(finding)
        || finding.isOrderingCycle
          && remaining[Set(finding.related.map(\.message))].map { $0 < finding.severity } ?? true
    }
  }

  private func removingNamedFiles(from hosts: [HostUnits]) -> [HostUnits] {
    hosts.map { host in
      var host = host
      if host.files.entries.contains(where: { sources.contains($0.source) }) {
        host.files.entries.removeAll { sources.contains($0.source) }
      }
      return host
    }
  }

  /// A finding outside the tree's units, such as one in a profile, is never left out.
  private func pointsToNamedFile(_ finding: Diagnostic) -> Bool {
    guard let source = finding.span?.source, treeSources.contains(source) else { return true }
    return sources.contains(source) || finding.related.contains { sources.contains($0.span.source) }
  }

  /// Returns a finding's message at each line where it may be reported, which for a cycle is any of its lines.
  private static func claims(of finding: Diagnostic) -> [Label] {
    let spans = finding.isPath ? finding.related.map(\.span) : [finding.span].compactMap(\.self)
    return spans.map { Label(finding.message, at: $0) }
  }
}
