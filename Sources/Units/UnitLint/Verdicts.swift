import Diagnostics
import SystemdUnits
import UnitGraphs

/// What becomes of the findings of the rules. A finding holds or it does not; only the project's settings change its severity.
struct Verdicts {
  private let context: LintContext
  private var files: [SourceID: (source: UnitSource, unit: LoadedUnit)] = [:]

  static func of(_ found: Report, _ context: LintContext) -> Report {
    let verdicts: Verdicts = Verdicts(context)
    // Suppressions come before consequences, because a mistake that is ignored explains nothing.
    let held: [Diagnostic] = Suppressions.apply(to: found.diagnostics.filter(verdicts.holds), context)
    var report: Report = Report()
    for finding in verdicts.withoutConsequences(held.filter(verdicts.isCertain)) {
      if let finding = verdicts.attributed(finding) { report.add(finding) }
    }
    return report
  }

  private init(_ context: LintContext) {
    self.context = context
    for unit in context.set.units {
      for case let source? in unit.fragments.map(\.source) { files[source.source] = (source, unit) }
    }
  }

  private func holds(_ finding: Diagnostic) -> Bool {
    guard let (rule, entry) = UnitLintRules.byCode[finding.code], context.runs(rule) else { return false }
    // Of a unit that a generator writes, only the dependencies in the options of its line are the author's.
    if let span = finding.span, context.set.tables[span.source] != nil {
      return finding.isOrderingCycle
        || context.set.option(at: span) != nil && MissingUnits.codes.contains(finding.code)
    }
    guard let span = finding.span, let source = files[span.source]?.source else { return true }
    return context.placeholders.leave(span, of: entry, in: source)
      || finding.isOrderingCycle && context.placeholders.keepsUnitNames(at: span, in: source)
  }

  /// It comes after the suppressions, which a run that reads more may need.
  private func isCertain(_ finding: Diagnostic) -> Bool {
    guard context.isOpen, let entry = UnitLintRules.byCode[finding.code]?.entry, let span = finding.span
    else { return true }
    // A generated drop-in has no text of its own, and its unit is a package's.
    if files[span.source] == nil, let index = finding.unit.flatMap(context.set.index(of:)),
      !context.set.units[index].hasFile
    {
      return !entry.missesSomething
    }
    return !([span] + finding.related.map(\.span)).contains { mayBeUnread(entry, at: $0) }
  }

  /// Whether what a rule misses may be in the file of a drop-in's unit, or in lines that a build adds.
  private func mayBeUnread(_ entry: UnitRule, at span: Span) -> Bool {
    guard let (source, unit) = files[span.source],
      !unit.hasFile || unit.fragments.contains(where: { $0.source?.isPartial == true })
    else { return false }
    return entry.traits.contains { trait in
      switch trait {
      case .misses(let key): return !unit.assigns(key)
      case .missesEntry: return true
      case .missesDependency:
        // The dependencies of systemd's units are known, and another package does not name the project's.
        let named: [String] = UnitWords.plain(source.assignment(at: span)?.value ?? "")
        return !unit.hasFile && !context.stock.has(unit.name)
          && !named.compactMap(context.set.index(of:)).contains { context.set.units[$0].hasFile }
      default: return false
      }
    }
  }

  /// One mistake is one finding, and the one that stays is no less severe.
  private func withoutConsequences(_ findings: [Diagnostic]) -> [Diagnostic] {
    var causes: [Span: Diagnostic] = [:]
    for finding in findings where has(finding, .spoilsValue) {
      if let line = line(of: finding) { causes[line] = finding }
    }
    guard !causes.isEmpty else { return findings }
    return findings.filter { finding in
      guard has(finding, .judgesValue), let cause = line(of: finding).flatMap({ causes[$0] }),
        let start = cause.span?.start, let end = finding.span?.end
      else { return true }
      return end <= start || finding.severity > cause.severity
    }
  }

  /// Returns a finding with its final severity. In a NixOS system, the settings cannot raise one that is not the user's.
  private func attributed(_ finding: Diagnostic) -> Diagnostic? {
    guard let definitions = context.settings.definitions else { return weighed(finding) }
    guard finding.isOrderingCycle else { return definitions.attributed(weighed(finding), in: context) }
    return finding.severity == .note ? finding : weighed(finding)
  }

  private func weighed(_ finding: Diagnostic) -> Diagnostic {
    var finding: Diagnostic = finding
    if context.settings.refusesIgnoredLines, has(finding, .dropsWord) { finding.severity = .error }
    guard let (rule, entry) = UnitLintRules.byCode[finding.code], let span = finding.span,
      let (source, unit) = files[span.source]
    else { return context.settings.weighed(finding, of: UnitLintRules.byCode[finding.code]?.rule) }
    // The line of such a cycle has placeholders beside the names that cause it.
    if finding.isOrderingCycle, !context.placeholders.leave(span, of: entry, in: source) {
      finding.severity = min(finding.severity, .warning)
    }
    let setting: SettingHint? =
      context.settings.isInstalled
      ? nil
      : SettingHint(finding, of: entry, in: source, unit, path: context.settings.pathInProject(span.source))
    return context.settings.weighed(finding, of: rule, hint: setting)
  }

  private func has(_ finding: Diagnostic, _ trait: UnitRule.Trait) -> Bool {
    UnitLintRules.byCode[finding.code]?.entry.traits.contains(trait) == true
  }

  private func line(of finding: Diagnostic) -> Span? {
    guard let span = finding.span, let source = files[span.source]?.source else { return nil }
    return source.assignment(at: span).map { source.span($0.keyRange) }
  }
}
