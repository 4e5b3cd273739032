import Diagnostics
import SystemdUnits
import UnitGraphs

/// What can be said of a template before its build. Its filled-in values are not known, and where the build adds or drops
/// lines, neither is what a unit lacks or says twice: single lines are judged then.
struct BuildPlaces {
  private let templates: [SourceID: UnitSource]
  private let rulesOfLines: Set<Code>

  init(_ set: UnitSet, _ rules: [UnitRule]) {
    var templates: [SourceID: UnitSource] = [:]
    for source in set.units.lazy.flatMap(\.fragments).compactMap(\.source)
    where source.isTemplate { templates[source.source] = source }
    self.templates = templates
    rulesOfLines = templates.isEmpty ? [] : Set(rules.lazy.filter(\.check.isOfLines).map(\.rule.code))
  }

  /// The findings that hold whatever the build fills in.
  func certain(_ report: Report) -> Report {
    if templates.isEmpty { return report }
    var certain = Report()
    for finding in report.diagnostics where isCertain(finding) { certain.add(finding) }
    return certain
  }

  private func isCertain(_ finding: Diagnostic) -> Bool {
    guard let span = finding.span, let source = templates[span.source] else { return true }
    if source.isPartial, !rulesOfLines.contains(finding.code) { return false }
    if source.isPartial, !Self.holdsForAnyNeighbours(finding.code, at: Int(span.start), in: source) {
      return false
    }
    guard let line = source.assignment(at: span) else { return true }
    if line.key.hasPrefix("-"), finding.code == Code("SY001") {
      return source.followsEndedSetting(Int(span.start))
    }
    if source.isPartial, !Self.mayBeDirective(line.key) { return false }
    return !TemplateText.hasPlace(line.value) && !TemplateText.hasPlainPlace(line.value)
      || Self.holdsForAnyValue(finding, line.key, line.value)
  }

  /// Whether a build fills in some of a line.
  static func isFilledIn(_ item: SettingCase, ofTemplate: Bool) -> Bool {
    let setting = item.setting
    if TemplateText.hasPlace(setting.value) || TemplateText.hasPlace(setting.name) { return true }
    // CMake fills in `${bindir}` as well; commands have variables of that form.
    return ofTemplate
      && (setting.kind != .exec && setting.value.contains("${") || TemplateText.hasPlainPlace(setting.value))
  }

  /// The findings about such a line that hold whatever the build fills in.
  static func certain(_ report: Report, ofFilledIn setting: UnitSetting) -> Report {
    var certain = Report()
    for var finding in report.diagnostics where holdsForAnyValue(finding, setting.name, setting.value) {
      // What the build fills in may close a quote.
      if finding.code == CommandQuoting.rule.code { finding.severity = min(finding.severity, .warning) }
      certain.add(finding)
    }
    return certain
  }

  /// Whether a finding rests on the name of its setting alone, or on words that the build leaves as they are.
  private static func holdsForAnyValue(_ finding: Diagnostic, _ name: String, _ value: String) -> Bool {
    // An option is a part of a command whose backslash is lost.
    guard mayBeDirective(name) else { return finding.code == Code("SY001") && name.hasPrefix("-") }
    switch finding.code.description {
    case "SY001", "SY003", "SY004", "SY005", "SY010", "SY020", "DR009", "TP006": return true
    case "EX005", "EX021", "EX050", "EX056", "EX057", "EX059", "EN023", "SE001", "SE002", "SY018", "SY019":
      return !value.contains("((")
    case "SY008", "SY012": return !value.contains("((") && !TemplateLines.hasStatement(value)
    // Unless the build fills in where the secret is.
    case "SE003": return !["/", "file", "path", "hash"].contains(where: value.lowercased().contains)
    default: return false
    }
  }

  /// Any other name may be a placeholder itself, or a part of the command above.
  private static func mayBeDirective(_ name: String) -> Bool {
    name.allSatisfy { $0.isLetter || $0.isNumber } && name.contains(where: \.isLowercase)
  }

  /// What a line continues or repeats depends on the lines around it that the build keeps.
  private static func holdsForAnyNeighbours(_ code: Code, at offset: Int, in source: UnitSource) -> Bool {
    switch code.description {
    case "SY008", "SY012":
      guard let line = source.assignment(at: source.span(offset..<offset)) else { return false }
      return source.controls(from: line.keyRange.lowerBound, to: line.valueRange.upperBound).isEmpty
    case "SY010": return source.controls(from: 0, to: offset).isEmpty
    case "SY011": return source.followsEndedSetting(offset)
    default: return code != Code("SY016")
    }
  }
}

extension UnitSource {
  fileprivate func controls(from start: Int, to end: Int) -> ArraySlice<Range<Int>> {
    controls[controls.partitioningIndex { $0.lowerBound >= start }...].prefix { $0.lowerBound < end }
  }

  /// Whether a line comes after a setting that no build continues. In another branch, `--port=1` may well continue one.
  fileprivate func followsEndedSetting(_ offset: Int) -> Bool {
    let next = assignments.partitioningIndex { $0.keyRange.lowerBound >= offset }
    guard next > 0 else { return false }
    let former = assignments[next - 1]
    // A tag may leave a backslash.
    guard former.key.allSatisfy(\.isLetter), !TemplateLines.hasStatement(former.value),
      !former.value.contains("\\")
    else { return false }
    return controls(from: former.valueRange.upperBound, to: offset).allSatisfy {
      TemplateLines.opensBlock(bytes[$0])
    }
  }

  /// The setting that a finding points to.
  func assignment(at span: Span) -> Assignment? {
    let next = assignments.partitioningIndex { $0.keyRange.lowerBound > span.start }
    guard next > 0 else { return nil }
    let last = assignments[next - 1]
    return span.start <= max(last.keyRange.upperBound, last.valueRange.upperBound) ? last : nil
  }
}

extension UnitRule.Check {
  /// Whether a line of a file is enough to judge.
  fileprivate var isOfLines: Bool {
    switch self {
    case .setting, .settings, .values, .command, .file: true
    case .unit, .units, .host: false
    }
  }
}
