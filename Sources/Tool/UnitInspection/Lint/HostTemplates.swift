internal import CompanionLint
internal import Diagnostics
internal import Host
internal import SystemdUnits
internal import UnitGraphs
internal import UnitLint

/// The templates among a host's files. The linter sees each as it is, and then every text that it may become.
struct HostTemplates {
  private let host: HostUnits
  private var templates: [SourceID: Template] = [:]

  init(of host: HostUnits) {
    self.host = host
    var texts: [SourceID: [UInt8]] = [:]
    for entry in host.files.entries where entry.isTemplate {
      if case .file(let bytes) = entry.content { texts[entry.source] = bytes }
    }
    // The service of a Quadlet has its source.
    for file in host.companions.files where file.isTemplate { texts[file.source] = file.bytes }
    for (source, bytes) in texts where host.files.asked?.contains(source) ?? true {
      let path: String = WorkingFolder().absolute(host.registry.path(of: source) ?? "")
      templates[source] = Template(bytes, source: source, path: path)
    }
  }

  /// Those for which the rules about a whole file do not run, or not always.
  var judgedByLine: [SourceID] { templates.filter(\.value.isJudgedByLine).keys.sorted() }

  func findings(_ given: LintSettings, lint: (HostUnits, LintSettings) -> Report) -> Report {
    guard !templates.isEmpty else { return lint(host, given) }
    var settings: LintSettings = given
    // Comments with these codes are applied to the findings about tags.
    settings.ignored += TagRules.all.map(\.code.description)
    settings.tagged = Set(templates.filter(\.value.hasTags).keys)
    let plain: [Diagnostic] = lint(host, settings).diagnostics.filter { finding in
      finding.span.flatMap { templates[$0.source] }?.maySupply(finding) != true
    }
    let rendered: [Place: Found] = findingsOfRenderings { lint($0, settings) }
    var report: Report = Report()
    for finding in plain where !isUsedComment(finding, rendered) { report.add(finding) }
    // A finding about one line holds without the others.
    let known: Set<Place> = Set(plain.compactMap { Place($0, isExact: false) })
    for (place, found) in rendered where found.finding.code != UnitLint.unusedSuppression {
      guard Place(found.finding, isExact: false).map(known.contains) == false,
        let finding = explained(found, at: place)
      else { continue }
      report.add(finding)
    }
    for finding in findingsOfTags(given) { report.add(finding) }
    return report
  }

  /// What is the same finding in two renderings.
  private struct Place: Hashable {
    let code: Code
    let source: SourceID
    /// -1 for the file as a whole, whose first section may be another in each rendering.
    var offset: Int
    let message: String?

    init?(_ finding: Diagnostic, isExact: Bool = true) {
      guard let span = finding.span else { return nil }
      (code, source, offset, message) = (
        finding.code, span.source, Int(span.start), isExact ? finding.message : nil
      )
    }
  }

  private struct Found {
    let finding: Diagnostic
    /// The runs that had it.
    var runs: Set<Int> = []
  }

  private var runs: Int { templates.values.map(\.renderings.count).max() ?? 0 }

  /// All templates take their next rendering in each run, so that a directory of them costs no more runs than its largest.
  private func findingsOfRenderings(_ lint: (HostUnits) -> Report) -> [Place: Found] {
    var found: [Place: Found] = [:]
    let varying: [SourceID: Template] = templates.filter { !$0.value.renderings.isEmpty }
    for run in 0..<runs {
      let due: Set<SourceID> = Set(varying.filter { run < $0.value.renderings.count }.keys)
      let texts: [SourceID: [UInt8]] = varying.mapValues { $0.renderings[min(run, $0.renderings.count - 1)] }
      for finding in lint(host.rendered(as: texts, asking: due)).diagnostics {
        guard var place = Place(finding), due.contains(place.source) else { continue }
        if varying[place.source]?.starts[run] == place.offset { place.offset = -1 }
        found[place, default: Found(finding: finding)].runs.insert(run)
      }
    }
    return found
  }

  /// With the conditions under which it holds; `nil` if those cannot be named.
  private func explained(_ found: Found, at place: Place) -> Diagnostic? {
    var finding: Diagnostic = found.finding
    guard templates[place.source]?.maySupply(finding) == false,
      let conditions = templates[place.source]?.conditions(of: found.runs, at: place.offset)
    else { return nil }
    // The edits were made for a text without the tags.
    finding.fix = conditions.isEmpty ? finding.fix.map { Fix(.unsafe, $0.edits) } : nil
    guard !conditions.isEmpty else { return finding }
    // The conditions of another template may have a part in it.
    let others: [Label] = finding.related.filter { $0.span.source != place.source }
    guard finding.severity > .note,
      others.allSatisfy({ templates[$0.span.source]?.renderings.isEmpty ?? true })
    else {
      return nil
    }
    finding.message = "if \(conditions.joined(separator: " and ")): \(finding.message)"
    return finding
  }

  /// Whether a comment seems to be in vain only because its rule needs the whole unit.
  private func isUsedComment(_ finding: Diagnostic, _ rendered: [Place: Found]) -> Bool {
    guard finding.code == UnitLint.unusedSuppression, let place = Place(finding),
      let template = templates[place.source]
    else { return false }
    return template.renderings.indices.contains {
      template.keeps(place.offset, in: $0) && rendered[place]?.runs.contains($0) != true
    }
  }

  private func findingsOfTags(_ given: LintSettings) -> [Diagnostic] {
    let rules: [Rule] = TagRules.all.filter { given.isReported($0.code) }
    guard !rules.isEmpty else { return [] }
    var settings: LintSettings = given
    settings.selected = (rules.map(\.code) + [UnitLint.unusedSuppression].filter(given.isReported)).map(
      \.description)
    return templates.sorted { $0.key < $1.key }.flatMap { _, template in
      let found: [Diagnostic] = template.findings.compactMap { finding in
        rules.first { $0.code == finding.code }.map { given.weighed(finding, of: $0) }
      }
      return UnitLint.unsuppressed(
        found, in: [template.text], settings)
    }
  }
}

extension HostUnits {
  /// The host with one of the texts that each of some templates may become.
  fileprivate func rendered(as texts: [SourceID: [UInt8]], asking asked: Set<SourceID>) -> HostUnits {
    var host: HostUnits = self
    let ofQuadlets: Set<SourceID> = Set(companions.files.map(\.source))
    host.companions = companions.rendered(as: texts)
    let entries: [UnitFolderEntry] = files.entries.filter { !ofQuadlets.contains($0.source) }.map { entry in
      texts[entry.source].map {
        UnitFolderEntry(
          path: entry.path, content: .file($0), source: entry.source, layer: entry.layer, isTemplate: true,
          isBuilt: true)
      } ?? entry
    }
    host.files = LintTarget(entries + host.companions.entries, asked: asked)
    return host
  }
}
