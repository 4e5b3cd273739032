internal import CompanionLint
internal import Diagnostics
internal import FleetModel
internal import Host
internal import Pipeline
internal import Profiles
internal import SystemdUnits
internal import UnitGraphs
internal import UnitLint

/// Lints the units of all hosts under a project's settings.
struct LintRun {
  let setup: LintSetup
  /// The names of all texts.
  let registry: SourceRegistry
  /// If set, directories and graphs that have none of these files are not linted.
  var relevantSources: Set<SourceID>?

  /// What is found in the units of all hosts, less what the settings leave out, and notes on exceptions in vain.
  ///
  /// - Parameter others: Findings about profiles, to which the same exceptions apply.
  func findings(in hosts: [HostUnits], adding others: Report = Report()) -> (
    found: Report, unusedExceptions: Report
  ) {
    let matched = Matches(setup.exceptions)
    var found = ProjectFindings.of(hosts) { (host: HostUnits) -> Report in
      let report: Report = lint(host)
      // An exception that a directory needs by itself is in use, as a run may name that directory alone.
      for finding in report.diagnostics { _ = matched.covers(finding, name(finding)) }
      return report
    }
    found.merge(others)
    guard !setup.exceptions.isEmpty else { return (found, Report()) }
    return (found.filter { !matched.covers($0, name($0)) }, unused(matched, in: hosts))
  }

  /// Returns whether `ignore-in` names a finding's rule for its file.
  func hasException(for finding: Diagnostic) -> Bool {
    Matches(setup.exceptions).covers(finding, name(finding))
  }

  private func lint(_ host: HostUnits) -> Report {
    if let node = host.node { return lint(host, of: node) }
    if let relevantSources, !host.sources.contains(where: { relevantSources.contains($0.source) }) {
      return Report()
    }
    if let system = host.system { return system.findings(in: host, settings: setup.settings) }
    var settings = setup.settings
    settings.judgesOnlyLines = host.hasUnknownName
    let lintFiles = { (host: HostUnits, settings: LintSettings) in
      host.companions.lint(with: host.set, asked: host.files.asked, settings, stock: host.stock)
    }
    var report = setup.installation.findings(in: host, settings) { host, settings in
      HostTemplates(of: host).findings(settings, lint: lintFiles)
    }
    guard !host.hasUnknownName else { return UnnamedUnit.lowered(report) }
    report.merge(PossibleDependencies(of: host).cycles(besides: report, settings: settings, lint: lintFiles))
    return GeneratedUnits.judged(report, in: host.scripts)
  }

  private func lint(_ host: HostUnits, of node: Node) -> Report {
    var settings = setup.settings
    settings.files = NodeKnowledge.files(of: node)
    // Findings on generated units point into profiles.
    settings.pathInProject = { _ in nil }
    let files = host.generated + NodeUnitLint.dropIns(of: node)
    var report = NodeUnitLint.report(on: files, of: node, settings: settings, stock: host.stock)
    if let written = host.written { report.merge(written.findings(settings)) }
    return report
  }

  /// Only a fleet's own units get notes of taste unasked.
  func withoutTastes(_ found: Report, in hosts: [HostUnits]) -> Report {
    let files: Set<SourceID> = Set(hosts.flatMap(\.sources).map(\.source))
    return found.filter { (finding: Diagnostic) -> Bool in
      let isOfFile: Bool = finding.span.map { files.contains($0.source) } ?? false
      return !(isOfFile && setup.settings.isUnaskedTaste(finding.code))
    }
  }

  /// A file's name as patterns of the settings have it; `nil` when it lies elsewhere.
  private func name(_ source: SourceID) -> String? {
    guard let folder = setup.folder, let path = registry.path(of: source) else { return nil }
    return WorkingFolder.relative(setup.place.absolute(path), to: folder)
  }

  private func name(_ finding: Diagnostic) -> String? { finding.span.flatMap { name($0.source) } }

  /// Notes on exceptions that let nothing through, of files that were looked at as a whole.
  private func unused(_ matched: Matches, in hosts: [HostUnits]) -> Report {
    var report = Report()
    for (source, isAsked) in hosts.flatMap(\.sources) { matched.saw(name(source), isAsked: isAsked) }
    for rule in matched.unused where setup.settings.isReported(LintRunRules.unusedException.code) {
      // Other commands may need an exception for a rule about profiles.
      guard
        rule.value == LintConfiguration.everyRule
          || LintSetup.unitFamilies.contains(where: rule.value.hasPrefix)
      else { continue }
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

  func covers(_ finding: Diagnostic, _ name: @autoclosure () -> String?) -> Bool {
    guard !exceptions.isEmpty, let name = name() else { return false }
    var isCovered = false
    for (index, exception) in exceptions.enumerated() {
      for (number, rule) in exception.rules.enumerated()
      where (rule.value == LintConfiguration.everyRule || finding.code.isNamed(by: rule.value))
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
