internal import CompanionLint
internal import DiagnosticRendering
internal import Diagnostics
internal import FleetModel
internal import Host
internal import Pipeline
internal import Profiles
internal import SystemdUnits
internal import UnitGraphs
internal import UnitLint

/// The units of one host on their way through the linter: found, mended perhaps, and held against what is known.
struct LintRun {
  let setup: LintSetup
  /// The names of all texts.
  let registry: SourceRegistry

  /// What is found in the units of all hosts, less what the settings leave out.
  func findings(in hosts: [HostUnits]) -> Report {
    let matched = Matches(setup.exceptions)
    var kept = Report()
    for finding in ProjectFindings.of(hosts, lint: lint)
    where setup.exceptions.isEmpty || !matched.covers(finding, name(finding)) { kept.add(finding) }
    return kept
  }

  private func lint(_ host: HostUnits) -> Report {
    var settings = setup.settings
    // Findings on generated units point into profiles.
    if let node = host.node {
      settings.files = NodeKnowledge.files(of: node)
      settings.pathInProject = { _ in nil }
    }
    var report = setup.installation.findings(in: host, settings) { host, settings in
      HostTemplates(of: host).findings(settings) { host, settings in
        host.companions.lint(with: host.set, asked: host.files.asked, settings, stock: host.stock)
      }
    }
    if let written = host.written { report.merge(written.findings(settings)) }
    return GeneratedUnits.judged(report, in: host.scripts)
  }

  /// Only a fleet's own units get notes of taste unasked.
  func withoutTastes(_ found: Report, in hosts: [HostUnits]) -> Report {
    let files: Set<SourceID> = Set(hosts.flatMap(\.sources).map(\.source))
    var kept: Report = Report()
    for finding in found.diagnostics {
      let isOfFile: Bool = finding.span.map { files.contains($0.source) } ?? false
      if !(isOfFile && setup.settings.isUnaskedTaste(finding.code)) { kept.add(finding) }
    }
    return kept
  }

  /// A file's name as patterns of the settings have it; `nil` when it lies elsewhere.
  private func name(_ source: SourceID) -> String? {
    guard let folder = setup.folder, let path = registry.path(of: source) else { return nil }
    return WorkingFolder.relative(setup.place.absolute(path), to: folder)
  }

  private func name(_ finding: Diagnostic) -> String? { finding.span.flatMap { name($0.source) } }

  /// Notes on exceptions that let nothing through, of files that were looked at as a whole.
  func unusedExceptions(in hosts: [HostUnits]) -> Report {
    var report = Report()
    guard !setup.exceptions.isEmpty else { return report }
    let matched = Matches(setup.exceptions)
    let read: [HostUnits] = hosts.filter { $0.node == nil }
    // One that a directory needs by itself is in use, as a run may name that directory alone.
    for host in read + UnitProject.graphs(of: read) {
      for finding in lint(host).diagnostics { _ = matched.covers(finding, name(finding)) }
    }
    for (source, isAsked) in read.flatMap(\.sources) { matched.saw(name(source), isAsked: isAsked) }
    for rule in matched.unused where setup.settings.isReported(LintRunRules.unusedException.code) {
      report.add(
        Diagnostic(
          LintRunRules.unusedException, "unused exception: \(rule.value) finds nothing in these files",
          at: rule.span, help: "remove \(rule.value) from ignore-in"))
    }
    return report
  }
}

/// Which exceptions let something through.
private final class Matches {
  private let exceptions: [LintConfiguration.Exception]
  private var used: [[Bool]]
  /// By exception: whether a file of its pattern was looked at, and whether one was not.
  private var seen: [Bool]
  private var missed: [Bool]

  init(_ exceptions: [LintConfiguration.Exception]) {
    self.exceptions = exceptions
    used = exceptions.map { $0.rules.map { _ in false } }
    seen = exceptions.map { _ in false }
    missed = seen
  }

  func covers(_ finding: Diagnostic, _ name: String?) -> Bool {
    guard let name else { return false }
    var isCovered = false
    for (index, exception) in exceptions.enumerated() {
      for (number, rule) in exception.rules.enumerated()
      where (rule.value == LintConfiguration.everyRule || finding.isNamed(by: rule.value))
        && exception.pattern.matches(name)
      {
        used[index][number] = true
        isCovered = true
      }
    }
    return isCovered
  }

  func saw(_ name: String?, isAsked: Bool) {
    guard let name else { return }
    for index in exceptions.indices where exceptions[index].pattern.matches(name) {
      if isAsked { seen[index] = true } else { missed[index] = true }
    }
  }

  var unused: [Sourced<String>] {
    exceptions.indices.filter { seen[$0] && !missed[$0] }.flatMap { index in
      exceptions[index].rules.indices.filter { !used[index][$0] }.map { exceptions[index].rules[$0] }
    }
  }
}

/// What files are called in the baseline: relative to its folder, so that every clone has the same names.
struct BaselineNames {
  private let setup: LintSetup
  private let registry: SourceRegistry

  init(_ setup: LintSetup, _ registry: SourceRegistry) {
    self.setup = setup
    self.registry = registry
  }

  subscript(source: SourceID) -> String { registry.path(of: source).map { name($0) } ?? "" }

  func name(_ path: String) -> String {
    Self.way(to: setup.place.absolute(path), from: setup.baselineFolder)
  }

  /// The way from a directory to a file, both absolute.
  private static func way(to path: String, from directory: String) -> String {
    let (parts, start) = (path.split(separator: "/"), directory.split(separator: "/"))
    let common = zip(parts, start).prefix { $0 == $1 }.count
    return (start.dropFirst(common).map { _ in ".." } + parts.dropFirst(common)).joined(separator: "/")
  }

  /// The name of a file that an older baseline calls by its absolute path, there or in another clone; of `files` the
  /// one whose own path ends like it.
  static func current(_ name: String, among files: Set<String>) -> String {
    guard name.hasPrefix("/") else { return name }
    let candidates = files.filter { file in
      name.hasSuffix("/" + file.split(separator: "/").drop { $0 == ".." }.joined(separator: "/"))
    }
    return candidates.max { ($0.utf8.count, $0) < ($1.utf8.count, $1) } ?? name
  }
}

extension LintRun {
  /// What a run looked at.
  struct Scope {
    /// The files asked about.
    var sources: Set<SourceID> = []
    /// The folders asked about, absolute: files that are gone from them were looked for.
    var folders: [String] = []
    /// Whether units of nodes were linted, whose findings stand in profiles.
    var isOfNodes = false
  }

  /// What of a report the baseline does not know, and what of the baseline is not found any more.
  func unknown(_ report: Report, _ baseline: Baseline, asked scope: Scope) -> Report {
    let names = BaselineNames(setup, registry)
    let files = Set(scope.sources.map { names[$0] })
    let home = WorkingFolder(setup.baselineFolder)
    let all = scope.isOfNodes ? Set(registry.paths.map { names.name($0) }) : []
    return baseline.applied(
      to: report, sources: SourceMap(registry: registry, read: SourceFile.bytes), name: { names[$0] },
      current: { BaselineNames.current($0, among: files.union(all)) }
    ) { file, code in
      guard setup.settings.isReported(code) else { return false }
      return files.contains(file) || all.contains(file)
        || scope.folders.contains { WorkingFolder.relative(home.absolute(file), to: $0) != nil }
    }
  }
}
